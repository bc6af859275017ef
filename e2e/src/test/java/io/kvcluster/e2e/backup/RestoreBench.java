package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.e2e.bench.BenchNodes;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares a restore with {@code kv import} of the same data, at two sizes. See docs/results/costs.md. */
@Scenario
final class RestoreBench {
    private static final Duration LIMIT = Duration.ofMinutes(30);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int SAMPLED_KEYS = 2_000;
    private static final double MIB = 1 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final int keys = BenchReport.setting("keys", "KEYS", 1_000_000, 1_000);
    private final Target target;

    /** @param heapPercent the reported progress when the heap was measured */
    private record Restored(
            double totalSeconds, double loadingSeconds, long heapBytes, int heapPercent, long finalHeapBytes) {}

    private record Run(double importSeconds, Restored restored) {}

    RestoreBench(Target target) {
        this.target = target;
    }

    @Test
    void measure(@TempDir Path directory) throws Exception {
        BenchReport report = new BenchReport("backup-restore");
        report.line(
                "| keys | backup, MiB | compressed to | `kv import`, s | restore, s | of that loading, s | live heap while loading, MiB | live heap afterwards, MiB |%n|---|---|---|---|---|---|---|---|");
        Restored small = run(keys / 10, directory, report).restored();
        Run run = run(keys, directory, report);
        Restored large = run.restored();
        double speedup = run.importSeconds() / large.totalSeconds();
        report.line(
                "%nThe restore of %,d keys is %.2f times as fast as the import. Target: 2, %s.",
                keys, speedup, BenchReport.verdict(speedup >= 2));
        report.line(
                "Ten times as many keys take %.1f times as long to load. The live heap is %.2f times as large while loading, and %.2f times afterwards.",
                large.loadingSeconds() / small.loadingSeconds(),
                (double) large.heapBytes() / small.heapBytes(),
                (double) large.finalHeapBytes() / small.finalHeapBytes());
    }

    private Run run(int count, Path directory, BenchReport report) throws Exception {
        try (SharedVolume volume = new SharedVolume(target);
                Backups backups = new Backups(target, volume.location())) {
            Spec spec = BenchNodes.spec("imported");
            Cluster source = backups.create("imported", spec);
            double importSeconds = importInto(source, count, directory);

            source.apply(spec.with("backup", Backups.with(volume.location(), Map.of("bytesPerSecond", "1Gi"))));
            source.awaitStatus("recoverable", LIMIT, _ -> source.has("Recoverable", "True"));
            source.awaitSettled();
            backups.backUp(source, "imported-all");
            long bytes = backups.backupStatus("imported-all").path("bytes").asLong();
            backups.destroy(source);

            Cluster cluster = backups.cluster("restored");
            Restored restored = restore(
                    cluster,
                    backups.restoring(BenchNodes.spec(cluster.name()), source, Map.of("backup", "imported-all")));
            assertSample(cluster, count, Documents::of);
            report.line(
                    "| %,d | %.0f | %.0f%% | %.1f | %.1f | %.1f | %.1f (at %d%%) | %.1f |",
                    count,
                    bytes / MIB,
                    100.0 * bytes / count / Documents.BYTES,
                    importSeconds,
                    restored.totalSeconds(),
                    restored.loadingSeconds(),
                    restored.heapBytes() / MIB,
                    restored.heapPercent(),
                    restored.finalHeapBytes() / MIB);
            return new Run(importSeconds, restored);
        }
    }

    private double importInto(Cluster cluster, int count, Path directory) throws IOException, InterruptedException {
        Path file = directory.resolve("documents.jsonl");
        try (Writer lines = Files.newBufferedWriter(file)) {
            for (int i = 0; i < count; i++) {
                lines.append(JSON.writeValueAsString(Map.of("key", Documents.key(i), "value", Documents.of(i))))
                        .append('\n');
            }
        }
        cluster.awaitSettled();
        String servers = cluster.nodes().stream()
                .map(node -> node.address().grpc().toString())
                .collect(Collectors.joining(","));
        long start = System.nanoTime();
        new Kv(target, directory).run(List.of("import", file.toString(), "--server", servers));
        double seconds = secondsSince(start);
        Files.delete(file);
        return seconds;
    }

    private static Restored restore(Cluster cluster, Spec spec) throws IOException {
        long start = System.nanoTime();
        cluster.apply(spec);
        awaitProgress(cluster, status -> status.path("phase").asText().equals("Loading"));
        long loading = System.nanoTime();
        int percent = awaitProgress(cluster, status -> status.path("percent").asInt() >= 50)
                .path("percent")
                .asInt();
        long heapBytes = BenchNodes.liveHeapBytes(cluster);
        awaitProgress(cluster, _ -> false);
        cluster.awaitAvailable();
        double totalSeconds = secondsSince(start);
        double loadingSeconds = secondsSince(loading);
        return new Restored(totalSeconds, loadingSeconds, heapBytes, percent, BenchNodes.liveHeapBytes(cluster));
    }

    /** Waits until {@code status.restore} meets the condition or the restore has completed. */
    private static JsonNode awaitProgress(Cluster cluster, Predicate<JsonNode> condition) {
        return await("the restore proceeds")
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .until(() -> Backups.status(cluster).path("restore"), status -> {
                    assertThat(status.path("phase").asText()).as("%s", status).isNotIn("Failed", "Skipped");
                    return status.path("phase").asText().equals("Completed") || condition.test(status);
                });
    }

    private static void assertSample(Cluster cluster, int count, IntFunction<String> expected) {
        try (KvClient client = cluster.connect()) {
            new Random(1)
                    .ints(SAMPLED_KEYS, 0, count)
                    .forEach(index -> assertThat(client.get(
                                    ByteString.copyFromUtf8(Documents.key(index)),
                                    RequestOptions.DEFAULT.at(Level.QUORUM)))
                            .isInstanceOfSatisfying(
                                    GetOutcome.Found.class,
                                    found -> assertThat(found.value().toStringUtf8())
                                            .isEqualTo(expected.apply(index))));
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
