package io.kvcluster.e2e.link;

import io.kvcluster.e2e.bench.BenchLoad;
import io.kvcluster.e2e.bench.BenchNodes;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the selected parts of {@code make bench SUITE=regions}. See docs/results/costs.md. */
@Scenario
final class RegionsBench {
    private static final List<String> PARTS = List.of("lag", "sync", "cpu", "stretched");
    private static final Duration ROUND_TRIP = Duration.ofMillis(50);

    private final List<String> parts = Settings.text("bench.parts")
            .map(text -> List.of(text.strip().split("\\s+")))
            .orElse(PARTS);
    private final Duration warmUp = Duration.ofSeconds(BenchReport.setting("warm", "WARM", 60, 1));
    private final Duration round = Duration.ofSeconds(BenchReport.setting("round", "ROUND", 12, 1));
    private final int rate = BenchReport.setting("rate", "RATE", 2_000, 1);
    private final Target target;

    RegionsBench(Target target) {
        this.target = target;
    }

    @Test
    void measure() throws IOException {
        for (String part : parts) {
            if (!PARTS.contains(part)) {
                throw new IllegalArgumentException("BENCH has '" + part + "', but each part must be one of " + PARTS);
            }
        }
        if (parts.stream().anyMatch(part -> !part.equals("stretched"))) {
            measureLink();
        }
        if (parts.contains("stretched")) {
            StretchBench.run(target, rate, ROUND_TRIP, warmUp.dividedBy(2), round);
        }
    }

    /** The CPU part runs first, so that both of its clusters have served the same load. */
    private void measureLink() throws IOException {
        try (Regions regions = Regions.proxied(target, ROUND_TRIP)) {
            regions.create(
                    BenchNodes.spec(regions.east().name()),
                    BenchNodes.spec(regions.west().name()),
                    List.of());
            try (BenchLoad load = BenchLoad.fixed(regions.east(), rate)) {
                warmUp(load, warmUp);
                regions.awaitInSync();
                if (parts.contains("cpu")) {
                    CpuBench.run(regions, rate, warmUp, round);
                }
                if (parts.contains("lag")) {
                    LagBench.run(regions, load, rate, round.multipliedBy(5));
                }
            }
            if (parts.contains("sync")) {
                SyncBench.run(regions, ROUND_TRIP, warmUp.dividedBy(6), round.multipliedBy(2));
            }
        }
    }

    /** Includes reads, so that the compiled code covers both kinds of operation. */
    static void warmUp(BenchLoad load, Duration duration) {
        load.run(duration, 25);
    }
}
