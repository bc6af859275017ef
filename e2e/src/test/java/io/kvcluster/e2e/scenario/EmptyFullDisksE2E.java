package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.earlier.Release;
import io.kvcluster.e2e.earlier.Shell;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients fill all volumes, and each documented way of deleting keys makes room again. */
@Scenario
@Tag(Ability.NEEDS_SIZED_VOLUMES)
@Tag(Scenario.TRANSACTION)
@Tag(Scenario.LENGTHY)
final class EmptyFullDisksE2E {
    private static final int VALUE_BYTES = 256 * 1024;
    private static final int VOLUME_BYTES = 256 << 20;
    private static final int KEYS_PER_REQUEST = 128;
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final Target target;
    private final Cluster cluster;

    EmptyFullDisksE2E(Target target) {
        this.target = target;
        this.cluster = new Cluster(target, "emptied");
    }

    @Test
    void writesResumeWithoutARestartOrALargerVolume() {
        String storageClass = Settings.text("sizedStorageClass").orElseThrow();
        cluster.apply(Spec.of(target)
                .with("storage", Map.of("size", "256Mi", "reclaim", "Delete", "storageClassName", storageClass))
                .with("resp", Map.of("allowFlushAll", true)));
        cluster.awaitSettled();
        List<String> containers = containers();
        NodeClient node = cluster.nodes().getFirst();
        Shell kv = new Shell(Release.current(), node.address().grpc().toString());

        fillAndEmpty(
                "txn",
                keys -> Lists.partition(keys, KEYS_PER_REQUEST).forEach(some -> {
                    String request = "{\"operations\":"
                            + Lists.transform(some, "{\"type\":\"DELETE\",\"key\":\"%s\"}"::formatted) + "}";
                    repeat(() -> assertThat(node.post("/txn", request)).matches(response -> response.status() == 200));
                }));
        fillAndEmpty(
                "del",
                keys -> Lists.partition(keys, KEYS_PER_REQUEST)
                        .forEach(some -> repeat(() -> assertThat(node.redis("DEL " + String.join(" ", some)))
                                .singleElement()
                                .asString()
                                .matches(":?[0-9]+"))));
        fillAndEmpty(
                "flushdb",
                _ -> repeat(() -> assertThat(node.redis("FLUSHDB"))
                        .singleElement()
                        .asString()
                        .endsWith("OK")));
        fillAndEmpty("prefix", _ -> kv.runSuccessfully("delete", "--prefix", "prefix/"));

        assertThat(containers()).isEqualTo(containers);
        cluster.delete();
    }

    private void fillAndEmpty(String way, Consumer<List<String>> delete) {
        List<String> keys = fill(way + "/");
        long start = System.nanoTime();

        delete.accept(keys);

        NodeClient node = cluster.nodes().getLast();
        for (String level : List.of("all", "strong")) {
            repeat(() -> assertThat(node.put("resumed/" + level, way, "consistency=" + level))
                    .matches(response -> response.status() == 200));
        }
        System.out.printf(
                "e2e %s: deleted %d keys, and writes resumed after %d s%n",
                way, keys.size(), Duration.ofNanos(System.nanoTime() - start).toSeconds());
        assertThat(keys).allMatch(key -> node.get(key, "consistency=quorum").status() == 404);
    }

    /** Returns the keys that may exist. Each round must store a third of a volume, so the previous one has made real room. */
    private List<String> fill(String prefix) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(1).nextBytes(value);
        NodeClient node = cluster.nodes().getFirst();
        List<String> keys = new ArrayList<>();
        await("all volumes are full")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .failFast("the volumes hold more than their size", () -> keys.size() > VOLUME_BYTES / VALUE_BYTES)
                .until(() -> {
                    String key = prefix + keys.size();
                    if (node.putBytes(key, value, "consistency=all").status() == 200) {
                        keys.add(key);
                        return false;
                    }
                    return keys.size() > VOLUME_BYTES / VALUE_BYTES / 3
                            && cluster.nodes().stream().allMatch(each -> isFull(each, key, value));
                });
        keys.add(prefix + keys.size());
        return keys;
    }

    /** The write fills a volume that still has room after the others are full. */
    private static boolean isFull(NodeClient node, String key, byte[] value) {
        return node.putBytes(key, value, "consistency=one").reason().equals("DISK_FULL");
    }

    /** A request that promotes many keys on a full disk can need several attempts. */
    private static void repeat(Runnable attempt) {
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(attempt::run);
    }

    private List<String> containers() {
        return cluster.pods().stream()
                .map(pod -> pod.getStatus().getContainerStatuses().getFirst().getContainerID())
                .toList();
    }
}
