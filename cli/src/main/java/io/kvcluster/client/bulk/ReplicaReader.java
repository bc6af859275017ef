package io.kvcluster.client.bulk;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClient.Answer;
import io.kvcluster.client.Level;
import io.kvcluster.client.ReplicaListings;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.proto.kv.ListKeysRequest;
import io.kvcluster.proto.kv.ListKeysResponse;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.StoredRecord;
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

    private static final int READS_IN_FLIGHT = 64;

    private final KvClient client;
    private final ReplicaListings listings;
    private final String storeId;
    private final Duration timeout;
    private volatile @Nullable Integer route;
    private volatile boolean exists;
    private volatile String failure = "";

    ReplicaReader(KvClient client, String storeId, Duration timeout) {
        this.client = client;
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
        return (known == null ? fetchOnEveryRoute(request) : fetch(known, request))
                .thenCompose(this::withRecords)
                .thenApply(response -> {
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

    /** Earlier releases return keys instead of records. Their values are read at level local. */
    private CompletableFuture<Answer<ListKeysResponse>> withRecords(Answer<ListKeysResponse> response) {
        if (!(response instanceof Answer.Got<ListKeysResponse>(ListKeysResponse page)) || page.getKeysCount() == 0) {
            return CompletableFuture.completedFuture(response);
        }
        List<ByteString> keys = page.getKeysList().subList(0, Math.min(page.getKeysCount(), READS_IN_FLIGHT));
        RequestOptions local = RequestOptions.DEFAULT.at(Level.LOCAL).within(timeout);
        List<CompletableFuture<GetOutcome>> reads = keys.stream()
                .map(key -> client.getFromAsync(storeId, key, local))
                .toList();
        return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> records(keys, reads, page.getLast() && keys.size() == page.getKeysCount()));
    }

    private static Answer<ListKeysResponse> records(
            List<ByteString> keys, List<CompletableFuture<GetOutcome>> reads, boolean last) {
        ListKeysResponse.Builder page = ListKeysResponse.newBuilder().setLast(last);
        for (int i = 0; i < keys.size(); i++) {
            StoredRecord.Builder record = page.addRecordsBuilder().setKey(keys.get(i));
            switch (reads.get(i).join()) {
                case GetOutcome.Found found ->
                    record.setVersion(found.version())
                            .setValue(found.value())
                            .setHasSiblings(!found.siblings().isEmpty());
                // The response has no version, so the delete cannot be ordered against a value on another replica.
                case GetOutcome.NotFound _ -> {}
                case GetOutcome.Failed(String reason, String message, boolean _) -> {
                    return new Answer.Failed<>(reason, "key " + KeyText.of(keys.get(i)) + ": " + message);
                }
            }
        }
        return new Answer.Got<>(page.build());
    }
}
