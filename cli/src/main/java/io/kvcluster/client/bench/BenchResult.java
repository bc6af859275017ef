package io.kvcluster.client.bench;

import java.util.List;
import java.util.OptionalLong;

/**
 * The measurements of one run.
 *
 * @param seconds the measured duration
 * @param clientCpuMicrosPerOperation the CPU time of this process per successful operation
 * @param timeline at most {@link Bench#MAX_SAMPLES} samples in chronological order
 * @param backlog in an open loop, the number of operations that were due but incomplete at the end
 */
public record BenchResult(
        double seconds,
        Latencies reads,
        Latencies puts,
        double clientCpuMicrosPerOperation,
        List<TimelineSample> timeline,
        OptionalLong backlog) {
    public BenchResult {
        timeline = List.copyOf(timeline);
    }

    public long operations() {
        return reads.operations() + puts.operations();
    }

    public long failures() {
        return reads.failures() + puts.failures();
    }

    public double perSecond() {
        return operations() / seconds;
    }
}
