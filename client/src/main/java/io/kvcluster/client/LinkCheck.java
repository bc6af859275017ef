package io.kvcluster.client;

import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.GetRingRequest;
import io.kvcluster.proto.kv.GetRingResponse;
import io.kvcluster.proto.kv.Reason;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps synchronous writes away from a cluster without a link. A node of an earlier release ignores the option, and would
 * acknowledge a write that no other cluster has. A cluster with a link has no such node.
 */
final class LinkCheck {
    private static final CallFailure NO_LINK = new CallFailure(
            Reason.LINK_DOWN.name(), "replication is sync, but the cluster has no link", true, false, false);

    private final ClientContext engine;
    private final Targets targets;

    LinkCheck(ClientContext engine, Targets targets) {
        this.engine = engine;
        this.targets = targets;
    }

    /** Starts the write at once, unless it is synchronous and the client knows of no link. Then a node is asked first. */
    <O> CompletableFuture<O> guard(
            RequestOptions options,
            Supplier<CompletableFuture<O>> write,
            Function<CallFailure, CompletableFuture<O>> refused) {
        if (options.replication() != Replication.SYNC
                || engine.nodes()
                        .topology()
                        .ring()
                        .filter(ring -> ring.link().exists())
                        .isPresent()) {
            return write.get();
        }
        return new RetryingCall<GetRingRequest, GetRingResponse, Optional<CallFailure>>(
                        engine,
                        RetryingCall.Kind.READ,
                        ClusterServiceGrpc.getGetRingMethod(),
                        targets.any(),
                        options.timeout().dividedBy(2),
                        unused -> Discovery.RING_REQUEST,
                        this::refusal,
                        failure -> Optional.of(
                                new CallFailure(failure.reason(), failure.message(), true, failure.retryable(), false)))
                .start()
                .thenCompose(refusal -> refusal.map(refused).orElseGet(write));
    }

    private Optional<CallFailure> refusal(GetRingResponse response) {
        engine.discovery().onRingEpoch(response.getRing().getEpoch());
        return response.getRing().hasLink() ? Optional.empty() : Optional.of(NO_LINK);
    }
}
