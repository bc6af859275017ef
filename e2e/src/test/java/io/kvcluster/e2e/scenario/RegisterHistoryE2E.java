package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.result.Timing;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Slowness;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.HistoryChecker;
import io.kvcluster.history.HistoryChecker.CheckResults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Twelve clients use 64 keys at level quorum while nodes are alternately killed and paused. The test also reports its
 * load and faults, to show its coverage. {@code e2e.history.seconds} sets the duration.
 */
@Scenario
@Tag(Ability.NEEDS_KILL_9)
@Tag(Ability.NEEDS_PAUSE)
@Tag(Timing.TAG)
@Tag(Scenario.LENGTHY)
final class RegisterHistoryE2E {
    private static final long DEFAULT_SECONDS = 40;
    private static final Duration QUIET = Duration.ofSeconds(3);
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(5);
    private static final double MAX_UNKNOWN_SHARE = 0.01;
    private static final double MIN_RATE = 300;

    private final Target target;

    RegisterHistoryE2E(Target target) {
        this.target = target;
    }

    @Test
    void quorumHistoryIsLinearizableWhileNodesAreKilledAndPaused() {
        // Throws if the checker accepts a known-bad history.
        HistoryChecker checker = HistoryChecker.linearizable();
        Cluster cluster = Cluster.shared(target);
        List<String> pods = cluster.podNames();
        long seconds = Settings.number("history.seconds", DEFAULT_SECONDS);
        NodeFaults nodes = new NodeFaults(target);
        List<FaultInterval> faults = new ArrayList<>();
        TrafficReport report;
        double slower;
        try (Slowness slowness = Slowness.watch();
                Traffic traffic = Traffic.start(cluster, TrafficPlan.hot("register"))) {
            long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
            for (int round = 0; round < 2 || System.nanoTime() < end; round++) {
                NodeFaults.sleep(QUIET);
                String victim = pods.get(round % pods.size());
                faults.add(round % 2 == 0 ? nodes.kill(victim) : nodes.pause(victim));
                cluster.awaitSettled();
            }
            NodeFaults.sleep(QUIET);
            report = traffic.stop();
            slower = slowness.factor();
        }

        Results.of("register-history", target)
                .with("seconds", seconds)
                .with("faults", faults.stream().map(FaultInterval::description).toList())
                .with("operations", report.operations().size())
                .with("acknowledged", report.acknowledged())
                .with("unknown", report.unknown())
                .with("notApplied", report.failures().size() - report.unknown())
                .with("acknowledgedPerSecondOutsideFaults", Math.round(report.rateOutside(faults, Duration.ZERO)))
                .with("longestGapMillis", report.longestGap().toMillis())
                .with("p50Micros", report.percentileMicros(50))
                .with("p99Micros", report.percentileMicros(99))
                .with("slowness", slower)
                .publish();
        CheckResults results = checker.check(report.history());
        assertThat(results.passed()).as("%s", results).isTrue();
        assertThat(faults).hasSizeGreaterThanOrEqualTo(2);
        assertThat(report.rateOutside(faults, Duration.ZERO)).isPositive();
        Timing.rateAtLeast(
                "quorum: throughput between faults", report.rateOutside(faults, Duration.ZERO), MIN_RATE / slower);
        assertThat(report.unknownShare()).isLessThanOrEqualTo(MAX_UNKNOWN_SHARE);
        assertThat(report.unknownOutside(faults, GRACE_PERIOD)).isEmpty();
    }
}
