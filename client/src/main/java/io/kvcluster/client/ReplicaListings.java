package io.kvcluster.client;

import io.kvcluster.client.KvClient.Answer;
import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.GetNodesRequest;
import io.kvcluster.proto.kv.GetNodesResponse;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.ListKeysRequest;
import io.kvcluster.proto.kv.ListKeysResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Requests pages of keys from individual replicas, for exports. A page from a store other than the requested one is
 * reported as a failure, because a replacement pod may have taken over a member's address. Thread-safe. The futures
 * never complete exceptionally.
 */
public final class ReplicaListings {
    private final KvClient client;

    public ReplicaListings(KvClient client) {
        this.client = client;
    }

    /** The number of addresses that the client was configured with. */
    public int seeds() {
        return client.seeds();
    }

    /** The ring epoch of the node behind each configured address; 0 if that node has no ring or does not respond. */
    public List<CompletableFuture<Long>> ringEpochsOfSeeds(Duration timeout) {
        return IntStream.range(0, seeds())
                .mapToObj(seed -> client.querySeed(
                                seed,
                                ClusterServiceGrpc.getGetNodesMethod(),
                                GetNodesRequest.getDefaultInstance(),
                                timeout)
                        .thenApply(response -> response instanceof Answer.Got<GetNodesResponse>(GetNodesResponse nodes)
                                ? nodes.getRingEpoch()
                                : 0L))
                .toList();
    }

    /** Requests a page at the store's advertised address. */
    public CompletableFuture<Answer<ListKeysResponse>> page(String storeId, ListKeysRequest request, Duration timeout) {
        return client.query(storeId, KvServiceGrpc.getListKeysMethod(), request, timeout)
                .thenApply(response -> verified(response, storeId));
    }

    /**
     * Requests a page through a seed address, such as a Service or a forwarded port.
     *
     * @param seed an index into {@link KvClientConfig#seeds}
     */
    public CompletableFuture<Answer<ListKeysResponse>> pageThroughSeed(
            int seed, String storeId, ListKeysRequest request, Duration timeout) {
        return client.querySeed(seed, KvServiceGrpc.getListKeysMethod(), request, timeout)
                .thenApply(response -> verified(response, storeId));
    }

    private Answer<ListKeysResponse> verified(Answer<ListKeysResponse> response, String storeId) {
        if (!(response instanceof Answer.Got<ListKeysResponse>(ListKeysResponse page))) {
            return response;
        }
        client.onRingEpoch(page.getRingEpoch());
        if (page.getStoreId().equals(storeId)) {
            return response;
        }
        return new Answer.Failed<>(
                ClientReason.NODE_UNREACHABLE.name(), "another store responded instead of store " + storeId);
    }
}
