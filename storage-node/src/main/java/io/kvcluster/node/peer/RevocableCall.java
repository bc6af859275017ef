package io.kvcluster.node.peer;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.EventLoop;

/**
 * A server call that any thread can close while its service is using it. The service sees a cancellation. A gRPC call
 * is not thread-safe, so all writes run on the call's event loop.
 */
final class RevocableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final OrderedTasks tasks;
    private volatile boolean revoked;

    // Event loop only.
    private ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};
    private boolean closed;

    RevocableCall(ServerCall<Q, R> call, EventLoop eventLoop) {
        super(call);
        this.tasks = new OrderedTasks(eventLoop);
    }

    /** Thread-safe. The service receives no further message. */
    void revoke(Status status) {
        revoked = true;
        tasks.runLater(() -> {
            closeOnce(status, new Metadata());
            detachService().onCancel();
        });
    }

    /** Returns the listener to pass to gRPC. */
    ServerCall.Listener<Q> listen(ServerCall.Listener<Q> listener) {
        service = listener;
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q message) {
                if (!revoked) {
                    service.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!revoked) {
                    service.onHalfClose();
                }
            }

            @Override
            public void onReady() {
                service.onReady();
            }

            @Override
            public void onCancel() {
                closed = true;
                detachService().onCancel();
            }

            @Override
            public void onComplete() {
                closed = true;
                detachService().onComplete();
            }
        };
    }

    private ServerCall.Listener<Q> detachService() {
        ServerCall.Listener<Q> detached = service;
        service = new ServerCall.Listener<>() {};
        return detached;
    }

    @Override
    public void sendHeaders(Metadata headers) {
        tasks.run(() -> {
            if (!closed) {
                delegate().sendHeaders(headers);
            }
        });
    }

    @Override
    public void sendMessage(R message) {
        tasks.run(() -> {
            if (!closed) {
                delegate().sendMessage(message);
            }
        });
    }

    @Override
    public void close(Status status, Metadata trailers) {
        tasks.run(() -> closeOnce(status, trailers));
    }

    private void closeOnce(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            delegate().close(status, trailers);
        }
    }

    @Override
    public boolean isCancelled() {
        return revoked || super.isCancelled();
    }
}
