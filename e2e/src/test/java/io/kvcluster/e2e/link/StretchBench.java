package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.bench.BenchLoad;
import io.kvcluster.e2e.bench.BenchNodes;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** Measures quorum latency on the two near members of a cluster whose third member is far away. */
final class StretchBench {
    private static final int KEYS = 1_000;
    private static final int CONTROL_WRITES = 20;
    private static final Duration ADAPTATION = Duration.ofSeconds(3);

    private StretchBench() {}

    static void run(Target target, int rate, Duration roundTrip, Duration warmUp, Duration round) throws IOException {
        Cluster cluster = new Cluster(target, "stretched");
        cluster.apply(BenchNodes.spec(cluster.name()));
        try {
            cluster.awaitSettled();
            try (BenchLoad load = BenchLoad.fixed(cluster, rate)) {
                RegionsBench.warmUp(load, warmUp);
            }
            BenchReport report = new BenchReport("regions-stretched");
            report.line(
                    "| far member | quorum write: median, ms | p99 | quorum read: median, ms | p99 | write at all: median, ms | target |%n|---|---|---|---|---|---|---|");
            report.line("| none | %s | |", measure(cluster.nodes(), round).cells());
            for (String far : cluster.podNames()) {
                target.slowDown(far, roundTrip.dividedBy(2));
                Measured measured = measure(
                        cluster.nodes().stream()
                                .filter(node -> !node.name().equals(far))
                                .toList(),
                        round);
                target.heal(far);
                assertThat(measured.all().millisAt(50))
                        .as("latency at level all, which shows that %s was far", far)
                        .isGreaterThanOrEqualTo(roundTrip.toMillis());
                double p99 = Math.max(
                        measured.writes().millisAt(99), measured.reads().millisAt(99));
                report.line(
                        "| %s | %s | p99 below %d ms, %s |",
                        far, measured.cells(), roundTrip.toMillis(), BenchReport.verdict(p99 < roundTrip.toMillis()));
            }
        } finally {
            Regions.delete(cluster);
        }
    }

    private record Measured(Latencies writes, Latencies reads, Latencies all) {
        String cells() {
            return String.format(Locale.ROOT, "%s | %s | %.1f", writes.cells(), reads.cells(), all.millisAt(50));
        }
    }

    private static Measured measure(List<NodeClient> near, Duration duration) {
        writeAndRead(near, ADAPTATION, new Latencies(), new Latencies());
        Measured measured = new Measured(new Latencies(), new Latencies(), new Latencies());
        writeAndRead(near, duration, measured.writes(), measured.reads());
        for (int i = 0; i < CONTROL_WRITES; i++) {
            measured.all().time(() -> assertSucceeded(near.getFirst().put("control", "value", "consistency=all")));
        }
        return measured;
    }

    /** The keys cover all partitions, and so every position of the far member in the ring's replica lists. */
    private static void writeAndRead(List<NodeClient> near, Duration duration, Latencies writes, Latencies reads) {
        Random random = new Random(1);
        for (long start = System.nanoTime(); System.nanoTime() - start < duration.toNanos(); ) {
            String key = "key/" + random.nextInt(KEYS);
            NodeClient writer = near.get(random.nextInt(near.size()));
            NodeClient reader = near.get(random.nextInt(near.size()));
            writes.time(
                    () -> assertSucceeded(writer.put(key, BenchLoad.SMALL_VALUE.toStringUtf8(), "consistency=quorum")));
            reads.time(() -> assertSucceeded(reader.get(key, "consistency=quorum")));
        }
    }

    private static void assertSucceeded(NodeClient.Response response) {
        assertThat(response.status()).as("%s", response).isEqualTo(200);
    }
}
