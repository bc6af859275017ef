package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the replacement of a lost volume under load with {@code kv import} of the same keys. See docs/results/healing.md. */
@Scenario
final class HealingBench {
    private static final Duration LIMIT = Duration.ofMinutes(20);

    /** Frequent status requests would take CPU time from the copy. */
    private static final Duration POLL = Duration.ofMillis(500);

    private static final int VALUE_BYTES = 1_024;
    private static final int SMALL_KEYS = 20_000;
    private static final int SAMPLED_KEYS = 2_000;

    private final Target target;

    HealingBench(Target target) {
        this.target = target;
    }

    @Test
    void small(@TempDir Path directory) throws Exception {
        measure("heal-small", SMALL_KEYS, directory);
    }

    @Test
    void large(@TempDir Path directory) throws Exception {
        measure("heal-large", (int) Settings.number("bench.keys", 500_000), directory);
    }

    private void measure(String name, int keys, Path directory) throws Exception {
        Cluster cluster = new Cluster(target, name);
        // The scenarios' pod template disables the optimizing JIT compiler.
        cluster.apply(Spec.of(target)
                .without("podTemplate")
                .with("partitions", 64)
                .with("storage", Map.of("size", "4Gi", "reclaim", "Delete")));
        cluster.awaitSettled();
        double importSeconds = importKeys(cluster, keys, directory);
        String victim = cluster.podNames().getLast();
        String lostStore = cluster.storeOf(victim);

        try (Traffic traffic = Traffic.start(cluster, TrafficPlan.steady(name))) {
            traffic.awaitMore(200, target.patience());
            FaultInterval loss = FaultInterval.measure(
                    "loss of the volume of " + victim, () -> LostVolumes.lose(cluster, List.of(victim)));
            await("the restored replicas of " + victim)
                    .atMost(LIMIT)
                    .pollInterval(POLL)
                    .until(() -> cluster.status()
                            .filter(status -> Replacement.isReplacedInPod(status, victim, lostStore))
                            .isPresent());
            double healingSeconds = secondsSince(loss.toNanos());
            TrafficReport report = traffic.stop();
            Results.of(name, target)
                    .with("keys", keys)
                    .with("importSeconds", importSeconds)
                    .with("secondsUntilContainerRuns", (loss.toNanos() - loss.fromNanos()) / 1e9)
                    .with("healingSeconds", healingSeconds)
                    .with("operations", report.operations().size())
                    .with("failedInFlight", report.failures().size())
                    .with("p99Micros", report.percentileMicros(99))
                    .publish();
            OperationsInFlight.assertNothingElseFailed(report, loss);
        }
        assertSampleOnAllReplicas(cluster, keys);
        cluster.delete();
    }

    private static double importKeys(Cluster cluster, int keys, Path directory)
            throws IOException, InterruptedException {
        Path file = directory.resolve("keys.jsonl");
        String value = "v".repeat(VALUE_BYTES);
        try (Writer lines = Files.newBufferedWriter(file)) {
            for (int i = 0; i < keys; i++) {
                lines.append("{\"key\":\"" + key(i) + "\",\"value\":\"" + value + "\"}\n");
            }
        }
        long start = System.nanoTime();
        KvCommand kv = KvCommand.start(cluster, "import", file.toString());
        assertThat(kv.await(LIMIT.toSeconds())).as(kv::output).isZero();
        return secondsSince(start);
    }

    private static void assertSampleOnAllReplicas(Cluster cluster, int keys) {
        try (KvClient client = cluster.connect()) {
            new Random(1)
                    .ints(SAMPLED_KEYS, 0, keys)
                    .forEach(i -> assertThat(
                                    client.get(ByteString.copyFromUtf8(key(i)), RequestOptions.DEFAULT.at(Level.ALL)))
                            .isInstanceOf(GetOutcome.Found.class));
        }
    }

    private static String key(int number) {
        return "imported/" + new UUID(new SplittableRandom(number).nextLong(), number);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
