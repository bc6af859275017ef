package io.kvcluster.e2e.chaos;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.e2e.traffic.SizedValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.awaitility.core.ConditionTimeoutException;

/** Reads every key from every replica at level local. */
final class ReplicaReader {
    private static final RequestOptions LOCAL =
            RequestOptions.DEFAULT.at(Level.LOCAL).within(Duration.ofSeconds(10));
    private static final int BATCH_SIZE = 200;

    private final KvClient client;
    private final Map<String, String> nameByStore;

    ReplicaReader(KvClient client, Map<String, String> nameByStore) {
        this.client = client;
        this.nameByStore = new LinkedHashMap<>(nameByStore);
    }

    /**
     * The state of a key on one replica.
     *
     * @param value empty if the key is absent or deleted
     * @param version 0 if the key is absent or deleted
     * @param problem the error, or empty if the replica responded
     */
    record ReplicaValue(String replica, String value, long version, String problem) {
        boolean isAbsent() {
            return value.isEmpty();
        }
    }

    /**
     * @param replicaValues for every key, its state on each replica
     * @param equalAfter the time from the first read until all replicas were equal, or the time limit if they never
     *     were
     */
    record Settled(Map<String, List<ReplicaValue>> replicaValues, Duration equalAfter) {
        List<String> differing() {
            return replicaValues.entrySet().stream()
                    .filter(entry -> !areEqual(entry.getValue()))
                    .map(Map.Entry::getKey)
                    .toList();
        }
    }

    static boolean areEqual(List<ReplicaValue> copies) {
        return copies.stream()
                                .map(copy -> copy.value() + " " + copy.version() + copy.problem())
                                .distinct()
                                .count()
                        == 1
                && copies.getFirst().problem().isEmpty();
    }

    /**
     * Waits until all replicas are equal or the limit expires. All writes must have stopped.
     *
     * @param progress receives the number of differing keys whenever it changes
     */
    Settled awaitEqual(List<String> keys, Duration limit, Consumer<String> progress) {
        long begin = System.nanoTime();
        Map<String, List<ReplicaValue>> copies = new LinkedHashMap<>(read(keys));
        try {
            await("replicas equal")
                    .atMost(limit)
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> {
                        List<String> differing = new Settled(copies, limit).differing();
                        copies.putAll(read(differing));
                        int left = new Settled(copies, limit).differing().size();
                        if (left != differing.size()) {
                            progress.accept(left + " of " + keys.size() + " keys differ between replicas");
                        }
                        return left == 0;
                    });
        } catch (ConditionTimeoutException notEqual) {
            return new Settled(copies, limit);
        }
        return new Settled(copies, Duration.ofNanos(System.nanoTime() - begin));
    }

    private Map<String, List<ReplicaValue>> read(List<String> keys) {
        Map<String, List<ReplicaValue>> copies = new LinkedHashMap<>();
        for (int from = 0; from < keys.size(); from += BATCH_SIZE) {
            Map<String, List<CompletableFuture<ReplicaValue>>> asked = new LinkedHashMap<>();
            for (String key : keys.subList(from, Math.min(keys.size(), from + BATCH_SIZE))) {
                List<CompletableFuture<ReplicaValue>> answers = new ArrayList<>();
                nameByStore.forEach((store, name) -> answers.add(readFromStore(store, name, key)));
                asked.put(key, answers);
            }
            asked.forEach((key, answers) -> copies.put(
                    key, answers.stream().map(CompletableFuture::join).toList()));
        }
        return copies;
    }

    private CompletableFuture<ReplicaValue> readFromStore(String store, String name, String key) {
        return client.getFromAsync(store, ByteString.copyFromUtf8(key), LOCAL).thenApply(outcome -> switch (outcome) {
            case GetOutcome.Found found ->
                new ReplicaValue(name, SizedValues.label(found.value()), found.version(), "");
            case GetOutcome.NotFound _ -> new ReplicaValue(name, "", 0, "");
            case GetOutcome.Failed(String reason, String message, boolean _) ->
                new ReplicaValue(name, "", 0, reason + ": " + message);
        });
    }
}
