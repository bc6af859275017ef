package io.kvcluster.client.bench;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Records the latencies and errors of reads or of puts. Any thread may record; only one thread may collect. */
final class LatencyRecorder {
    private static final long MAX_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final int DIGITS = 3;

    private final Recorder nanos = new Recorder(MAX_NANOS, DIGITS);
    /**
     * Reads that found no value have their own recorder, so that their count and latencies are collected atomically.
     */
    private final Recorder notFoundNanos = new Recorder(MAX_NANOS, DIGITS);

    private final LongAdder succeeded = new LongAdder();
    private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
    private Histogram recycled = nanos.getIntervalHistogram();
    private Histogram recycledNotFound = notFoundNanos.getIntervalHistogram();

    /** The latencies and errors of one interval. */
    static final class Counts {
        final Histogram nanos = new Histogram(MAX_NANOS, DIGITS);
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

    void success(long latencyNanos) {
        count(nanos, latencyNanos);
    }

    void notFound(long latencyNanos) {
        count(notFoundNanos, latencyNanos);
    }

    private void count(Recorder recorder, long latencyNanos) {
        recorder.recordValue(Math.clamp(latencyNanos, 1, MAX_NANOS));
        succeeded.increment();
    }

    /** Counts an error without a latency, so that fast rejections do not improve the results. */
    void error(String reason) {
        errors.computeIfAbsent(reason, _ -> new LongAdder()).increment();
    }

    /** Returns the total number of successful operations, including those already collected. */
    long succeeded() {
        return succeeded.sum();
    }

    Counts collect() {
        Counts counts = new Counts();
        recycled = nanos.getIntervalHistogram(recycled);
        counts.nanos.add(recycled);
        recycledNotFound = notFoundNanos.getIntervalHistogram(recycledNotFound);
        counts.nanos.add(recycledNotFound);
        counts.notFound = recycledNotFound.getTotalCount();
        errors.forEach((reason, count) -> {
            long some = count.sumThenReset();
            if (some > 0) {
                counts.errors.put(reason, some);
            }
        });
        return counts;
    }
}
