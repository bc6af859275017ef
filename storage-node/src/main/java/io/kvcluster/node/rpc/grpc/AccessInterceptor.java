package io.kvcluster.node.rpc.grpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.kvcluster.node.access.AccessControl;
import io.kvcluster.node.access.Caller;
import io.kvcluster.node.access.Evidence;
import io.kvcluster.node.access.Requirement;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.seams.EventLoops;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Authenticates every call on a client port and checks its method's permission, before any message is read. */
final class AccessInterceptor extends ServerTransportFilter implements ServerInterceptor {
    private static final Context.Key<Caller> CALLER = Context.key("caller");
    private static final Attributes.Key<Evidence> CONNECTION = Attributes.Key.create("evidence");
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final AccessControl access;
    private final EventLoops eventLoops;

    AccessInterceptor(AccessControl access, EventLoops eventLoops) {
        this.access = access;
        this.eventLoops = eventLoops;
    }

    /** Returns the caller of the current call. */
    static Caller caller() {
        return Objects.requireNonNull(CALLER.get(), "the call was not authenticated");
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        SSLSession tls = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        String address = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : "unknown";
        return attributes.toBuilder()
                .set(CONNECTION, new Evidence(tls != null, tls == null ? List.of() : certificates(tls), null, address))
                .build();
    }

    private static List<X509Certificate> certificates(SSLSession tls) {
        try {
            return Stream.of(tls.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Requirement requirement = GrpcPermissions.of(call.getMethodDescriptor());
        Evidence connection = Objects.requireNonNull(call.getAttributes().get(CONNECTION));
        // Nothing after this interceptor can log or trace the header.
        String authorization = headers.get(AUTHORIZATION);
        headers.discardAll(AUTHORIZATION);
        PendingCall<Q, A> pending = new PendingCall<>(call, eventLoops.current(), (caller, ready) -> {
            Outcome.NotApplied denial =
                    caller.check(requirement, call.getMethodDescriptor().getFullMethodName());
            if (denial != null) {
                GrpcProblems.close(call, Problem.of(denial));
                return new ServerCall.Listener<>() {};
            }
            return Contexts.interceptCall(Context.current().withValue(CALLER, caller), ready, headers, next);
        });
        access.authenticate(
                authorization == null || requirement == Requirement.ANONYMOUS
                        ? connection
                        : new Evidence(
                                connection.tls(), connection.certificates(), authorization, connection.address()),
                pending::onAuthenticated);
        return pending.listener();
    }
}
