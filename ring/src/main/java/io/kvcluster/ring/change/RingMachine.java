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
 * <li>{@link MemberEdits} adds, drains, replaces, reinstates and removes members.
 * <li>{@link MoveStep} advances each move as far as proofs and barriers allow, or rolls it back if it is no longer
 * needed.
 * <li>{@link MoveStarts} starts new moves towards the target placement, up to the concurrency limits.
 * </ol>
 */
public final class RingMachine {
    private RingMachine() {}

    /** The result of one call. */
    public sealed interface Next {}

    /**
     * There is a new ring to publish.
     *
     * @param ring the ring of the next epoch
     * @param steps one sentence per change; never empty
     * @param sameMembers true if only partitions changed, and no member was added, removed or modified
     * @param waits other desired changes that are still blocked
     */
    public record Changed(Ring ring, List<String> steps, boolean sameMembers, List<Wait> waits) implements Next {
        public Changed {
            steps = List.copyOf(steps);
            waits = List.copyOf(waits);
        }
    }

    /** Changes remain, but all of them are blocked. */
    public record Waiting(List<Wait> waits) implements Next {
        public Waiting {
            waits = List.copyOf(waits);
        }
    }

    /** The ring matches the desired state. */
    public record Settled() implements Next {}

    /** The desired state would produce an invalid ring. */
    public record Refused(List<String> problems) implements Next {
        public Refused {
            problems = List.copyOf(problems);
        }
    }

    /** A blocked change. */
    public sealed interface Wait {
        /** Returns the blocked object, which is the subject of {@link #why}. */
        String about();

        String why();
    }

    public record PartitionWait(int partition, String why) implements Wait {
        @Override
        public String about() {
            return "partition " + partition;
        }
    }

    /**
     * A blocked membership change.
     *
     * @param about the name of a member or of a joining pod
     */
    public record MemberWait(String about, String why) implements Wait {}

    /** The members and zones allow no valid placement. */
    public record PlacementWait(String why) implements Wait {
        @Override
        public String about() {
            return "placement";
        }
    }

    public static Next next(Ring ring, Wanted wanted, Reports reports, Pace pace) {
        Draft draft = new Draft(ring);
        new MemberEdits(draft, wanted, reports).make();
        Target target = Target.of(draft, wanted);
        advance(draft, target, reports);
        new MoveStarts(draft, target, reports, pace).make();
        return draft.next();
    }

    private static void advance(Draft draft, Target target, Reports reports) {
        Ring ring = draft.ring();
        for (int p = 0; p < ring.partitions(); p++) {
            Partition now = draft.partition(p);
            if (!now.hasMove()) {
                continue;
            }
            switch (MoveStep.of(ring, p, target.wants(p, now), reports)) {
                case MoveStep.Next.Become(Partition then, String what) ->
                    draft.become(p, then, "partition " + p + " " + what);
                case MoveStep.Next.Stay(String why) -> draft.wait(new PartitionWait(p, why));
            }
        }
    }
}
