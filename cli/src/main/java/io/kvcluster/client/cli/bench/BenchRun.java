package io.kvcluster.client.cli.bench;

import io.kvcluster.client.bench.BenchPlan;
import io.kvcluster.client.bench.BenchResult;
import io.kvcluster.client.bench.Pace;
import io.kvcluster.client.bench.ServerMetrics;
import io.kvcluster.client.cli.common.Units;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;

/** A plan and its results. */
record BenchRun(BenchPlan plan, BenchResult result, ServerMetrics metrics) {

    static String title(BenchPlan plan) {
        return plan.request().level().label() + ", " + plan.readPercent() + "% reads, " + pace(plan.pace());
    }

    static String pace(Pace pace) {
        return switch (pace) {
            case Pace.Closed closed -> closed.inFlight() + " in flight";
            case Pace.Open open -> Units.count(open.perSecond()) + "/s target";
        };
    }

    String title() {
        return title(plan);
    }

    /** Returns the concurrency or the rate, which is the x value in the plots of a sweep. */
    double paceValue() {
        return switch (plan.pace()) {
            case Pace.Closed closed -> closed.inFlight();
            case Pace.Open open -> open.perSecond();
        };
    }

    /** Returns the CPU time of all servers per operation, or empty if a server's metrics are incomplete. */
    OptionalDouble serverCpuMicros() {
        if (!metrics.isComplete()) {
            return OptionalDouble.empty();
        }
        double seconds = metrics.usage().stream()
                .mapToDouble(ServerMetrics.NodeUsage::cpuSeconds)
                .sum();
        return OptionalDouble.of(seconds * 1e6 / Math.max(1, result.operations()));
    }

    OptionalDouble serverResidentBytes() {
        return metrics.isComplete()
                ? OptionalDouble.of(metrics.usage().stream()
                        .mapToDouble(ServerMetrics.NodeUsage::residentAfter)
                        .sum())
                : OptionalDouble.empty();
    }

    Map<String, Long> errors() {
        Map<String, Long> errors = new TreeMap<>(result.reads().errors());
        result.puts().errors().forEach((reason, count) -> errors.merge(reason, count, Long::sum));
        return errors;
    }

    /**
     * Returns whether the cluster failed to sustain the target rate. Latencies then grow with the length of the run and
     * are not meaningful.
     */
    boolean fellBehind() {
        return plan.pace() instanceof Pace.Open open
                && result.backlog().orElse(0) > Math.max(100, open.perSecond() / 10);
    }
}
