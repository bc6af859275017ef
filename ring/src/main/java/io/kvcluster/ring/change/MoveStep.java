package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Move;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.ring.Ring;
import java.util.Optional;

/**
 * The state machine that moves one partition from its source replicas S to its target replicas T (ADR 19).
 * <pre>
 * settled   --begin-->   COPY  --all copy proofs-->  READ_NEW  --barrier-->  settled on T
 * COPY      --cancel-->  settled on S
 * READ_NEW  --cancel-->  BACK  --barrier-->  settled on S
 * </pre>
 */
final class MoveStep {
    private MoveStep() {}

    /** The next step of a moving partition. */
    sealed interface Next {
        /**
         * The partition advances.
         *
         * @param partition the new entry; {@link RingChange#next} sets its changed epoch
         */
        record Become(Partition partition, String what) implements Next {}

        record Stay(String why) implements Next {}
    }

    /**
     * Starts a move in phase COPY.
     *
     * @param epoch the epoch of the ring that will contain the move
     */
    static Partition begin(Partition settled, Move.Builder target, long epoch) {
        return settled.toBuilder()
                .setMove(target.setPhase(MovePhase.COPY).setCopyEpoch(epoch))
                .build();
    }

    /**
     * Computes the next step of the partition's move.
     *
     * @param wanted true to continue towards the target, false to cancel or roll back
     */
    static Next of(Ring ring, int partition, boolean wanted, Reports reports) {
        Partition now = ring.table().getPartitions(partition);
        return switch (now.getMove().getPhase()) {
            case COPY -> wanted ? afterCopy(ring, partition, now, reports) : cancelled(now);
            case READ_NEW ->
                wanted
                        ? unservable(ring, partition, reports)
                                .or(() -> GroupRule.missing(ring, partition, reports))
                                .<Next>map(Next.Stay::new)
                                .orElseGet(() ->
                                        afterBarrier(ring, partition, arrived(now), "has completed its move", reports))
                        : new Next.Become(in(now, MovePhase.BACK), "starts rolling back its move");
            case BACK ->
                GroupRule.missingAfterRecovery(ring, partition, reports)
                        .<Next>map(Next.Stay::new)
                        .orElseGet(
                                () -> afterBarrier(ring, partition, stayed(now), "has rolled back its move", reports));
            case MOVE_PHASE_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalStateException("partition move has an invalid phase: " + now);
        };
    }

    private static Next afterCopy(Ring ring, int partition, Partition now, Reports reports) {
        Optional<String> missing =
                unservable(ring, partition, reports).or(() -> CopyRule.missing(ring, partition, reports));
        return missing.<Next>map(Next.Stay::new)
                .orElseGet(() -> new Next.Become(in(now, MovePhase.READ_NEW), "is copied"));
    }

    private static Optional<String> unservable(Ring ring, int partition, Reports reports) {
        return QuorumChange.obstacle(
                ring.table().getPartitions(partition),
                ring.replicas(partition),
                ring.move(partition),
                ring.target(partition),
                reports);
    }

    private static Next cancelled(Partition now) {
        return new Next.Become(stayed(now), "cancels its move");
    }

    private static Next afterBarrier(Ring ring, int partition, Partition then, String what, Reports reports) {
        Optional<String> missing = Barrier.missing(ring, partition, ring.changedEpoch(partition), reports);
        return missing.<Next>map(Next.Stay::new).orElseGet(() -> new Next.Become(then, what));
    }

    private static Partition in(Partition now, MovePhase phase) {
        Partition.Builder next = now.toBuilder();
        next.getMoveBuilder().setPhase(phase);
        return next.build();
    }

    static Partition stayed(Partition now) {
        return now.toBuilder().clearMove().build();
    }

    static Partition arrived(Partition now) {
        Move move = now.getMove();
        return now.toBuilder()
                .clearMove()
                .clearReplicas()
                .addAllReplicas(move.getReplicasList())
                .setRead(move.getRead())
                .setWrite(move.getWrite())
                .setSingleLeader(move.getSingleLeader())
                .build();
    }
}
