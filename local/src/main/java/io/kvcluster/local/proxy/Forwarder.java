package io.kvcluster.local.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on a loopback port and forwards connections round-robin to the current targets, skipping unreachable ones. If
 * no target is reachable, the connection is closed immediately. Each connection uses two virtual threads.
 */
public final class Forwarder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);
    private static final int MAX_CONNECTIONS = 2_000;
    private static final int BACKLOG = 256;
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket listener;
    private final Supplier<List<InetSocketAddress>> targets;
    private final Thread acceptor;
    private final AtomicInteger nextTarget = new AtomicInteger();
    private final Semaphore connectionPermits = new Semaphore(MAX_CONNECTIONS);
    private final Set<Socket> openSockets = ConcurrentHashMap.newKeySet();

    private Forwarder(ServerSocket listener, Supplier<List<InetSocketAddress>> targets) {
        this.listener = listener;
        this.targets = targets;
        this.acceptor = Thread.ofPlatform()
                .name("forward-" + listener.getLocalPort())
                .daemon(true)
                .start(this::accept);
    }

    /**
     * @param port 0 selects a free port
     * @throws IOException if the port is in use
     */
    public static Forwarder start(int port, Supplier<List<InetSocketAddress>> targets) throws IOException {
        ServerSocket listener = new ServerSocket();
        try {
            listener.setReuseAddress(true);
            listener.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), port), BACKLOG);
        } catch (IOException e) {
            listener.close();
            throw e;
        }
        return new Forwarder(listener, targets);
    }

    public int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        boolean warned = false;
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                if (connectionPermits.tryAcquire()) {
                    openSockets.add(client);
                    Thread.ofVirtual().name("forward").start(() -> serve(client));
                } else {
                    if (!warned) {
                        warned = true;
                        LOG.warn(
                                "port {} forwards at most {} connections; for more, connect to a pod's IP address",
                                port(),
                                MAX_CONNECTIONS);
                    }
                    client.close();
                }
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    LOG.warn("failed to accept a connection on port {}: {}", port(), e.getMessage());
                }
            }
        }
    }

    private void serve(Socket client) {
        try (client;
                Socket target = connect()) {
            openSockets.add(target);
            client.setTcpNoDelay(true);
            target.setTcpNoDelay(true);
            Thread back = Thread.ofVirtual().name("forward-back").start(() -> copy(target, client));
            copy(client, target);
            back.join();
            openSockets.remove(target);
        } catch (IOException e) {
            LOG.debug("failed to forward a connection: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            openSockets.remove(client);
            connectionPermits.release();
        }
    }

    private Socket connect() throws IOException {
        List<InetSocketAddress> all = targets.get();
        int first = nextTarget.getAndIncrement();
        for (int i = 0; i < all.size(); i++) {
            InetSocketAddress target = all.get(Math.floorMod(first + i, all.size()));
            Socket socket = new Socket();
            try {
                socket.connect(target, CONNECT_TIMEOUT_MILLIS);
                return socket;
            } catch (IOException e) {
                socket.close();
            }
        }
        throw new IOException("none of the " + all.size() + " ready pods accepted the connection");
    }

    /** Copies until end of stream, then half-closes the destination. Closes both sockets on error. */
    private static void copy(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            int read = in.read(buffer);
            while (read >= 0) {
                out.write(buffer, 0, read);
                read = in.read(buffer);
            }
            to.shutdownOutput();
        } catch (IOException e) {
            closeQuietly(from);
            closeQuietly(to);
        }
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("failed to close a socket: {}", e.getMessage());
        }
    }

    /** Waits for the accepting thread, because the kernel accepts connections until that thread wakes. */
    @Override
    public void close() throws IOException {
        listener.close();
        try {
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        openSockets.forEach(Forwarder::closeQuietly);
    }
}
