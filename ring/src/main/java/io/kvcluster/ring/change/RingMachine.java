package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Partition;
import io.kvcluster.ring.Ring;
import java.util.List;

/**
 * Computes the next ring from the current ring, the desired state and the stores' reports.
 *
 * <p>The class is stateless. All progress is in the ring, so any caller can continue a rebalance or repeat a lost call.
 * One call produces at most one epoch, in which many partitions may advance. The caller must publish the result with a
 * compare-and-swap against the ring that it passed in.
 * <ol>
 * <li>{@link MembershipEditor} adds, drains, replaces, reinstates and removes members.
 * <li>{@link Handovers} ends the handovers between Raft logs that the nodes have finished.
 * <li>{@link MoveStep} advances each move as far as proofs and barriers allow, or rolls it back if it is no longer
 * needed.
 * <li>{@link MoveScheduler} starts new moves towards the target placement, up to the concurrency limits.
 * </ol>
 */
public final class RingMachine {
    private RingMachine() {}

    /** The result of one call. */
    public sealed interface MachineResult {}

    /**
     * There is a new ring to publish.
     *
     * @param ring the ring of the next epoch
     * @param steps one sentence per change; never empty
     * @param sameMembers true if only partitions changed, and no member was added, removed or modified
     * @param waits other desired changes that are still blocked
     */
    public record Changed(Ring ring, List<String> steps, boolean sameMembers, List<Wait> waits)
            implements MachineResult {
        public Changed {
            steps = List.copyOf(steps);
            waits = List.copyOf(waits);
        }
    }

    /** Changes remain, but all of them are blocked. */
    public record Waiting(List<Wait> waits) implements MachineResult {
        public Waiting {
            waits = List.copyOf(waits);
        }
    }

    /** The ring matches the desired state. */
    public record Settled() implements MachineResult {}

    /** The desired state would produce an invalid ring. */
    public record Refused(List<String> problems) implements MachineResult {
        public Refused {
            problems = List.copyOf(problems);
        }
    }

    /** A blocked change. */
    public sealed interface Wait {
        /** Returns the blocked object, which is the subject of {@link #reason}. */
        String subject();

        String reason();
    }

    public record PartitionWait(int partition, String reason) implements Wait {
        @Override
        public String subject() {
            return "partition " + partition;
        }
    }

    /**
     * A blocked membership change.
     *
     * @param subject the name of a member or of a joining pod
     */
    public record MemberWait(String subject, String reason) implements Wait {}

    /** The members and zones allow no valid placement. */
    public record PlacementWait(String reason) implements Wait {
        @Override
        public String subject() {
            return "placement";
        }
    }

    public static MachineResult next(Ring ring, DesiredRingState wanted, MemberReports reports, MoveLimits limits) {
        RingDraft draft = new RingDraft(ring);
        new MembershipEditor(draft, wanted, reports).apply();
        TargetPlacement target = TargetPlacement.of(draft, wanted);
        new Handovers(draft, reports).finish();
        advanceMoves(draft, target, reports);
        new MoveScheduler(draft, target, reports, limits).schedule();
        return draft.build();
    }

    /**
     * Computes the next step towards one Raft log per replica set, for a ring that matches the desired state. This is only
     * an optimization, so a replica set that is not healthy is left alone without a wait.
     *
     * @param mayStart whether the cluster uses Raft, and all its groups work. A handover would start the groups of a cluster
     *     that needs none.
     */
    public static MachineResult shareLogs(Ring ring, MemberReports reports, boolean mayStart) {
        RingDraft draft = new RingDraft(ring);
        Handovers handovers = new Handovers(draft, reports);
        if (Handovers.isAnyRunning(ring)) {
            handovers.finish();
        } else if (mayStart && ring.level().hasSharedLogs() && !ring.isLoading() && !draft.hasMoves()) {
            handovers.share();
        }
        return draft.build();
    }

    private static void advanceMoves(RingDraft draft, TargetPlacement target, MemberReports reports) {
        Ring ring = draft.ring();
        for (int p = 0; p < ring.partitions(); p++) {
            Partition current = draft.partition(p);
            if (!current.hasMove()) {
                continue;
            }
            switch (MoveStep.nextStep(ring, p, target.shouldContinueMove(p, current), reports)) {
                case MoveStep.StepResult.Advance(Partition then, String what) ->
                    draft.setPartition(p, then, "partition " + p + " " + what);
                case MoveStep.StepResult.Blocked(String why) -> draft.addWait(new PartitionWait(p, why));
            }
        }
    }
}
