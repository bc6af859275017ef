package io.kvcluster.client.bench;

import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import java.time.Duration;

/**
 * The workload of one run.
 *
 * @param readPercent the percentage of reads, 0 to 100; the other operations are puts
 * @param keys the number of distinct keys, 1 to 10,000,000
 * @param valueBytes the value size, 0 to 1,048,576
 * @param load whether to write every key first, so that reads find a value
 * @param seed the seed of all random choices
 */
public record BenchPlan(
        RequestOptions request,
        Pace pace,
        int readPercent,
        KeyDistribution distribution,
        int keys,
        int valueBytes,
        boolean load,
        Duration warmUp,
        Duration duration,
        long seed) {
    public BenchPlan {
        check("reads", readPercent, 0, 100);
        check("keys", keys, 1, 10_000_000);
        check("value-size", valueBytes, 0, 1 << 20);
        check("warm-up seconds", warmUp.toSeconds(), 0, 3_600);
        if (duration.compareTo(Duration.ofMillis(100)) < 0 || duration.compareTo(Duration.ofHours(24)) > 0) {
            throw new IllegalArgumentException("duration is " + duration + ", but must be between 100 ms and 24 h");
        }
    }

    /** Returns a copy with another level, read percentage and pace. */
    public BenchPlan with(Level level, int reads, Pace newPace) {
        return new BenchPlan(
                request.at(level), newPace, reads, distribution, keys, valueBytes, load, warmUp, duration, seed);
    }

    /** Returns a copy for a later run on the same keys, without loading and with another warm-up time. */
    public BenchPlan followUp(Duration newWarmUp) {
        return new BenchPlan(
                request, pace, readPercent, distribution, keys, valueBytes, false, newWarmUp, duration, seed);
    }

    /**
     * Checks the inclusive range of an option.
     *
     * @param name the option's name without dashes
     */
    public static void check(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " is " + value + ", but must be " + min + ".." + max);
        }
    }
}
