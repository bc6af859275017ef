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
    sealed interface StepResult {
        /**
         * The partition advances.
         *
         * @param partition the new entry; {@link RingChange#next} sets its changed epoch
         */
        record Advance(Partition partition, String description) implements StepResult {}

        record Blocked(String reason) implements StepResult {}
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
     * @param shouldContinue true to continue towards the target, false to cancel or roll back
     */
    static StepResult nextStep(Ring ring, int partition, boolean shouldContinue, MemberReports reports) {
        Partition current = ring.table().getPartitions(partition);
        return switch (current.getMove().getPhase()) {
            case COPY -> shouldContinue ? afterCopy(ring, partition, current, reports) : cancelled(current);
            case READ_NEW ->
                shouldContinue
                        ? checkQuorumChange(ring, partition, reports)
                                .or(() -> RaftMoveRule.unmetCondition(ring, partition, reports))
                                .<StepResult>map(StepResult.Blocked::new)
                                .orElseGet(() -> afterBarrier(
                                        ring, partition, settledOnTarget(current), "has completed its move", reports))
                        : new StepResult.Advance(withPhase(current, MovePhase.BACK), "starts rolling back its move");
            case BACK ->
                RaftMoveRule.unmetRollbackCondition(ring, partition, reports)
                        .<StepResult>map(StepResult.Blocked::new)
                        .orElseGet(() -> afterBarrier(
                                ring, partition, settledOnSource(current), "has rolled back its move", reports));
            case MOVE_PHASE_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalStateException("partition move has an invalid phase: " + current);
        };
    }

    private static StepResult afterCopy(Ring ring, int partition, Partition current, MemberReports reports) {
        Optional<String> missing =
                checkQuorumChange(ring, partition, reports).or(() -> CopyRule.missingProof(ring, partition, reports));
        return missing.<StepResult>map(StepResult.Blocked::new)
                .orElseGet(() -> new StepResult.Advance(withPhase(current, MovePhase.READ_NEW), "is copied"));
    }

    private static Optional<String> checkQuorumChange(Ring ring, int partition, MemberReports reports) {
        return QuorumChange.blockingReason(
                ring.table().getPartitions(partition),
                ring.replicas(partition),
                ring.move(partition),
                ring.target(partition),
                reports);
    }

    private static StepResult cancelled(Partition current) {
        return new StepResult.Advance(settledOnSource(current), "cancels its move");
    }

    private static StepResult afterBarrier(
            Ring ring, int partition, Partition next, String description, MemberReports reports) {
        Optional<String> missing = EpochBarrier.unmetCondition(ring, partition, ring.changedEpoch(partition), reports);
        return missing.<StepResult>map(StepResult.Blocked::new)
                .orElseGet(() -> new StepResult.Advance(next, description));
    }

    private static Partition withPhase(Partition current, MovePhase phase) {
        Partition.Builder next = current.toBuilder();
        next.getMoveBuilder().setPhase(phase);
        return next.build();
    }

    static Partition settledOnSource(Partition current) {
        return current.toBuilder().clearMove().build();
    }

    static Partition settledOnTarget(Partition current) {
        Move move = current.getMove();
        return current.toBuilder()
                .clearMove()
                .clearReplicas()
                .addAllReplicas(move.getReplicasList())
                .setRead(move.getRead())
                .setWrite(move.getWrite())
                .setSingleLeader(move.getSingleLeader())
                .build();
    }
}
