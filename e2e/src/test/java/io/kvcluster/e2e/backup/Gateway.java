package io.kvcluster.e2e.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP proxy between the nodes and an S3 server on loopback. It injects outages and stalls. */
final class Gateway implements AutoCloseable {
    private enum State {
        OPEN,
        REFUSING,
        STALLED
    }

    private final ServerSocket listener;
    private final int serverPort;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicLong responseBudget = new AtomicLong(Long.MAX_VALUE);
    private volatile State state = State.OPEN;

    Gateway(String host, int serverPort) throws IOException {
        this.listener = new ServerSocket(0, 0, InetAddress.getByName(host));
        this.serverPort = serverPort;
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Closes all current and new connections until {@link #open}. */
    void refuse() {
        state = State.REFUSING;
        sockets.forEach(this::disconnect);
    }

    /** Discards all traffic once the server has sent this many further bytes, until {@link #open}. */
    void stallAfter(long bytes) {
        responseBudget.set(bytes);
    }

    boolean isStalled() {
        return state == State.STALLED;
    }

    /** Ends a fault. Existing connections are closed, because they may have lost data. */
    void open() {
        refuse();
        responseBudget.set(Long.MAX_VALUE);
        state = State.OPEN;
    }

    private void accept() {
        try {
            while (true) {
                Socket node = listener.accept();
                sockets.add(node);
                Thread.startVirtualThread(() -> serve(node));
            }
        } catch (IOException _) {
            // The listener was closed.
        }
    }

    private void serve(Socket node) {
        try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            if (state != State.REFUSING) {
                Thread.startVirtualThread(() -> copy(server, node, true));
                copy(node, server, false);
            }
        } catch (IOException _) {
            // The node sees a closed connection.
        } finally {
            disconnect(node);
        }
    }

    private void copy(Socket from, Socket to, boolean responses) {
        byte[] buffer = new byte[16 << 10];
        try (to) {
            to.setTcpNoDelay(true);
            for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
                if (responses && responseBudget.addAndGet(-length) < 0) {
                    state = State.STALLED;
                }
                if (state == State.OPEN) {
                    to.getOutputStream().write(buffer, 0, length);
                }
            }
        } catch (IOException _) {
            // Closing the other socket ends the opposite direction.
        }
    }

    private void disconnect(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        refuse();
    }
}
