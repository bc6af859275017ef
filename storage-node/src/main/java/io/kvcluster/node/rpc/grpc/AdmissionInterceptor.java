package io.kvcluster.node.rpc.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.InvalidRequestException;
import io.kvcluster.proto.kv.KvServiceGrpc;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Intercepts calls before their messages are parsed. Applies admission control and the response memory limit, and
 * converts exceptions (invalid requests, malformed protobuf, bugs) to errors with a reason code.
 */
final class AdmissionInterceptor implements ServerInterceptor {
    private static final Logger log = LoggerFactory.getLogger(AdmissionInterceptor.class);

    private final AdmissionControl admission;

    AdmissionInterceptor(AdmissionControl admission) {
        this.admission = admission;
    }

    ServerServiceDefinition guard(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(ServerInterceptors.useInputStreamMessages(service), this);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        AdmissionControl.Decision verdict = admission.tryAdmit();
        if (verdict != AdmissionControl.Decision.ADMITTED) {
            GrpcProblems.close(
                    call,
                    verdict == AdmissionControl.Decision.CLOSED
                            ? Problem.shuttingDown()
                            : Problem.overloaded("this node has too many requests in flight"));
            return new ServerCall.Listener<>() {};
        }
        MemoryLimitedCall<Q, A> responses = new MemoryLimitedCall<>(
                call, GatedCall.current().gate().connection().responses());
        // A watch accounts for its own messages.
        return new GuardedListener<>(
                responses, next.startCall(isMethod(call, KvServiceGrpc.getWatchMethod()) ? call : responses, headers));
    }

    private static boolean isMethod(ServerCall<?, ?> call, MethodDescriptor<?, ?> method) {
        return call.getMethodDescriptor().getFullMethodName().equals(method.getFullMethodName());
    }

    /** gRPC serializes the callbacks. The last one is either onComplete or onCancel. */
    private final class GuardedListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final MemoryLimitedCall<Q, ?> call;

        private boolean refused;
        private boolean messageReceived;
        private boolean admitted = true;

        GuardedListener(MemoryLimitedCall<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (refused) {
                return;
            }
            messageReceived = true;
            try {
                super.onMessage(message);
            } catch (InvalidRequestException rejected) {
                fail(Problem.of(rejected.error()));
            } catch (StatusRuntimeException malformed) {
                fail(Problem.of(invalid("the message is not a valid protobuf encoding of the method's request type")));
            }
        }

        @Override
        public void onHalfClose() {
            if (refused) {
                return;
            }
            if (!messageReceived) {
                fail(Problem.of(invalid("the call has no request message")));
                return;
            }
            try {
                super.onHalfClose();
                if (isMethod(call, KvServiceGrpc.getWatchMethod())) {
                    // An open watch is not a request in flight. Watches have their own limit.
                    releaseAdmission();
                }
            } catch (InvalidRequestException rejected) {
                fail(Problem.of(rejected.error()));
            } catch (RuntimeException bug) {
                log.error(
                        "event=call_failed method={}",
                        call.getMethodDescriptor().getFullMethodName(),
                        bug);
                fail(Problem.internal(true));
            }
        }

        @Override
        public void onComplete() {
            releaseAdmission();
            call.releaseMemory();
            super.onComplete();
        }

        @Override
        public void onCancel() {
            releaseAdmission();
            call.releaseMemory();
            super.onCancel();
        }

        private void releaseAdmission() {
            if (admitted) {
                admitted = false;
                admission.release();
            }
        }

        private void fail(Problem problem) {
            refused = true;
            GrpcProblems.close(call, problem);
        }
    }

    private static InvalidRequest invalid(String message) {
        return new InvalidRequest(Reason.INVALID_BODY, "request", "", "", message);
    }
}
