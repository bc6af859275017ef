package io.kvcluster.client.bulk;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClient.Answer;
import io.kvcluster.client.ReplicaListings;
import io.kvcluster.proto.kv.ListKeysRequest;
import io.kvcluster.proto.kv.ListKeysResponse;
import io.kvcluster.proto.kv.Reason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads pages of stored records from one store. Until the store has responded, each request goes both to its own address and to the configured
 * addresses, because a survivor may be reachable only through a Service or a forwarded port. One request at a time.
 */
final class ReplicaReader {
    /** The route to the store's own address. Other routes are indexes of configured addresses. */
    private static final int OWN_ADDRESS = -1;

    private final ReplicaListings listings;
    private final String storeId;
    private final Duration timeout;
    private volatile @Nullable Integer route;
    private volatile boolean exists;
    private volatile String failure = "";

    ReplicaReader(KvClient client, String storeId, Duration timeout) {
        this.listings = new ReplicaListings(client);
        this.storeId = storeId;
        this.timeout = timeout;
    }

    /** Whether the latest request failed. */
    boolean hasFailed() {
        return !failure.isEmpty();
    }

    /** Whether the latest request failed although the store is known to exist. */
    boolean isInterrupted() {
        return exists && hasFailed();
    }

    String failure() {
        return failure;
    }

    CompletableFuture<Answer<ListKeysResponse>> page(ListKeysRequest request) {
        Integer known = route;
        return (known == null ? fetchOnEveryRoute(request) : fetch(known, request)).thenApply(response -> {
            failure = response instanceof Answer.Failed<ListKeysResponse>(String reason, String message)
                    ? reason + " (" + message + ")"
                    : "";
            return response;
        });
    }

    /** Returns the first page that arrives, or else the failure at the store's own address. */
    private CompletableFuture<Answer<ListKeysResponse>> fetchOnEveryRoute(ListKeysRequest request) {
        CompletableFuture<Answer<ListKeysResponse>> first = new CompletableFuture<>();
        List<CompletableFuture<Answer<ListKeysResponse>>> responses = IntStream.range(OWN_ADDRESS, listings.seeds())
                .mapToObj(each -> fetch(each, request).thenApply(response -> {
                    if (response instanceof Answer.Got<ListKeysResponse>) {
                        route = each;
                        first.complete(response);
                    }
                    return response;
                }))
                .toList();
        var _ = CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> first.complete(responses.getFirst().join()));
        return first;
    }

    private CompletableFuture<Answer<ListKeysResponse>> fetch(int through, ListKeysRequest request) {
        return (through == OWN_ADDRESS
                        ? listings.page(storeId, request, timeout)
                        : listings.pageThroughSeed(through, storeId, request, timeout))
                .thenApply(response -> {
                    // Only a holder of the partition responds with CANNOT_SAY, for example while it rebuilds its index.
                    if (!(response instanceof Answer.Failed<ListKeysResponse> failed)
                            || failed.reason().equals(Reason.CANNOT_SAY.name())) {
                        exists = true;
                    }
                    return response;
                });
    }
}
