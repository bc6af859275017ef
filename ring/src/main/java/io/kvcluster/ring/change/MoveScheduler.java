package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Move;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Starts moves for partitions that differ from the target placement, up to the concurrency limits. Partitions that lost
 * a replica go first.
 */
final class MoveScheduler {
    private final RingDraft draft;
    private final Ring ring;
    private final TargetPlacement target;
    private final MemberReports reports;
    private final MoveLimits limits;
    private final Map<Integer, Integer> incomingMoves = new HashMap<>();
    private final Map<Integer, Integer> outgoingMoves = new HashMap<>();

    MoveScheduler(RingDraft draft, TargetPlacement target, MemberReports reports, MoveLimits limits) {
        this.draft = draft;
        this.ring = draft.ring();
        this.target = target;
        this.reports = reports;
        this.limits = limits;
    }

    void schedule() {
        if (!target.isPlaced()) {
            return;
        }
        boolean moved = draft.hasMoves()
                || Handovers.isAnyRunning(ring)
                || ring.table().getPartitionsList().stream().anyMatch(Partition::hasMove);
        countRunningMoves();
        List<Integer> due = partitionsToMove();
        due.forEach(this::tryStartMove);
        if (!moved && due.isEmpty()) {
            updatePrimaries();
            completeJoins();
        }
    }

    private List<Integer> partitionsToMove() {
        List<Integer> due = new ArrayList<>();
        for (int p = 0; p < ring.partitions(); p++) {
            Partition current = draft.partition(p);
            if (current.equals(ring.table().getPartitions(p))
                    && !current.hasMove()
                    && !current.hasPreviousLog()
                    && !target.isSatisfiedBy(p, current)) {
                due.add(p);
            }
        }
        due.sort(Comparator.comparing((Integer p) -> !hasReplacedReplica(p)));
        return due;
    }

    private boolean hasReplacedReplica(int partition) {
        return draft.partition(partition).getReplicasList().stream()
                .anyMatch(index -> draft.member(index).getState() == MemberState.REPLACED);
    }

    private void countRunningMoves() {
        for (int p = 0; p < ring.partitions(); p++) {
            Partition current = draft.partition(p);
            if (current.hasMove()) {
                countMove(current.getReplicasList(), current.getMove().getReplicasList());
            }
        }
    }

    private void countMove(List<Integer> from, List<Integer> to) {
        difference(to, from).forEach(member -> incomingMoves.merge(member, 1, Integer::sum));
        difference(from, to).forEach(member -> outgoingMoves.merge(member, 1, Integer::sum));
    }

    private static List<Integer> difference(List<Integer> members, List<Integer> others) {
        return members.stream().filter(member -> !others.contains(member)).toList();
    }

    private void tryStartMove(int partition) {
        Partition current = draft.partition(partition);
        if (current.hasPreviousLog()) {
            return; // The move of an earlier partition has just dissolved its log.
        }
        List<Integer> to = target.replicas(partition);
        boolean orphaned = members(current.getReplicasList()).stream().allMatch(Member::getDiskGone);
        Move.Builder move = target.move(partition);
        Optional<String> obstacle = checkTargetsLive(current.getReplicasList(), to)
                .or(() -> checkTargetsResponsive(partition, current.getReplicasList(), to))
                .or(() -> QuorumChange.blockingReason(
                        current, members(current.getReplicasList()), move.build(), members(to), reports))
                .or(() -> orphaned ? Optional.empty() : checkCopyCanStart(partition, current.getReplicasList(), to));
        if (obstacle.isPresent()) {
            draft.addWait(new RingMachine.PartitionWait(partition, obstacle.get()));
            return;
        }
        if (orphaned) {
            draft.setPartition(
                    partition,
                    MoveStep.settledOnTarget(current.toBuilder().setMove(move).build()),
                    "partition " + partition + " has no surviving replica and restarts empty on " + names(to));
            return;
        }
        if (ring.log(partition).shared()) {
            new Handovers(draft, reports).dissolve(ring.log(partition));
            return;
        }
        countMove(current.getReplicasList(), to);
        draft.setPartition(
                partition,
                MoveStep.begin(current, move, draft.epoch()),
                "partition " + partition + " starts moving from " + names(current.getReplicasList()) + " to "
                        + names(to));
    }

