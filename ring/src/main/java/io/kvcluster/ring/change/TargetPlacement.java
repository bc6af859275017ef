package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Move;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.ring.placement.Candidate;
import io.kvcluster.ring.placement.Placement;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The desired replicas and quorums of every partition. A running move counts as complete if its target is still
 * acceptable.
 */
final class TargetPlacement {
    private final DesiredRingState wanted;
    private final Set<Integer> candidates;
    private final Optional<Placement.Placed> placed;

    private TargetPlacement(DesiredRingState wanted, Set<Integer> candidates, Optional<Placement.Placed> placed) {
        this.wanted = wanted;
        this.candidates = candidates;
        this.placed = placed;
    }

    static TargetPlacement of(RingDraft draft, DesiredRingState wanted) {
        List<Candidate> candidates = candidates(draft.members());
        Set<Integer> indexes = new TreeSet<>();
        candidates.forEach(candidate -> indexes.add(candidate.index()));
        TargetPlacement unplaced = new TargetPlacement(wanted, indexes, Optional.empty());
        List<List<Integer>> current = new ArrayList<>();
        for (int p = 0; p < draft.ring().partitions(); p++) {
            current.add(unplaced.existingHolders(draft.partition(p)));
        }
        return switch (Placement.place(candidates, current, wanted.replicationFactor(), current.size())) {
            case Placement.Placed placed ->
                new TargetPlacement(
                        wanted,
                        indexes,
                        Optional.of(wanted.singleLeader() ? withSingleLeaderOrder(placed, current) : placed));
            case Placement.Unplaceable(String why) -> {
                draft.addWait(new RingMachine.PlacementWait(why));
                yield unplaced;
            }
        };
    }

    private static Placement.Placed withSingleLeaderOrder(Placement.Placed placed, List<List<Integer>> current) {
        return new Placement.Placed(
                SingleLeader.order(placed.target(), current), placed.moved(), placed.distinctReplicaSets());
    }

    /** Returns whether partitions may be placed on the member. */
    static boolean isEligible(Member member) {
        return member.getState() == MemberState.NORMAL || member.getState() == MemberState.JOINING;
    }

    /** Returns the members on which partitions may be placed. */
    static List<Candidate> candidates(List<Member> members) {
        return members.stream()
                .filter(TargetPlacement::isEligible)
                .map(member -> new Candidate(member.getIndex(), member.getZone(), 1))
                .toList();
    }

    /** Returns the members that already have the partition or are copying it, and so add no cost to a placement. */
    private List<Integer> existingHolders(Partition current) {
        if (!current.hasMove()) {
            return current.getReplicasList();
        }
        return switch (current.getMove().getPhase()) {
            case COPY -> {
                Set<Integer> both = new LinkedHashSet<>(current.getReplicasList());
                if (hasAcceptableTarget(current)) {
                    both.addAll(current.getMove().getReplicasList());
                }
                yield List.copyOf(both);
            }
            case READ_NEW -> current.getMove().getReplicasList();
            case BACK, MOVE_PHASE_UNSPECIFIED, UNRECOGNIZED -> current.getReplicasList();
        };
    }

    /**
     * Returns whether the move's target has only eligible members and the desired replication factor, quorums and mode.
     */
    private boolean hasAcceptableTarget(Partition moving) {
        return candidates.containsAll(moving.getMove().getReplicasList())
                && moving.getMove().getReplicasCount() == wanted.replicationFactor()
                && moving.getMove().getRead() == wanted.read()
                && moving.getMove().getWrite() == wanted.write()
                && moving.getMove().getSingleLeader() == wanted.singleLeader();
    }

    /**
     * Returns whether a running move should continue. After the copy is complete, a move is rolled back only if a
     * target member is no longer eligible.
     */
    boolean shouldContinueMove(int partition, Partition moving) {
        return switch (moving.getMove().getPhase()) {
            case COPY -> hasAcceptableTarget(moving) && (placed.isEmpty() || !isSatisfiedBy(partition, moving));
            case READ_NEW -> candidates.containsAll(moving.getMove().getReplicasList());
            case BACK, MOVE_PHASE_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    /** Returns whether a valid placement exists. */
    boolean isPlaced() {
        return placed.isPresent();
    }

    /** Returns the desired member indexes, primary first. */
    List<Integer> replicas(int partition) {
        return placed.orElseThrow().target().get(partition);
    }

    /** Returns whether the partition has the desired replica set, quorums and mode. The primary may differ. */
    boolean isSatisfiedBy(int partition, Partition current) {
        return new TreeSet<>(current.getReplicasList()).equals(new TreeSet<>(replicas(partition)))
                && current.getRead() == wanted.read()
                && current.getWrite() == wanted.write()
                && current.getSingleLeader() == wanted.singleLeader();
    }

    /** Returns a move to the desired replicas, quorums and mode. */
    Move.Builder move(int partition) {
        return Move.newBuilder()
                .addAllReplicas(replicas(partition))
                .setRead(wanted.read())
                .setWrite(wanted.write())
                .setSingleLeader(wanted.singleLeader());
    }
}
