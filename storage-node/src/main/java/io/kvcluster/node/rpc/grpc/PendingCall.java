package io.kvcluster.node.rpc.grpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;
import io.kvcluster.node.access.Caller;
import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;

/**
 * Holds back a call's events while its caller is authenticated. gRPC delivers no message until the service requests one.
 * Confined to the call's event loop.
 */
final class PendingCall<Q, A> extends ServerCall.Listener<Q> {
    private final ServerCall<Q, A> call;
    private final EventLoop eventLoop;
    private final Context context = Context.current();
    private final BiFunction<Caller, ServerCall<Q, A>, ServerCall.Listener<Q>> start;
    private ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};
    private boolean started;
    private int requested;
    private boolean ready;
    private boolean halfClosed;
    private boolean cancelled;

    PendingCall(
            ServerCall<Q, A> call,
            EventLoop eventLoop,
            BiFunction<Caller, ServerCall<Q, A>, ServerCall.Listener<Q>> start) {
        this.call = call;
        this.eventLoop = eventLoop;
        this.start = start;
    }

    /** Returns the service's own listener if authentication has already completed. */
    ServerCall.Listener<Q> listener() {
        return started ? service : this;
    }

    /** Call on the event loop before {@link #listener}, or on another thread at any time. */
    void onAuthenticated(Caller caller) {
        if (eventLoop.inEventLoop()) {
            service = start.apply(caller, call);
            started = true;
            return;
        }
        try {
            eventLoop.execute(context.wrap(() -> resume(caller)));
        } catch (RejectedExecutionException stopping) {
            // the node is shutting down and its connections are closed
        }
    }

    private void resume(Caller caller) {
        if (cancelled) {
            return;
        }
        // Outside of a callback, gRPC would deliver a requested message before the service has returned its listener.
        service = start.apply(caller, new SimpleForwardingServerCall<>(call) {
            @Override
            public void request(int messages) {
                if (started) {
                    super.request(messages);
                } else {
                    requested += messages;
                }
            }
        });
        if (ready) {
            service.onReady();
        }
        started = true;
        if (halfClosed) {
            service.onHalfClose();
        } else if (requested > 0) {
            call.request(requested);
        }
    }

    @Override
    public void onMessage(Q message) {
        service.onMessage(message);
    }

    @Override
    public void onReady() {
        ready = true;
        service.onReady();
    }

    @Override
    public void onHalfClose() {
        halfClosed = true;
        service.onHalfClose();
    }

    @Override
    public void onCancel() {
        cancelled = true;
        service.onCancel();
    }

    @Override
    public void onComplete() {
        service.onComplete();
    }
}
