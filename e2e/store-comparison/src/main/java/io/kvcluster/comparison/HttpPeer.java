package io.kvcluster.comparison;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Accesses kvcluster over HTTP/1.1, with one persistent connection per caller. It uses plain sockets, because a
 * general-purpose client would need more CPU time than the servers that share its machine.
 */
final class HttpPeer implements Peer {
    private static final int PORT = 8080;
    private static final int TIMEOUT_MILLIS = 15_000;
    private static final long MAX_IDLE_NANOS = 60_000_000_000L;

    private final String level;
    private final String[] nodes;
    private final List<Connection> connections = new ArrayList<>();

    HttpPeer(String level, String[] nodes) {
        this.level = level;
        this.nodes = nodes;
    }

    @Override
    public Caller caller(Workload workload) {
        Connection connection = new Connection(nodes[connections.size() % nodes.length]);
        connections.add(connection);
        return connection;
    }

    @Override
    public void close() {
        try {
            for (Connection connection : connections) {
                connection.socket.close();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private final class Connection implements Caller {
        private static final String LENGTH = "\r\nContent-Length: ";
        private static final String END_OF_HEADERS = "\r\n\r\n";

        private final String node;
        private final byte[] buffer = new byte[16 << 10];
        private Socket socket = new Socket();
        private long usedNanos;

        Connection(String node) {
            this.node = node;
        }

        /** A node closes a connection that stays idle while the other stores warm up. */
        private void connectIfIdle() throws IOException {
            long now = System.nanoTime();
            if (!socket.isConnected() || now - usedNanos > MAX_IDLE_NANOS) {
                socket.close();
                socket = new Socket(node, PORT);
                socket.setTcpNoDelay(true);
                socket.setSoTimeout(TIMEOUT_MILLIS);
            }
            usedNanos = now;
        }

        @Override
        public void put(String key, byte[] value) throws IOException {
            if (!exchange(
                    "PUT", "/kv/" + key, "Content-Type: application/octet-stream" + LENGTH + value.length, value)) {
                throw new IOException("PUT " + key + " returned 404");
            }
        }

        /** JSON needs text, so each value is as many letters as the given one has bytes. */
        @Override
        public void putAll(List<String> keys, byte[] value) throws IOException {
            String rest = "\",\"type\":\"PUT\",\"value\":\"" + "v".repeat(value.length) + "\"}";
            byte[] body = keys.stream()
                    .map(key -> "{\"key\":\"" + key + rest)
                    .collect(Collectors.joining(",", "{\"operations\":[", "]}"))
                    .getBytes(StandardCharsets.US_ASCII);
            if (!exchange("POST", "/txn", "Content-Type: application/json" + LENGTH + body.length, body)) {
                throw new IOException("POST /txn returned 404");
            }
        }

        @Override
        public boolean get(String key) throws IOException {
            return exchange("GET", "/kv/" + key, "Accept: application/octet-stream", new byte[0]);
        }

        /** Returns true for status 200 and false for 404. */
        private boolean exchange(String method, String path, String headers, byte[] body) throws IOException {
            connectIfIdle();
            byte[] head = (method + " " + path + "?consistency=" + level + " HTTP/1.1\r\nHost: localhost\r\n" + headers
                            + END_OF_HEADERS)
                    .getBytes(StandardCharsets.US_ASCII);
            byte[] request = Arrays.copyOf(head, head.length + body.length);
            System.arraycopy(body, 0, request, head.length, body.length);
            socket.getOutputStream().write(request);

            String response = "";
            while (!response.contains(END_OF_HEADERS)) {
                response += read();
            }
            int lengthAt = response.indexOf(LENGTH) + LENGTH.length();
            int length = Integer.parseInt(response, lengthAt, response.indexOf('\r', lengthAt), 10);
            int end = response.indexOf(END_OF_HEADERS) + END_OF_HEADERS.length() + length;
            socket.getInputStream().skipNBytes(end - response.length());
            if (!response.startsWith("HTTP/1.1 200") && !response.startsWith("HTTP/1.1 404")) {
                throw new IOException(method + " " + path + " failed: " + response);
            }
            return response.startsWith("HTTP/1.1 200");
        }

        private String read() throws IOException {
            int bytes = socket.getInputStream().read(buffer);
            if (bytes < 0) {
                throw new IOException("the node closed the connection");
            }
            return new String(buffer, 0, bytes, StandardCharsets.ISO_8859_1);
        }
    }
}
