package io.kvcluster.e2e.testbed;

import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.client.Address;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Delays traffic, injects outages, and lets a test inspect or hold the bytes. */
public final class TcpProxy implements AutoCloseable {
    /** Handles one direction of one connection. */
    public interface Tap {
        Tap TRANSPARENT = ByteString::writeTo;

        /** May block, which holds back the later bytes and the end of the stream. */
        void forward(ByteString bytes, OutputStream to) throws IOException, InterruptedException;

        /** Called on arrival, even while {@link #forward} blocks. */
        default void onReceived(int bytes) {}

        /** Called before the end of the stream is forwarded. */
        default void onEnd() throws InterruptedException {}
    }

    /** The taps of one connection. */
    public record Taps(Tap toServer, Tap toClient) {}

    public enum Outage {
        /** Current and new connections are reset. */
        RESET,
        /** Current and new connections stay open, but never deliver anything again, even after the outage. */
        DROP,
        /** Connections hold their data, and deliver it after the outage. */
        STALL
    }

    private static final int CHUNK_BYTES = 16 << 10;
    private static final int MAX_QUEUED_CHUNKS = 1_024;
    private static final int CONNECT_MILLIS = 2_000;
    private static final ThreadFactory THREADS =
            Thread.ofPlatform().daemon().name("tcp-proxy").factory();

    private final ServerSocket listener;
    private final Supplier<Optional<InetSocketAddress>> destination;
    private final long delayNanos;
    private final Supplier<Taps> taps;
    private final ExecutorService threads = Executors.newCachedThreadPool(THREADS);

    // Guarded by this.
    private final Set<Connection> connections = new HashSet<>();
    private @Nullable Outage outage;

    /**
     * @param destination selects the server for each new connection; if empty, the connection is reset
     * @param roundTrip half of it is added in each direction
     */
    public TcpProxy(String host, Supplier<Optional<InetSocketAddress>> destination, Duration roundTrip) {
        this(host, destination, roundTrip, () -> new Taps(Tap.TRANSPARENT, Tap.TRANSPARENT));
    }

    /** @param taps is called once for each client */
    public TcpProxy(String host, int loopbackPort, Supplier<Taps> taps) {
        this(
                host,
                () -> Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), loopbackPort)),
                Duration.ZERO,
                taps);
    }

    private TcpProxy(
            String host, Supplier<Optional<InetSocketAddress>> destination, Duration roundTrip, Supplier<Taps> taps) {
        this.taps = taps;
        try {
            this.listener = new ServerSocket(0, 0, InetAddress.getByName(host));
        } catch (IOException e) {
            throw new UncheckedIOException("failed to listen on " + host, e);
        }
        this.destination = destination;
        this.delayNanos = roundTrip.toNanos() / 2;
        threads.execute(this::accept);
    }

    public Address address() {
        return new Address(listener.getInetAddress().getHostAddress(), listener.getLocalPort());
    }

    public synchronized void cut(Outage how) {
        outage = how;
        List.copyOf(connections).forEach(this::applyOutage);
    }

    public synchronized void restore() {
        outage = null;
        notifyAll();
    }

    private synchronized void applyOutage(Connection connection) {
        if (outage == Outage.RESET) {
            connection.reset();
        } else if (outage == Outage.DROP) {
            connection.dropping = true;
        }
    }

    private synchronized void awaitEndOfStall() throws InterruptedException {
        while (outage == Outage.STALL) {
            wait();
        }
    }

    private synchronized void register(Connection connection) {
        connections.add(connection);
        applyOutage(connection);
    }

    private synchronized void unregister(Connection connection) {
        connections.remove(connection);
    }

    private void accept() {
        try {
            while (true) {
                Connection connection = new Connection(listener.accept());
                register(connection);
                threads.execute(connection::open);
            }
        } catch (IOException _) {
            // The listener was closed.
        }
    }

    /** An empty chunk marks the end of the stream. */
    private record Chunk(ByteString bytes, long dueNanos) {}

    private final class Connection {
        private final Socket client;
        private final Socket server = new Socket();
        private volatile boolean dropping;

        Connection(Socket client) {
            this.client = client;
        }

        void open() {
            boolean connected = false;
            try {
                server.connect(
                        destination.get().orElseThrow(() -> new IOException("no server is ready")), CONNECT_MILLIS);
                Taps both = taps.get();
                relay(client, server, both.toServer());
                relay(server, client, both.toClient());
                connected = true;
            } catch (IOException | KubernetesClientException _) {
                // The client sees a reset, or nothing while traffic is dropped.
            } finally {
                if (!connected && !dropping) {
                    reset();
                }
            }
        }

        private void relay(Socket from, Socket to, Tap tap) throws IOException {
            to.setTcpNoDelay(true);
            BlockingQueue<Chunk> queue = new ArrayBlockingQueue<>(MAX_QUEUED_CHUNKS);
            threads.execute(() -> receive(from, queue, tap));
            threads.execute(() -> deliver(queue, to, tap));
        }

        private void receive(Socket from, BlockingQueue<Chunk> queue, Tap tap) {
            byte[] buffer = new byte[CHUNK_BYTES];
            try {
                int length;
                do {
                    length = read(from, buffer);
                    tap.onReceived(length);
                    queue.put(new Chunk(ByteString.copyFrom(buffer, 0, length), System.nanoTime() + delayNanos));
                } while (length > 0);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        /** Returns 0 once the socket is closed or reset. */
        private static int read(Socket from, byte[] buffer) {
            try {
                return Math.max(0, from.getInputStream().read(buffer));
            } catch (IOException _) {
                return 0;
            }
        }

        /** The client's end of the stream closes one direction, and the server's closes the connection. */
        private void deliver(BlockingQueue<Chunk> queue, Socket to, Tap tap) {
            try {
                for (Chunk chunk; !(chunk = queue.take()).bytes().isEmpty(); ) {
                    Pace.until(chunk.dueNanos());
                    awaitEndOfStall();
                    if (!dropping) {
                        tap.forward(chunk.bytes(), to.getOutputStream());
                    }
                }
                awaitEndOfStall();
                tap.onEnd();
                if (!dropping) {
                    to.shutdownOutput();
                }
            } catch (IOException _) {
                // The receiver has closed its socket.
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            if (!dropping && to.equals(client)) {
                close(false);
            }
        }

        void reset() {
            close(true);
        }

        private void close(boolean reset) {
            unregister(this);
            for (Socket socket : List.of(client, server)) {
                try (socket) {
                    socket.setSoLinger(reset, 0);
                } catch (IOException _) {
                    // The socket is already closed.
                }
            }
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            cut(Outage.RESET);
            threads.shutdownNow();
        }
    }
}
