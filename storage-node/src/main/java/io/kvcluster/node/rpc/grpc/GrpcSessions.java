package io.kvcluster.node.rpc.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.kvcluster.node.access.Caller;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.Deadlines;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.StreamMarshaller;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequests;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Handles KvService/Session by creating a {@link ClientSession} per call. An open session holds one admission slot. */
final class GrpcSessions implements ServerCallHandler<SessionRequests, SessionAnswers> {
    private static final MethodDescriptor<SessionRequests, SessionAnswers> SESSION =
            StreamMarshaller.of(KvServiceGrpc.getSessionMethod());

    private final AdmissionControl admission;

    private final RpcBackend backend;
    private final Deadlines deadlines;
    private final EventLoops eventLoops;

    private final ConcurrentLinkedQueue<ClientSession> sessions = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    GrpcSessions(AdmissionControl admission, RpcBackend backend, Deadlines deadlines, EventLoops eventLoops) {

        this.admission = admission;

        this.backend = backend;
        this.deadlines = deadlines;
        this.eventLoops = eventLoops;
    }

    /** Returns the service with its Session method bound to this handler, which admits each request individually. */
    ServerServiceDefinition bindInto(ServerServiceDefinition guarded) {
        ServiceDescriptor described = guarded.getServiceDescriptor();
        String session = SESSION.getFullMethodName();
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(described.getName()).setSchemaDescriptor(described.getSchemaDescriptor());
        described.getMethods().stream()
                .filter(method -> !method.getFullMethodName().equals(session))
                .forEach(descriptor::addMethod);
        descriptor.addMethod(SESSION);
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
        for (ServerMethodDefinition<?, ?> method : guarded.getMethods()) {
            if (!method.getMethodDescriptor().getFullMethodName().equals(session)) {
                service.addMethod(method);
            }
        }
        return service.addMethod(SESSION, this).build();
    }

    @Override
    public ServerCall.Listener<SessionRequests> startCall(
            ServerCall<SessionRequests, SessionAnswers> call, Metadata headers) {
        AdmissionControl.Decision verdict = admission.tryAdmit();
        if (verdict != AdmissionControl.Decision.ADMITTED) {
            GrpcProblems.close(
                    call,
                    verdict == AdmissionControl.Decision.CLOSED
                            ? Problem.shuttingDown()
                            : Problem.overloaded("this node has too many requests in flight"));
            return new ServerCall.Listener<>() {};
        }
        Caller caller = AccessInterceptor.caller();
        ClientSession session = new ClientSession(
                call,
                eventLoops.current(),
                admission,
                GatedCall.current().gate().connection().responses(),
                backend.forCaller(caller).keys(),
                deadlines,
                backend.tracing(),
                this::onSessionClosed);
        sessions.add(session);
        session.begin(caller);
        if (closed) {
            session.close();
        }
        return session;
    }

    private void onSessionClosed(ClientSession session) {
        if (sessions.remove(session)) {
            admission.release();
        }
    }

    /** Signals all clients to close their sessions. Thread-safe. */
    void close() {
        closed = true;
        sessions.forEach(ClientSession::close);
    }
}
