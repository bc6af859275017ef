package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.history.Operation;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * A fault or change that was injected.
 *
 * @param subject a pod, a zone or a description, for display
 * @param keys the hot keys whose primary is faulty, on which the first success is measured; empty means all hot keys
 * @param fault the duration of the fault, or of the change until it completed
 * @param recovery the recovery times after the fault
 */
record InjectedFault(FaultKind kind, String subject, Set<String> keys, FaultInterval fault, Recovery recovery) {
    /** The time after a fault in which failures are still attributed to it. */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

    /**
     * Recovery times, measured from the end of the fault.
     *
     * @param timeToHealthy until every member served and saw every other, or until the operator worked again; empty for a ring
     *     change or mixed templates
     * @param timeToConverge until every replica had all writes acknowledged during the fault; empty if not measured or not
     *     reached
     */
    record Recovery(Optional<Duration> timeToHealthy, Optional<Duration> timeToConverge) {
        static final Recovery NONE = new Recovery(Optional.empty(), Optional.empty());
    }

    InjectedFault {
        keys = Set.copyOf(keys);
    }

    /** Returns true if this fault explains a failure of the operation. */
    boolean excuses(Operation operation) {
        return kind.isAbrupt() && affects(operation);
    }

    /** Returns true if the operation was in flight during the fault, or completed within {@link #GRACE_PERIOD} after it. */
    boolean affects(Operation operation) {
        long completed = operation.completedNanos();
        return overlaps(operation.invokedNanos(), completed)
                || (completed >= fault.fromNanos() && completed <= fault.toNanos() + GRACE_PERIOD.toNanos());
    }

    boolean overlaps(long fromNanos, long toNanos) {
        return fault.fromNanos() <= toNanos && fault.toNanos() >= fromNanos;
    }

    Duration duration() {
        return Duration.ofNanos(fault.toNanos() - fault.fromNanos());
    }
}
