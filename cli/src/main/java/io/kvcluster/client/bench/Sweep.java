package io.kvcluster.client.bench;

import io.kvcluster.client.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A series of runs on the same keys, one for each combination of level, read percentage and pace.
 *
 * @param settle the warm-up time of every run except the first
 */
public record Sweep(List<Level> levels, List<Integer> reads, List<Pace> paces, Duration settle) {
    /** A larger sweep would take hours and produce unreadable plots. */
    public static final int MAX_RUNS = 64;

    public Sweep {
        levels = List.copyOf(levels);
        reads = List.copyOf(reads);
        paces = List.copyOf(paces);
        long runs = (long) levels.size() * reads.size() * paces.size();
        if (runs > MAX_RUNS) {
            throw new IllegalArgumentException(
                    "the sweep has " + runs + " runs, but must have at most " + MAX_RUNS + ": specify fewer values");
        }
    }

    /** @param base the settings that the sweep does not vary; its loading and warm-up apply to the first run only */
    public List<BenchPlan> plans(BenchPlan base) {
        List<BenchPlan> plans = new ArrayList<>();
        for (Level level : levels) {
            for (int percent : reads) {
                for (Pace pace : paces) {
                    BenchPlan plan = base.with(level, percent, pace);
                    plans.add(plans.isEmpty() ? plan : plan.followUp(settle));
                }
            }
        }
        return plans;
    }
}
