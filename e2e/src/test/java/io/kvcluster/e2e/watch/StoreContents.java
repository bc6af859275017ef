package io.kvcluster.e2e.watch;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.e2e.cluster.KeyListing;
import io.kvcluster.e2e.traffic.SizedValues;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Reads the store without a watch. */
final class StoreContents {
    private static final int CONCURRENT_READS = 200;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final RequestOptions QUORUM =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(TIMEOUT);

    private StoreContents() {}

    /** Lists the keys with the prefix and reads each one at quorum. */
    static Map<String, Versioned> read(KvClient client, String prefix) {
        KvClient.Answer<List<ByteString>> answer = KeyListing.of(client, prefix, TIMEOUT);
        if (!(answer instanceof KvClient.Answer.Got(List<ByteString> keys))) {
            throw new AssertionError("failed to list the keys with prefix '" + prefix + "': " + answer);
        }
        Map<String, Versioned> contents = new HashMap<>();
        for (List<ByteString> batch : Lists.partition(keys, CONCURRENT_READS)) {
            Map<String, CompletableFuture<GetOutcome>> reads = new HashMap<>();
            batch.forEach(key -> reads.put(key.toStringUtf8(), client.getAsync(key, QUORUM)));
            reads.forEach((key, read) -> {
                switch (read.join()) {
                    case GetOutcome.Found found ->
                        contents.put(key, new Versioned(SizedValues.label(found.value()), found.version()));
                    case GetOutcome.NotFound _ -> {} // It expired after it was listed.
                    case GetOutcome.Failed failed -> throw new AssertionError("failed to read " + key + ": " + failed);
                }
            });
        }
        return contents;
    }
}
