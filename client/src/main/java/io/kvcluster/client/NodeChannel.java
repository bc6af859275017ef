package io.kvcluster.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One channel to a node and its lazily opened session. Thread-safe. */
final class NodeChannel {
    private static final long SESSION_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The retry delay for a server that does not support sessions. The server may be upgraded later. */
    private static final long UNSUPPORTED_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Connection connection;
    private final LongSupplier nanoTime;
    private final AtomicReference<@Nullable Session> session = new AtomicReference<>();
    private final AtomicInteger pendingResets = new AtomicInteger();
    private final UploadWindow uploads = new UploadWindow();
    private volatile long nextSessionNanos;

    NodeChannel(Connection connection, LongSupplier nanoTime) {
        this.connection = connection;
        this.nanoTime = nanoTime;
        this.nextSessionNanos = nanoTime.getAsLong();
    }

    ManagedChannel channel() {
        return connection.channel();
    }

    UploadWindow uploads() {
        return uploads;
    }

    /** Returns the open session, or null if the request must use a unary call. Starts a session if there is none. */
    @Nullable Session session(Node node) {
        Session current = session.get();
        if (current != null && current.isOpen()) {
            return current;
        }
        EventLoop eventLoop = connection.eventLoop();
        if (current == null
                && eventLoop != null
                && nanoTime.getAsLong() - nextSessionNanos >= 0
                && channel().getState(false) == ConnectivityState.READY) {
            Session created = new Session(this, node, eventLoop, nanoTime);
            if (session.compareAndSet(null, created)) {
                created.start();
            }
        }
        return null;
    }

    /** Shuts down gracefully: operations in flight may finish, but no new ones are sent. */
    void shutdown() {
        Session current = session.get();
        if (current != null) {
            current.closeGracefully();
        }
        channel().shutdown();
    }

    /** Applies new credentials. Calls in flight finish on the previous session and connection. */
    void renew(boolean newConnection) {
        if (newConnection || channel().getState(false) != ConnectivityState.READY) {
            pendingResets.incrementAndGet();
            channel().enterIdle();
            // gRPC runs both calls in order, possibly later and on another thread. A live channel calls back at once.
            channel().notifyWhenStateChanged(ConnectivityState.SHUTDOWN, pendingResets::decrementAndGet);
            var unused = channel().getState(true);
        }
        renewSession();
    }

    /** Lets the session finish its requests. The next request starts another one. */
    void renewSession() {
        Session outdated = session.getAndSet(null);
        if (outdated != null) {
            outdated.closeGracefully();
        }
    }

    /** Returns whether a call may still fail with the result of a handshake that used the previous credentials. */
    boolean isRenewing() {
        return pendingResets.get() > 0;
    }

    /** Called when a session has closed. Delays the next session. */
    void onSessionClosed(Session closed, boolean unsupported) {
        nextSessionNanos = nanoTime.getAsLong() + (unsupported ? UNSUPPORTED_RETRY_NANOS : SESSION_RETRY_NANOS);
        session.compareAndSet(closed, null);
    }
}
