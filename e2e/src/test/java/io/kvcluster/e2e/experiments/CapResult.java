package io.kvcluster.e2e.experiments;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What one way to run the store did while a node was cut off.
 *
 * @param name of the way
 * @param asked by clients on both sides, in the order of their answers
 * @param partitionSeconds how long the node was cut off
 */
record CapResult(String name, List<RequestSample> asked, double partitionSeconds) {
    CapResult {
        asked = List.copyOf(asked);
    }

    boolean isCut(RequestSample one) {
        return one.seconds() >= 0 && one.seconds() < partitionSeconds;
    }

    /** Of the requests while the node was cut off. */
    double percent(RequestSample.Side side, boolean write, RequestSample.Answer answer) {
        List<RequestSample> some = asked.stream()
                .filter(one -> isCut(one) && one.side() == side && one.write() == write)
                .toList();
        long such = some.stream().filter(one -> one.answer() == answer).count();
        return some.isEmpty() ? 0 : 100.0 * such / some.size();
    }

    /** From the end of the partition until the last request that was refused or stale. */
    double healedSeconds() {
        return asked.stream()
                .filter(one -> one.seconds() >= partitionSeconds
                        && (one.answer() == RequestSample.Answer.STALE || one.answer() == RequestSample.Answer.REFUSED))
                .mapToDouble(one -> one.seconds() - partitionSeconds)
                .max()
                .orElse(0);
    }

    /** Keys of which both sides acknowledged a write of their own: one of the two values is gone afterwards. */
    long conflicts() {
        Map<String, Integer> sides = new HashMap<>();
        asked.stream()
                .filter(one -> isCut(one) && one.write() && one.answer() == RequestSample.Answer.GIVEN)
                .forEach(one -> sides.merge(one.key(), 1 << one.side().ordinal(), (some, more) -> some | more));
        return sides.values().stream().filter(both -> both == 3).count();
    }
}
