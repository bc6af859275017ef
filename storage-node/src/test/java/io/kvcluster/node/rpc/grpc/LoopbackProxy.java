package io.kvcluster.node.rpc.grpc;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP proxy on the loopback interface that can refuse connections, or drop their data without closing them. */
final class LoopbackProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger accepted = new AtomicInteger();
    private final AtomicInteger open = new AtomicInteger();
    private final int targetPort;
    private final Thread acceptor;
    private volatile int silencedConnections;
    private volatile boolean refusing;

    LoopbackProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        this.acceptor = Thread.ofVirtual().start(this::accept);
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    int accepted() {
        return accepted.get();
    }

    int open() {
        return open.get();
    }

    void refuse(boolean value) {
        refusing = value;
    }

    /** Drops the data of all existing connections. Later connections work. */
    void silence() {
        silencedConnections = accepted.get();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                int number = accepted.incrementAndGet();
                if (refusing) {
                    client.close();
                    continue;
                }
                Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                sockets.addAll(List.of(client, server));
                open.incrementAndGet();
                Thread.ofVirtual().start(() -> copy(number, server, client));
                Thread.ofVirtual().start(() -> {
                    copy(number, client, server);
                    open.decrementAndGet();
                });
            }
        } catch (IOException closed) {
            // The proxy was closed.
        }
    }

    private void copy(int number, Socket from, Socket to) {
        byte[] buffer = new byte[16 * 1024];
        try (from;
                to) {
            for (int length = from.getInputStream().read(buffer);
                    length >= 0;
                    length = from.getInputStream().read(buffer)) {
                if (number > silencedConnections) {
                    to.getOutputStream().write(buffer, 0, length);
                }
            }
        } catch (IOException closed) {
            // One side closed the connection.
        }
    }

    /** Waits for the accepting thread, because the kernel accepts connections until that thread wakes. */
    @Override
    public void close() throws IOException {
        listener.close();
        Uninterruptibles.joinUninterruptibly(acceptor);
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
