package io.kvcluster.operator.cluster;

import io.kvcluster.operator.moves.MoveProgress;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Wait;
import java.util.List;
import java.util.Set;

/**
 * The steps to run, in order, and the waits to report. At most one step (a pod restart) disrupts clients, and it comes
 * last.
 *
 * @param progress progress of the ring towards the spec
 */
record Plan(List<Step> steps, List<Wait> waits, MoveProgress progress) {
    static final Plan NOTHING = new Plan(List.of(), List.of(), new MoveProgress.Unknown());

    private static final Set<Check> UNCONFIRMED = Set.of(Check.UNLINK_NOT_CONFIRMED, Check.LOSS_NOT_CONFIRMED);

    Plan {
        steps = List.copyOf(steps);
        waits = List.copyOf(waits);
    }

    /** Returns whether all steps can be retried at the slow interval if the API server rejects them. */
    boolean allowsSlowRetry() {
        return !steps.isEmpty() && steps.stream().allMatch(Step::allowsSlowRetry);
    }

    /** An annotation triggers no reconciliation, so a cluster that awaits a confirmation is not settled. */
    boolean isSettled() {
        return steps.isEmpty()
                && waits.stream().allMatch(wait -> wait.isNonBlocking() && !UNCONFIRMED.contains(wait.check()))
                && !(progress instanceof MoveProgress.InProgress);
    }
}
