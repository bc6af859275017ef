package io.kvcluster.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A TCP proxy that can start discarding the traffic of its open connections without closing them. */
final class ForgetfulProxy implements AutoCloseable {
    private final ServerSocket door = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Flow> flows = new CopyOnWriteArrayList<>();
    private final Address server;

    ForgetfulProxy(Address server) throws IOException {
        this.server = server;
        Thread.ofVirtual().start(this::accept);
    }

    Address address() {
        return new Address(door.getInetAddress().getHostAddress(), door.getLocalPort());
    }

    /** Returns the number of connections accepted so far. */
    int connections() {
        return flows.size();
    }

    void forget() {
        flows.forEach(flow -> flow.forgotten = true);
    }

    private void accept() {
        try {
            while (true) {
                Flow flow = new Flow(door.accept(), new Socket(server.host(), server.port()));
                flows.add(flow);
                Thread.ofVirtual().start(() -> flow.carry(flow.client, flow.node));
                Thread.ofVirtual().start(() -> flow.carry(flow.node, flow.client));
            }
        } catch (IOException closed) {
            // The test has closed the proxy.
        }
    }

    private static final class Flow {
        private final Socket client;
        private final Socket node;
        private volatile boolean forgotten;

        Flow(Socket client, Socket node) {
            this.client = client;
            this.node = node;
        }

        void carry(Socket from, Socket to) {
            byte[] bytes = new byte[8192];
            try (InputStream in = from.getInputStream();
                    OutputStream out = to.getOutputStream()) {
                for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
                    if (!forgotten) {
                        out.write(bytes, 0, read);
                    }
                }
            } catch (IOException broken) {
                // Closing the streams closes both sockets, as a real proxy would.
            }
        }
    }

    @Override
    public void close() throws IOException {
        door.close();
        for (Flow flow : flows) {
            flow.client.close();
            flow.node.close();
        }
    }
}
