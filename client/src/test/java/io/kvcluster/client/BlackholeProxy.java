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
final class BlackholeProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Flow> flows = new CopyOnWriteArrayList<>();
    private volatile Address server;

    BlackholeProxy(Address server) throws IOException {
        this.server = server;
        Thread.ofVirtual().start(this::accept);
    }

    Address address() {
        return new Address(listener.getInetAddress().getHostAddress(), listener.getLocalPort());
    }

    /** Returns the number of connections accepted so far. */
    int connections() {
        return flows.size();
    }

    /** Sends new connections to another server, as a load balancer does. */
    void routeTo(Address next) {
        server = next;
    }

    void blackholeOpenConnections() {
        flows.forEach(flow -> flow.blackholed = true);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Address chosen = server;
                Flow flow = new Flow(client, new Socket(chosen.host(), chosen.port()));
                flows.add(flow);
                Thread.ofVirtual().start(() -> flow.forward(flow.client, flow.node));
                Thread.ofVirtual().start(() -> flow.forward(flow.node, flow.client));
            }
        } catch (IOException closed) {
            // The test has closed the proxy.
        }
    }

    private static final class Flow {
        private final Socket client;
        private final Socket node;
        private volatile boolean blackholed;

        Flow(Socket client, Socket node) {
            this.client = client;
            this.node = node;
        }

        void forward(Socket from, Socket to) {
            byte[] bytes = new byte[8192];
            try (InputStream in = from.getInputStream();
                    OutputStream out = to.getOutputStream()) {
                for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
                    if (!blackholed) {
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
        listener.close();
        for (Flow flow : flows) {
            flow.client.close();
            flow.node.close();
        }
    }
}
