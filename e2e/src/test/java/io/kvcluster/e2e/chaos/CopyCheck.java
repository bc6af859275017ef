package io.kvcluster.e2e.chaos;

import static org.awaitility.Awaitility.await;

import com.google.common.collect.Sets;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.PrefixReadException;
import io.kvcluster.e2e.backup.Contents;
import io.kvcluster.e2e.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.awaitility.core.ConditionTimeoutException;

/** Compares the keys, values, versions and expiry times of a restored or linked cluster with those of the store, whose writes have stopped. */
record CopyCheck(Map<String, Contents.Value> store) {
    private static final int EXAMPLES = 5;

    static Map<String, Contents.Value> read(Cluster cluster) {
        try (KvClient client = cluster.connect()) {
            return Contents.read(client, Duration.ZERO).values();
        }
    }

    /** A failed restore is a finding too, so that the run still reports its other checks. */
    List<String> ofRestore(Supplier<Cluster> restore) {
        try {
            return differences(read(restore.get()));
        } catch (AssertionError | RuntimeException e) {
            return List.of("failed to restore and read the backup: " + e);
        }
    }

    List<String> ofSecondary(Cluster secondary, Duration limit) {
        try {
            return await("the secondary equals the store")
                    .atMost(limit)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(1))
                    .ignoreExceptionsInstanceOf(PrefixReadException.class)
                    .until(() -> differences(read(secondary)), List::isEmpty);
        } catch (ConditionTimeoutException e) {
            return List.of(e.getMessage() + "; " + secondary.condition("Linked"));
        }
    }

    List<String> differences(Map<String, Contents.Value> copy) {
        if (store.isEmpty()) {
            return List.of("the store is empty, so the comparison proves nothing");
        }
        List<String> differing = Sets.union(store.keySet(), copy.keySet()).stream()
                .filter(key -> !Objects.equals(store.get(key), copy.get(key)))
                .map(key -> key + " is " + copy.get(key) + " instead of " + store.get(key))
                .toList();
        return differing.isEmpty()
                ? List.of()
                : List.of(differing.size() + " keys differ, for example "
                        + differing.stream().limit(EXAMPLES).toList());
    }
}
