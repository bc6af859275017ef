package io.kvcluster.node.peer;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.kvcluster.node.peer.PeerTls.Denial;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.peer.PeerServiceGrpc;
import io.kvcluster.security.TlsNames;
import java.util.Optional;
import java.util.Set;

/** Checks every call to the peer port. Peer links need the node certificate, and all other methods the operator's. */
final class PeerPortGuard implements ServerInterceptor {
    /** The stream of the call that is starting. */
    static final Context.Key<PeerPortStreams.Entry> STREAM = Context.key("peer-port-stream");

    /** The operator calls these routinely, and they change nothing. */
    private static final Set<String> NOT_AUDITED = Set.of(
            PeerServiceGrpc.getConnectMethod().getFullMethodName(),
            NodeAdminServiceGrpc.getWatchStatusMethod().getFullMethodName(),
            NodeAdminServiceGrpc.getFetchRingMethod().getFullMethodName());

    private final PeerPortStreams streams;
    private final EventLoops eventLoops;
    private final PeerPortListener listener;

    PeerPortGuard(PeerPortStreams streams, EventLoops eventLoops, PeerPortListener listener) {
        this.streams = streams;
        this.eventLoops = eventLoops;
        this.listener = listener;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        String address = GrpcLink.remoteHost(call.getAttributes(), "");
        ConnectionIdentity connection = ConnectionIdentity.ofAccepted(call.getAttributes());
        boolean peerLink =
                PeerServiceGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());

        RevocableCall<Q, R> revocable = new RevocableCall<>(call, eventLoops.current());
        PeerPortStreams.Entry stream =
                streams.addAccepted(connection, peerLink ? TlsNames.NODE : TlsNames.OPERATOR, revocable::revoke);
        Optional<Denial> denial = stream.check();
        if (denial.isPresent()) {
            stream.remove();
            listener.refused(
                    address, connection.remoteName(), method, denial.get().reason());
            revocable.close(denial.get().status(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        if (!NOT_AUDITED.contains(method)) {
            listener.adminCall(address, connection.remoteName(), method);
        }
        // gRPC cancels a call's context however the call ends.
        Context.current().addListener(_ -> stream.remove(), Runnable::run);
        Context context = Context.current().withValue(STREAM, stream);
        Context previous = context.attach();
        try {
            return revocable.listen(next.startCall(revocable, headers));
        } finally {
            context.detach(previous);
        }
    }
}