    private Optional<String> checkTargetsLive(List<Integer> from, List<Integer> to) {
        for (int joining : difference(to, from)) {
            Member member = draft.member(joining);
            if (ring.member(member.getStoreId()).isEmpty()) {
                return Optional.of(member.getName()
                        + " must join the ring first, so that writes do not wait for peers to connect to it");
            }
            if (!reports.isLive(member)) {
                return Optional.of(member.getName() + ", a target replica, is down");
            }
        }
        return Optional.empty();
    }

    /** Writes need a quorum of the targets as soon as a move starts. A lost replica is rebuilt at once nevertheless. */
    private Optional<String> checkTargetsResponsive(int partition, List<Integer> from, List<Integer> to) {
        if (hasReplacedReplica(partition)) {
            return Optional.empty();
        }
        for (Member member : members(difference(to, from))) {
            if (reports.isWarmingUp(member)) {
                return Optional.of(member.getName() + ", a target replica, is warming up");
            }
            if (reports.isDisconnected(member)) {
                return Optional.of(
                        member.getName() + ", a target replica, is not connected to most of the other members");
            }
        }
        return Optional.empty();
    }

    private Optional<String> checkCopyCanStart(int partition, List<Integer> from, List<Integer> to) {
        int maxIncoming = hasReplacedReplica(partition) ? limits.maxRebuilding() : limits.maxIncoming();
        for (int joining : difference(to, from)) {
            int incoming = incomingMoves.getOrDefault(joining, 0);
            if (incoming >= maxIncoming) {
                return Optional.of(
                        draft.member(joining).getName() + " is already receiving " + incoming + " partitions");
            }
        }
        for (int leaving : difference(from, to)) {
            boolean lost = draft.member(leaving).getState() == MemberState.REPLACED;
            if (!lost && outgoingMoves.getOrDefault(leaving, 0) >= limits.maxOutgoing()) {
                return Optional.of(draft.member(leaving).getName() + " is already sending " + limits.maxOutgoing()
                        + " partitions");
            }
        }
        return checkHealthySources(partition, from);
    }

    private Optional<String> checkHealthySources(int partition, List<Integer> from) {
        long survivors = from.stream()
                .filter(index -> !draft.member(index).getDiskGone())
                .count();
        // A suspect partition elsewhere on a survivor must not delay a rebuild. The copy proof still waits for this
        // partition's repair.
        boolean rebuild = members(from).stream().anyMatch(member -> ring.isExcluded(member.getStoreId()));
        long healthy = members(from).stream()
                .filter(member -> rebuild ? reports.isLive(member) : reports.isHealthy(member))
                .count();
        long needed = Math.min(ring.needs(partition).copy(), survivors);
        return healthy >= needed
                ? Optional.empty()
                : Optional.of(healthy + " of its replicas are healthy, but the copy needs " + needed + " sources");
    }

    private List<Member> members(List<Integer> indexes) {
        return indexes.stream().map(draft::member).toList();
    }

    private List<String> names(List<Integer> indexes) {
        return indexes.stream().map(index -> draft.member(index).getName()).toList();
    }

    /** Applies changes of the primary. Called only when no move is running or due. */
    private void updatePrimaries() {
        for (int p = 0; p < ring.partitions(); p++) {
            Partition current = draft.partition(p);
            if (!current.getReplicasList().equals(target.replicas(p))) {
                draft.setPartition(
                        p,
                        current.toBuilder()
                                .clearReplicas()
                                .addAllReplicas(target.replicas(p))
                                .build(),
                        "partition " + p + " gets a new primary");
            }
        }
    }

    private void completeJoins() {
        for (Member member : draft.members()) {
            if (member.getState() == MemberState.JOINING) {
                draft.updateMember(
                        member.toBuilder().setState(MemberState.NORMAL).build(), member.getName() + " has joined");
            }
        }
    }
}
