package io.kvcluster.client.bench;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Records the latencies and errors of reads or of puts. Any thread may record; only one thread may collect. */
final class Tally {
    private static final long LONGEST_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final int DIGITS = 3;

    private final Recorder nanos = new Recorder(LONGEST_NANOS, DIGITS);
    /**
     * Reads that found no value have their own recorder, so that their count and latencies are collected atomically.
     */
    private final Recorder nanosOfNothing = new Recorder(LONGEST_NANOS, DIGITS);

    private final LongAdder answered = new LongAdder();
    private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
    private Histogram recycled = nanos.getIntervalHistogram();
    private Histogram recycledOfNothing = nanosOfNothing.getIntervalHistogram();

    /** The latencies and errors of one interval. */
    static final class Counts {
        final Histogram nanos = new Histogram(LONGEST_NANOS, DIGITS);
        long notFound;
        final Map<String, Long> errors = new TreeMap<>();

        long failures() {
            return errors.values().stream().mapToLong(Long::longValue).sum();
        }

        void add(Counts more) {
            nanos.add(more.nanos);
            notFound += more.notFound;
            more.errors.forEach((reason, count) -> errors.merge(reason, count, Long::sum));
        }
    }

    void done(long latencyNanos) {
        count(nanos, latencyNanos);
    }

    void notFound(long latencyNanos) {
        count(nanosOfNothing, latencyNanos);
    }

    private void count(Recorder recorder, long latencyNanos) {
        recorder.recordValue(Math.clamp(latencyNanos, 1, LONGEST_NANOS));
        answered.increment();
    }

    /** Counts an error without a latency, so that fast rejections do not improve the results. */
    void error(String reason) {
        errors.computeIfAbsent(reason, _ -> new LongAdder()).increment();
    }

    /** Returns the total number of successful operations, including those already collected. */
    long answered() {
        return answered.sum();
    }

    Counts take() {
        Counts counts = new Counts();
        recycled = nanos.getIntervalHistogram(recycled);
        counts.nanos.add(recycled);
        recycledOfNothing = nanosOfNothing.getIntervalHistogram(recycledOfNothing);
        counts.nanos.add(recycledOfNothing);
        counts.notFound = recycledOfNothing.getTotalCount();
        errors.forEach((reason, count) -> {
            long some = count.sumThenReset();
            if (some > 0) {
                counts.errors.put(reason, some);
            }
        });
        return counts;
    }
}
