package io.kvcluster.node.rpc.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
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
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.InvalidRequestException;
import io.kvcluster.node.wire.RequestRules;
import io.kvcluster.proto.kv.KvServiceGrpc;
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
final class AdmissionInterceptor implements ServerInterceptor {
    private static final Logger log = LoggerFactory.getLogger(AdmissionInterceptor.class);

    /** The memory account of the current call's connection. Set only for FindKeys and Watch. */
    static final Context.Key<ResponseMemory.Client> MEMORY = Context.key("response-memory");

    private final AdmissionControl admission;
    private final GrpcConnections connections;

    AdmissionInterceptor(AdmissionControl admission, GrpcConnections connections) {
        this.admission = admission;
        this.connections = connections;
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
        ResponseMemory.Client memory = connections.client(call.getAttributes());
        MemoryLimitedCall<Q, A> responses = new MemoryLimitedCall<>(call, memory);
        if (isMethod(call, KvServiceGrpc.getWatchMethod())) {
            connections.markWatching(memory);
            // A watch accounts for its own messages.
            return new GuardedListener<>(responses, startWithMemory(memory, call, headers, next));
        }
        return new GuardedListener<>(
                responses,
                isMethod(call, KvServiceGrpc.getFindKeysMethod())
                        ? startWithMemory(memory, responses, headers, next)
                        : next.startCall(responses, headers));
    }

    private static <Q, A> ServerCall.Listener<Q> startWithMemory(
            ResponseMemory.Client memory, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return Contexts.interceptCall(Context.current().withValue(MEMORY, memory), call, headers, next);
    }

    private static boolean isMethod(ServerCall<?, ?> call, MethodDescriptor<?, ?> method) {
        return call.getMethodDescriptor().getFullMethodName().equals(method.getFullMethodName());
    }

    /** gRPC serializes the callbacks. The last one is either onComplete or onCancel. */
    private final class GuardedListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final MemoryLimitedCall<Q, ?> call;
        private long reservedBytes;
        private boolean refused;
        private boolean messageReceived;
        private boolean admitted = true;

        GuardedListener(MemoryLimitedCall<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        @SuppressWarnings("unchecked") // guard() converts every message to an InputStream
        public void onMessage(Q message) {
            if (refused) {
                return;
            }
            messageReceived = true;
            try {
                super.onMessage((Q) enforceSizeLimit((InputStream) message));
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
                admission.release(reservedBytes);
            }
        }

        /**
         * Enforces the size limits. A compressed message is inflated here, up to the limit; others are already
         * buffered.
         */
        private InputStream enforceSizeLimit(InputStream message) {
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
                throw RequestRules.limitExceeded(
                        Reason.BODY_TOO_LARGE, "request", size, "bytes", RpcLimits.MESSAGE_BYTES);
            }
            if (!admission.tryReserveBytes(size)) {
                throw new InvalidRequest(Reason.OVERLOADED, "", "", "", OVERLOADED_MESSAGE).toException();
            }
            reservedBytes += size;
        }

        private void fail(Problem problem) {
            refused = true;
            GrpcProblems.close(call, problem);
        }
    }

    private static final String OVERLOADED_MESSAGE =
            "this node has too many request bytes in flight; nothing was applied, try again later";

    private static InvalidRequest invalid(String message) {
        return new InvalidRequest(Reason.INVALID_BODY, "request", "", "", message);
    }
}
