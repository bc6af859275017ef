package io.kvcluster.client.cli;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.ring.Ring;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Unconditional deletes that remove the current values under every conflict policy. */
final class Deletes {
    private final KvClient client;
    private final RequestOptions options;
    private final boolean readsFirst;

    Deletes(KvClient client, RequestOptions options) {
        this.client = client;
        this.options = options;
        this.readsFirst = options.context().isEmpty()
                && mayKeepSiblings(client.awaitRing(options.timeout().dividedBy(2)));
    }

    /** Without a ring the conflict policy is unknown. Reading first is correct under every policy. */
    private static boolean mayKeepSiblings(Optional<Ring> ring) {
        return ring.isEmpty() || keepsSiblings(ring);
    }

    /** Returns whether the ring's conflict policy makes a write replace only the values that its context covers. */
    static boolean keepsSiblings(Optional<Ring> ring) {
        return ring.filter(Ring::keepsSiblings).isPresent();
    }

    CompletableFuture<WriteOutcome> delete(ByteString key) {
        if (!readsFirst) {
            return client.deleteAsync(key, options);
        }
        return client.getAsync(key, options).thenCompose(read -> switch (read) {
            case GetOutcome.Found found -> client.deleteAsync(key, options.after(found.context()));
            case GetOutcome.NotFound(ByteString context) -> client.deleteAsync(key, options.after(context));
            case GetOutcome.Failed(String reason, String message, boolean retryable) ->
                CompletableFuture.completedFuture(new WriteOutcome.NotApplied(
                        reason, "failed to read its current values: " + message, retryable));
        });
    }
}
