package io.kvcluster.e2e.backup;

import io.kvcluster.e2e.bench.BenchNodes;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores a fresh and a day-old archive from a distant, unreliable S3 server. See docs/results/costs.md. */
@Scenario
final class ArchiveAgeBench {
    /** The output of the storage node's {@code AgedArchive}. */
    private static final Path ARCHIVES = Path.of("../storage-node/target/aged-archive");

    private static final int ROUNDS = 3;
    private static final int READS_BEFORE_OUTAGE = 150;
    private static final Executor AFTER_OUTAGE = CompletableFuture.delayedExecutor(10, TimeUnit.SECONDS);

    private final Target target;

    ArchiveAgeBench(Target target) {
        this.target = target;
    }

    @Test
    void measure(@TempDir Path directory) throws IOException {
        BenchReport report = new BenchReport("archive-age");
        try (Bucket bucket = new Bucket(target, directory)) {
            for (String age : List.of("fresh", "day-old")) {
                report.line("The %s archive has %,d objects.", age, bucket.upload(age, ARCHIVES.resolve(age + ".zip")));
            }
            bucket.gateway().imitateDistantServer();
            report.line("%n| archive | requests | restore, s |%n|---|---|---|");
            List<Double> fresh = new ArrayList<>();
            List<Double> old = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                fresh.add(restore(bucket, "fresh", report));
                old.add(restore(bucket, "day-old", report));
            }
            double ratio = BenchReport.median(old) / BenchReport.median(fresh);
            report.line(
                    "%nThe day-old archive takes %.2f times as long. Target: 2, %s.",
                    ratio, BenchReport.verdict(ratio <= 2));
        }
    }

    /** Returns the seconds until the cluster is available. */
    private double restore(Bucket bucket, String age, BenchReport report) throws IOException {
        Gateway gateway = bucket.gateway();
        try (Backups backups = new Backups(target, bucket.location(age))) {
            long reads = gateway.reads();
            long start = System.nanoTime();
            Cluster cluster = backups.create(
                    "restored", backups.restoring(BenchNodes.spec("restored"), new Cluster(target, "aged"), Map.of()));
            RestoreBench.awaitProgress(cluster, _ -> gateway.reads() - reads >= READS_BEFORE_OUTAGE);
            gateway.refuse();
            AFTER_OUTAGE.execute(gateway::open);
            RestoreBench.awaitProgress(cluster, _ -> false);
            cluster.awaitAvailable();
            double seconds = RestoreBench.secondsSince(start);
            report.line("| %s | %,d | %.1f |", age, gateway.reads() - reads, seconds);

            Properties expected = new Properties();
            try (Reader in = Files.newBufferedReader(ARCHIVES.resolve(age + ".properties"))) {
                expected.load(in);
            }
            RestoreBench.assertSample(cluster, expected.size(), index -> expected.getProperty(Documents.key(index)));
            return seconds;
        }
    }
}
