package io.kvcluster.e2e.experiments;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The behavior of one configuration while a node was isolated.
 *
 * @param name the name of the configuration
 * @param samples the requests of both sides, in response order
 * @param partitionSeconds the duration of the partition
 */
record CapResult(String name, List<RequestSample> samples, double partitionSeconds) {
    CapResult {
        samples = List.copyOf(samples);
    }

    boolean isDuringPartition(RequestSample one) {
        return one.seconds() >= 0 && one.seconds() < partitionSeconds;
    }

    /** Returns the percentage of one side's reads or writes during the partition that had this result. */
    double percent(RequestSample.Side side, boolean write, RequestSample.RequestResult answer) {
        List<RequestSample> some = samples.stream()
                .filter(one -> isDuringPartition(one) && one.side() == side && one.write() == write)
                .toList();
        long such = some.stream().filter(one -> one.answer() == answer).count();
        return some.isEmpty() ? 0 : 100.0 * such / some.size();
    }

    /** Returns the time from the end of the partition until the last failed or stale request. */
    double healedSeconds() {
        return samples.stream()
                .filter(one -> one.seconds() >= partitionSeconds
                        && (one.answer() == RequestSample.RequestResult.STALE
                                || one.answer() == RequestSample.RequestResult.REFUSED))
                .mapToDouble(one -> one.seconds() - partitionSeconds)
                .max()
                .orElse(0);
    }

    /** Counts the keys for which both sides acknowledged a write. One of the two values is discarded afterwards. */
    long conflicts() {
        Map<String, Integer> sides = new HashMap<>();
        samples.stream()
                .filter(one ->
                        isDuringPartition(one) && one.write() && one.answer() == RequestSample.RequestResult.GIVEN)
                .forEach(one -> sides.merge(one.key(), 1 << one.side().ordinal(), (some, more) -> some | more));
        return sides.values().stream().filter(both -> both == 3).count();
    }
}
