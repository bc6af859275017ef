package io.kvcluster.client.bench;

import org.HdrHistogram.Histogram;

/**
 * The statistics of one sampling interval. Latencies are in microseconds and cover both reads and puts.
 *
 * @param second the end of the interval, in seconds since the measurement started
 * @param failures the number of failed operations
 */
public record TimelineSample(
        double second, double readsPerSecond, double putsPerSecond, double p50, double p99, double max, long failures) {

    static TimelineSample of(
            double second, double interval, LatencyRecorder.Counts reads, LatencyRecorder.Counts puts) {
        Histogram all = reads.nanos.copy();
        all.add(puts.nanos);
        return new TimelineSample(
                second,
                reads.nanos.getTotalCount() / interval,
                puts.nanos.getTotalCount() / interval,
                Latencies.at(all, 50),
                Latencies.at(all, 99),
                Latencies.at(all, 100),
                reads.failures() + puts.failures());
    }
}
