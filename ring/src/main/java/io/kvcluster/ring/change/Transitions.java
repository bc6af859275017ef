package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Move;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.ring.LogName;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Validates the transition of each partition between consecutive rings. A ring with an illegal transition is never
 * published.
 */
final class Transitions {
    private Transitions() {}

    /** @throws IllegalStateException if a transition is illegal; the message lists the partitions */
    static void requireLegal(Ring before, Ring after) {
        List<String> illegal = findIllegal(before, after);
        if (!illegal.isEmpty()) {
            throw new IllegalStateException("illegal partition transition: " + String.join("; ", illegal));
        }
    }

    static List<String> findIllegal(Ring before, Ring after) {
        List<String> illegal = new ArrayList<>();
        for (int p = 0; p < before.partitions(); p++) {
            Partition previous = before.table().getPartitions(p);
            Partition next = after.table().getPartitions(p);
            boolean restartsEmpty = !previous.hasMove()
                    && !next.hasMove()
                    && before.replicas(p).stream().allMatch(Member::getDiskGone);
            if (!previous.equals(next) && !restartsEmpty && !isLegal(p, previous, next, after.epoch())) {
                illegal.add("partition " + p + " from " + describe(previous) + " to " + describe(next));
            }
        }
        return illegal;
    }

    private static boolean isLegal(int number, Partition previous, Partition next, long epoch) {
        if (next.getChangedEpoch() != epoch) {
            return false;
        }
        if (!previous.getLog().equals(next.getLog()) || previous.hasPreviousLog() || next.hasPreviousLog()) {
            return !previous.hasMove()
                    && !next.hasMove()
                    && sameReplicaListAndQuorums(previous, next)
                    && isHandoverStep(number, previous, next, epoch);
        }
        if (!previous.hasMove()) {
            boolean begins = next.hasMove()
                    && next.getMove().getPhase() == MovePhase.COPY
                    && next.getMove().getCopyEpoch() == epoch;
            return begins
                    ? sameReplicaListAndQuorums(previous, next)
                    : !next.hasMove() && sameMembersAndQuorums(previous, next);
        }
        Move move = previous.getMove();
        return switch (move.getPhase()) {
            case COPY -> settlesOnSource(previous, next) || entersPhase(previous, next, MovePhase.READ_NEW);
            case READ_NEW -> settlesOnTarget(move, next) || entersPhase(previous, next, MovePhase.BACK);
            case BACK -> settlesOnSource(previous, next);
            case MOVE_PHASE_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    private static boolean isHandoverStep(int number, Partition previous, Partition next, long epoch) {
        return previous.hasPreviousLog()
                ? !next.hasPreviousLog() && previous.getLog().equals(next.getLog())
                : next.hasPreviousLog()
                        && LogName.of(next.getPreviousLog()).equals(LogName.of(number, previous))
                        && next.getLog().getEpoch() == epoch;
    }

    private static boolean sameReplicaListAndQuorums(Partition previous, Partition next) {
        return previous.getReplicasList().equals(next.getReplicasList()) && sameQuorums(previous, next);
    }

    private static boolean sameMembersAndQuorums(Partition previous, Partition next) {
        return new TreeSet<>(previous.getReplicasList()).equals(new TreeSet<>(next.getReplicasList()))
                && sameQuorums(previous, next);
    }

    private static boolean sameQuorums(Partition previous, Partition next) {
        return previous.getRead() == next.getRead()
                && previous.getWrite() == next.getWrite()
                && previous.getSingleLeader() == next.getSingleLeader();
    }

    private static boolean settlesOnSource(Partition previous, Partition next) {
        return !next.hasMove() && sameReplicaListAndQuorums(previous, next);
    }

    private static boolean entersPhase(Partition previous, Partition next, MovePhase phase) {
        return next.hasMove()
                && sameReplicaListAndQuorums(previous, next)
                && next.getMove()
                        .equals(previous.getMove().toBuilder().setPhase(phase).build());
    }

    private static boolean settlesOnTarget(Move move, Partition next) {
        return !next.hasMove()
                && next.getReplicasList().equals(move.getReplicasList())
                && next.getRead() == move.getRead()
                && next.getWrite() == move.getWrite()
                && next.getSingleLeader() == move.getSingleLeader();
    }

    private static String describe(Partition partition) {
        return partition.toString().replace('\n', ' ').trim();
    }
}
