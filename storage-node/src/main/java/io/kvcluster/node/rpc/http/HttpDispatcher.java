package io.kvcluster.node.rpc.http;

import io.kvcluster.node.access.AccessControl;
import io.kvcluster.node.access.Caller;
import io.kvcluster.node.access.Requirement;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.wire.InvalidRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Authenticates a request and checks the requirement of its route before the endpoint can read the body. Thread-safe. */
final class HttpDispatcher {
    private static final Problem PROBES_ONLY = Problem.of(
            new Outcome.NotApplied(
                    Reason.STARTING,
                    true,
                    "this node cannot load its security volume and serves only health checks; send the request to another node"));

    private final RpcBackend backend;
    private final HttpOperations operations;
    private final AccessControl access;
    private final boolean probesOnly;

    HttpDispatcher(RpcBackend backend, HttpOperations operations, AccessControl access, boolean probesOnly) {
        this.backend = backend;
        this.operations = operations;
        this.access = access;
        this.probesOnly = probesOnly;
    }

    /** @param foreignHost the error for a caller without valid credentials, if the request has a foreign Host */
    CompletableFuture<HttpReply> dispatch(
            HttpCall call, HttpCredentials credentials, Optional<InvalidRequest> foreignHost) {
        HttpRoutes.Route route = HttpRoutes.find(call, credentials.connection().isSecure());
        boolean anonymous = route.requirement() == Requirement.ANONYMOUS;
        if (probesOnly && !anonymous) {
            return CompletableFuture.completedFuture(HttpProblems.toResponse(PROBES_ONLY));
        }
        CompletableFuture<Caller> authenticated = new CompletableFuture<>();
        access.authenticate(
                anonymous && foreignHost.isEmpty() ? credentials.ignored() : credentials.evidence(),
                authenticated::complete);
        return call.thread().resume(authenticated).thenCompose(caller -> {
            Outcome.NotApplied denial = caller.check(route.requirement(), route.name());
            // A denial comes first, because some clients send their credentials only after a challenge.
            if (denial == null && foreignHost.isPresent() && !caller.hasValidCredentials()) {
                throw foreignHost.get().toException();
            }
            return denial == null
                    ? route.endpoint().start(new HttpEndpoints(backend, operations, caller), call)
                    : CompletableFuture.completedFuture(
                            HttpProblems.toResponse(Problem.of(explain(denial, credentials))));
        });
    }

    private static Outcome.NotApplied explain(Outcome.NotApplied denial, HttpCredentials credentials) {
        if (denial.reason() != Reason.UNAUTHENTICATED || !credentials.isCrossOrigin()) {
            return denial;
        }
        return new Outcome.NotApplied(
                denial.reason(),
                false,
                denial.message()
                        + ". A request from another web site needs a Bearer token; Basic and client certificates are ignored");
    }
}
