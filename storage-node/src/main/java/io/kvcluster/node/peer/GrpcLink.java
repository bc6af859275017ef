package io.kvcluster.node.peer;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.PeerFrame;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * One end of a gRPC peer stream. All listener callbacks run on the link's event loop, and none follows {@code closed}.
 */
abstract sealed class GrpcLink implements Transport.Link<PeerFrame> permits AcceptedLink, DialledLink, UnreachableLink {
    /**
     * Number of times that a flush is requeued: once for the operations read from the sockets, and once for their
     * batched follow-up work, the ReadIndex request.
     */
    private static final int FLUSH_DEFERRALS = 2;

    private final OrderedTasks tasks;
    private final Runnable readyTask = this::callReady;

    private Transport.@Nullable Listener<PeerFrame> listener;
    private boolean opened;
    private boolean closed;

    GrpcLink(EventLoop eventLoop) {
        this.tasks = new OrderedTasks(eventLoop);
    }

    /** Sets the listener. Must be called before the first callback. */
    void setListener(Transport.Listener<PeerFrame> owner) {
        listener = owner;
    }

    /** Returns the remote IP address of a started call, or the fallback if it is unknown. */
    static String remoteHost(Attributes attributes, String fallback) {
        return attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : fallback;
    }

    @Override
    public void wake() {
        runAfterIteration(readyTask);
    }

    /**
     * Runs a task after the loop's other tasks, so that all messages of one event-loop iteration share one frame and
     * one socket write (ADR 8). Tasks passed to this method keep their order.
     */
    void runAfterIteration(Runnable task) {
        defer(FLUSH_DEFERRALS, task);
    }

    private void defer(int deferrals, Runnable task) {
        onEventLoopLater(deferrals == 0 ? task : () -> defer(deferrals - 1, task));
    }

    void callOpened() {
        Transport.Listener<PeerFrame> owner = listener;
        if (owner != null && !opened && !closed) {
            opened = true;
            owner.opened(this);
        }
    }

    void callReceived(PeerFrame frame) {
        Transport.Listener<PeerFrame> owner = listener;
        if (owner != null && !closed) {
            owner.received(frame);
        }
    }

    void callReady() {
        Transport.Listener<PeerFrame> owner = listener;
        if (owner != null && opened && !closed) {
            owner.ready();
        }
    }

    void callClosed(String reason) {
        Transport.Listener<PeerFrame> owner = listener;
        if (owner != null && !closed) {
            closed = true;
            owner.closed(reason);
        }
    }

    /**
     * Runs a gRPC callback on the event loop, inline if possible. While a call starts, gRPC delivers callbacks on the
     * name resolver's thread; a later callback on the event loop must not overtake those.
     */
    void onEventLoop(Runnable callback) {
        tasks.run(callback);
    }

    void onEventLoopLater(Runnable task) {
        tasks.runLater(task);
    }
}
