package io.kvcluster.node.rpc.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.kvcluster.node.access.Caller;
import io.kvcluster.node.access.Requirement;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.rpc.Problem;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes streaming calls at shutdown, and when their caller's access is revoked. Clients keep health watches and reflection streams open, which would use up the
 * grace period.
 */
final class OpenStreams implements ServerInterceptor {
    private static final Logger log = LoggerFactory.getLogger(OpenStreams.class);

    private final Queue<Stream<?, ?>> open = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (call.getMethodDescriptor().getType() == MethodType.UNARY) {
            return next.startCall(call, headers);
        }
        Stream<Q, A> stream = new Stream<>(call);
        ServerCall.Listener<Q> service = next.startCall(stream, headers);
        open.add(stream);
        Runnable stopMonitoring = closeWhenRevoked(stream);
        if (closed) {
            stream.shutDown();
        }
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onComplete() {
                open.remove(stream);
                stopMonitoring.run();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                open.remove(stream);
                stopMonitoring.run();
                super.onCancel();
            }
        };
    }

    private static Runnable closeWhenRevoked(Stream<?, ?> stream) {
        if (GrpcPermissions.of(stream.getMethodDescriptor()) == Requirement.ANONYMOUS) {
            return () -> {};
        }
        Caller caller = AccessInterceptor.caller();
        return caller.monitor(() -> {
            Outcome.NotApplied denial =
                    caller.recheck(stream.getMethodDescriptor().getFullMethodName());
            if (denial != null) {
                GrpcProblems.close(stream, Problem.of(denial));
            }
        });
    }

    /** Closes open and future streams with SHUTTING_DOWN. Thread-safe. */
    void close() {
        closed = true;
        open.forEach(Stream::shutDown);
    }

    /** Serializes the service's writes with the shutdown, and drops those that come after it. */
    private static final class Stream<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final SynchronizationContext writes =
                new SynchronizationContext((_, bug) -> log.error("event=stream_write_failed", bug));
        private boolean ended;

        Stream(ServerCall<Q, A> call) {
            super(call);
        }

        void shutDown() {
            GrpcProblems.close(this, Problem.shuttingDown());
        }

        @Override
        public void sendHeaders(Metadata headers) {
            unlessEnded(() -> super.sendHeaders(headers));
        }

        @Override
        public void sendMessage(A message) {
            unlessEnded(() -> super.sendMessage(message));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            unlessEnded(() -> {
                ended = true;
                super.close(status, trailers);
            });
        }

        private void unlessEnded(Runnable write) {
            writes.execute(() -> {
                if (!ended) {
                    write.run();
                }
            });
        }
    }
}
