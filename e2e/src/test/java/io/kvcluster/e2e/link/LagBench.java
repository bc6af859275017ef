package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.client.bench.Load;
import io.kvcluster.e2e.bench.BenchLoad;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.testbed.Pace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Measures the time from the acknowledgement of an asynchronous write until a quorum read of the secondary returns it. */
final class LagBench {
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(50);
    private static final Duration READ_INTERVAL = Duration.ofMillis(20);
    private static final double MAX_P99_MILLIS = 1_000;
    private static final double MIN_SHARE_OF_RATE = 0.99;

    private LagBench() {}

    static void run(Regions regions, BenchLoad load, int rate, Duration duration) throws IOException {
        Latencies lag = new Latencies();
        Load.Completed completed;
        try (KvClient primary = regions.east().connect();
                KvClient secondary = regions.west().connect();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                ExecutorService loader = Executors.newSingleThreadExecutor()) {
            var loaded = CompletableFuture.supplyAsync(() -> load.run(duration, 0), loader);
            Duration patience = regions.west().target().patience();
            List<CompletableFuture<Void>> probes = new ArrayList<>();
            long start = System.nanoTime();
            for (int i = 0; i < duration.dividedBy(PROBE_INTERVAL); i++) {
                Pace.until(start + i * PROBE_INTERVAL.toNanos());
                ByteString key = ByteString.copyFromUtf8("probe/" + i);
                probes.add(
                        CompletableFuture.runAsync(() -> lag.add(probe(primary, secondary, key, patience)), threads));
            }
            probes.forEach(CompletableFuture::join);
            completed = loaded.join();
        }
        BenchReport report = new BenchReport("regions-lag");
        report.line(
                "| writes/s | probes | median lag, ms | p99, ms | maximum, ms | target |%n|---|---|---|---|---|---|");
        report.line(
                "| %,.0f | %,d | %s | %.1f | p99 at most %,.0f ms at %,d writes/s, %s |",
                completed.perSecond(),
                lag.count(),
                lag.cells(),
                lag.millisAt(100),
                MAX_P99_MILLIS,
                rate,
                BenchReport.verdict(
                        lag.millisAt(99) <= MAX_P99_MILLIS && completed.perSecond() >= MIN_SHARE_OF_RATE * rate));
    }

    /** Returns the lag in nanoseconds. */
    private static long probe(KvClient primary, KvClient secondary, ByteString key, Duration patience) {
        assertThat(primary.put(key, BenchLoad.SMALL_VALUE, BenchLoad.QUORUM)).isInstanceOf(WriteOutcome.Applied.class);
        long acknowledged = System.nanoTime();
        GetOutcome outcome;
        do {
            Pace.until(System.nanoTime() + READ_INTERVAL.toNanos());
            outcome = secondary.get(key, BenchLoad.QUORUM);
        } while (outcome instanceof GetOutcome.NotFound && System.nanoTime() - acknowledged < patience.toNanos());
        assertThat(outcome).as("%s on the secondary", key.toStringUtf8()).isInstanceOf(GetOutcome.Found.class);
        return System.nanoTime() - acknowledged;
    }
}
