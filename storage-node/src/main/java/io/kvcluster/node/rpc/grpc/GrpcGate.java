package io.kvcluster.node.rpc.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.Admission;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.RefusedException;
import io.kvcluster.node.wire.RequestRules;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Intercepts calls before their messages are parsed. Applies admission control and the response memory limit, and
 * converts exceptions (invalid requests, malformed protobuf, bugs) to errors with a reason code.
 */
final class GrpcGate implements ServerInterceptor {
    private static final Logger log = LoggerFactory.getLogger(GrpcGate.class);

    private final Admission admission;
    private final GrpcConnections connections;

    GrpcGate(Admission admission, GrpcConnections connections) {
        this.admission = admission;
        this.connections = connections;
    }

    ServerServiceDefinition guard(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(ServerInterceptors.useInputStreamMessages(service), this);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Admission.Verdict verdict = admission.enter();
        if (verdict != Admission.Verdict.ADMITTED) {
            refuse(
                    call,
                    verdict == Admission.Verdict.CLOSED
                            ? Problem.shuttingDown()
                            : Problem.overloaded("this node has too many requests in flight"));
            return new ServerCall.Listener<>() {};
        }
        GrpcAnswers<Q, A> answers = new GrpcAnswers<>(call, connections.client(call.getAttributes()));
        return new GuardedListener<>(answers, next.startCall(answers, headers));
    }

    private static void refuse(ServerCall<?, ?> call, Problem problem) {
        GrpcProblems.Closing closing = GrpcProblems.closing(problem);
        call.close(closing.status(), closing.trailers());
    }

    /** gRPC serializes the callbacks. The last one is either onComplete or onCancel. */
    private final class GuardedListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final GrpcAnswers<Q, ?> call;
        private long taken;
        private boolean refused;
        private boolean heard;

        GuardedListener(GrpcAnswers<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        @SuppressWarnings("unchecked") // guard() converts every message to an InputStream
        public void onMessage(Q message) {
            if (refused) {
                return;
            }
            heard = true;
            try {
                super.onMessage((Q) bounded((InputStream) message));
            } catch (RefusedException wrong) {
                stop(Problem.of(wrong.refusal()));
            } catch (StatusRuntimeException malformed) {
                stop(Problem.of(invalid("the message is not a valid protobuf encoding of the method's request type")));
            }
        }

        @Override
        public void onHalfClose() {
            if (refused) {
                return;
            }
            if (!heard) {
                stop(Problem.of(invalid("the call has no request message")));
                return;
            }
            try {
                super.onHalfClose();
            } catch (RefusedException wrong) {
                stop(Problem.of(wrong.refusal()));
            } catch (RuntimeException bug) {
                log.error(
                        "event=call_failed method={}",
                        call.getMethodDescriptor().getFullMethodName(),
                        bug);
                stop(Problem.internal(true));
            }
        }

        @Override
        public void onComplete() {
            admission.leave(taken);
            call.ended();
            super.onComplete();
        }

        @Override
        public void onCancel() {
            admission.leave(taken);
            call.ended();
            super.onCancel();
        }

        /**
         * Enforces the size limits. A compressed message is inflated here, up to the limit; others are already
         * buffered.
         */
        private InputStream bounded(InputStream message) {
            try {
                if (message instanceof KnownLength) {
                    admit(message.available());
                    return message;
                }
                byte[] bytes = message.readNBytes(RpcLimits.MESSAGE_BYTES + 1);
                admit(bytes.length);
                return new ByteArrayInputStream(bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void admit(int size) {
            if (size > RpcLimits.MESSAGE_BYTES) {
                throw RequestRules.tooMany(Reason.BODY_TOO_LARGE, "request", size, "bytes", RpcLimits.MESSAGE_BYTES);
            }
            if (!admission.take(size)) {
                throw new InvalidRequest(Reason.OVERLOADED, "", "", "", FULL).refused();
            }
            taken += size;
        }

        private void stop(Problem problem) {
            refused = true;
            refuse(call, problem);
        }
    }

    private static final String FULL =
            "this node has too many request bytes in flight; nothing was applied, try again later";

    private static InvalidRequest invalid(String message) {
        return new InvalidRequest(Reason.INVALID_BODY, "request", "", "", message);
    }
}
