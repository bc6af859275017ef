package io.kvcluster.e2e.restart;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvcluster.e2e.cluster.ClientTls;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.security.Credentials;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntFunction;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;

/** HTTP/1.1 on a plain socket. The JDK's client needs more CPU time, and has its own rules for retries. */
final class HttpCaller extends SocketCaller<HttpCaller.Connection> {
    private static final String CONTENT_LENGTH = "content-length:";

    private final InetSocketAddress address;
    private final Optional<Credentials> credentials;
    private final SocketFactory sockets;
    private final Duration connectTimeout;
    private final IntFunction<Request> requests;

    record Connection(Socket socket, InputStream in) {}

    record Request(String method, String path, String body) {}

    HttpCaller(URI server, Optional<Credentials> credentials, Duration connectTimeout, IntFunction<Request> requests) {
        this.address = new InetSocketAddress(server.getHost(), server.getPort());
        this.credentials = credentials;
        this.sockets = credentials.isEmpty()
                ? SocketFactory.getDefault()
                : ClientTls.context(credentials.get()).getSocketFactory();
        this.connectTimeout = connectTimeout;
        this.requests = requests;
    }

    /** Uses the keys whose prefix is the name of the level. */
    static HttpCaller of(NodeClient server, String level, Duration connectTimeout) {
        URI uri = server.credentials().isPresent()
                ? server.address().https()
                : server.address().http();
        return new HttpCaller(uri, server.credentials(), connectTimeout, operation -> {
            String path = "/kv/" + Caller.key(level, operation) + "?consistency=" + level;
            return Caller.isRead(operation)
                    ? new Request("GET", path, "")
                    : new Request("PUT", path, "{\"value\":\"" + VALUE + "\"}");
        });
    }

    @Override
    Connection connect() throws IOException {
        Socket socket = sockets.createSocket();
        try {
            if (socket instanceof SSLSocket tls) {
                tls.setSSLParameters(ClientTls.parameters(credentials.orElseThrow()));
            }
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.connect(address, (int) connectTimeout.toMillis());
            return new Connection(socket, new BufferedInputStream(socket.getInputStream()));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    @Override
    void exchange(Connection open, int operation) throws IOException {
        Request request = requests.apply(operation);
        String authorization = credentials
                .flatMap(Credentials::token)
                .map(token -> "Authorization: Bearer " + token.reveal() + "\r\n")
                .orElse("");
        String text = request.method() + " " + request.path() + " HTTP/1.1\r\nHost: localhost\r\n" + authorization
                + "Content-Length: " + request.body().length() + "\r\n\r\n" + request.body();
        open.socket().getOutputStream().write(text.getBytes(ISO_8859_1));
        open.in().mark(1);
        if (open.in().read() < 0) {
            throw new EOFException("the server closed the connection");
        }
        open.in().reset();
        String status;
        String body;
        try {
            status = line(open.in()).substring("HTTP/1.1 ".length()).substring(0, 3);
            body = readHeadersAndBody(open.in());
        } catch (IOException e) {
            throw new IOException("incomplete response: " + e.getMessage(), e);
        }
        if (!status.equals("200") && !(status.equals("404") && request.method().equals("GET"))) {
            throw new ErrorResponse("HTTP " + status + " " + body);
        }
    }

    private String readHeadersAndBody(InputStream in) throws IOException {
        int length = -1;
        boolean last = false;
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            String header = line.toLowerCase(Locale.ROOT);
            if (header.startsWith(CONTENT_LENGTH)) {
                length = Integer.parseInt(
                        header.substring(CONTENT_LENGTH.length()).strip());
            }
            last |= header.equals("connection: close");
        }
        String body = length < 0 ? chunks(in) : bytes(in, length);
        if (last) {
            close();
        }
        return body;
    }

    private static String chunks(InputStream in) throws IOException {
        StringBuilder body = new StringBuilder();
        for (int size = Integer.parseInt(line(in), 16); size > 0; size = Integer.parseInt(line(in), 16)) {
            body.append(bytes(in, size));
            in.skipNBytes(2);
        }
        String trailer;
        do {
            trailer = line(in);
        } while (!trailer.isEmpty());
        return body.toString();
    }

    private static String bytes(InputStream in, int count) throws IOException {
        byte[] bytes = in.readNBytes(count);
        if (bytes.length < count) {
            throw new EOFException("the server closed the connection");
        }
        return new String(bytes, ISO_8859_1);
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    void disconnect(Connection open) {
        try (Socket socket = open.socket()) {
            if (!socket.isClosed()) {
                socket.setSoTimeout(1); // A TLS socket reads before it closes.
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
