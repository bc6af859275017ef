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
final class MoveStarts {
    private final Draft draft;
    private final Ring ring;
    private final Target target;
    private final Reports reports;
    private final Pace pace;
    private final Map<Integer, Integer> in = new HashMap<>();
    private final Map<Integer, Integer> out = new HashMap<>();

    MoveStarts(Draft draft, Target target, Reports reports, Pace pace) {
        this.draft = draft;
        this.ring = draft.ring();
        this.target = target;
        this.reports = reports;
        this.pace = pace;
    }

    void make() {
        if (!target.isPlaced()) {
            return;
        }
        boolean moved =
                draft.moves() || ring.table().getPartitionsList().stream().anyMatch(Partition::hasMove);
        countMovesUnderWay();
        List<Integer> due = due();
        due.forEach(this::begin);
        if (!moved && due.isEmpty()) {
            settlePrimaries();
            settleMembers();
        }
    }

    private List<Integer> due() {
        List<Integer> due = new ArrayList<>();
        for (int p = 0; p < ring.partitions(); p++) {
            Partition now = draft.partition(p);
            if (now.equals(ring.table().getPartitions(p)) && !now.hasMove() && !target.isThere(p, now)) {
                due.add(p);
            }
        }
        due.sort(Comparator.comparing((Integer p) -> !hasLost(p)));
        return due;
    }

    private boolean hasLost(int partition) {
        return draft.partition(partition).getReplicasList().stream()
                .anyMatch(index -> draft.member(index).getState() == MemberState.REPLACED);
    }

    private void countMovesUnderWay() {
        for (int p = 0; p < ring.partitions(); p++) {
            Partition now = draft.partition(p);
            if (now.hasMove()) {
                count(now.getReplicasList(), now.getMove().getReplicasList());
            }
        }
    }

    private void count(List<Integer> from, List<Integer> to) {
        less(to, from).forEach(member -> in.merge(member, 1, Integer::sum));
        less(from, to).forEach(member -> out.merge(member, 1, Integer::sum));
    }

    private static List<Integer> less(List<Integer> members, List<Integer> others) {
        return members.stream().filter(member -> !others.contains(member)).toList();
    }

    private void begin(int partition) {
        Partition now = draft.partition(partition);
        List<Integer> to = target.replicas(partition);
        boolean orphaned = members(now.getReplicasList()).stream().allMatch(Member::getDiskGone);
        Move.Builder move = target.move(partition);
        Optional<String> obstacle = absentReceiver(now.getReplicasList(), to)
                .or(() ->
                        QuorumChange.obstacle(now, members(now.getReplicasList()), move.build(), members(to), reports))
                .or(() -> orphaned ? Optional.empty() : copyObstacle(partition, now.getReplicasList(), to));
        if (obstacle.isPresent()) {
            draft.wait(new RingMachine.PartitionWait(partition, obstacle.get()));
            return;
        }
        if (orphaned) {
            draft.become(
                    partition,
                    MoveStep.arrived(now.toBuilder().setMove(move).build()),
                    "partition " + partition + " has no surviving replica and restarts empty on " + names(to));
            return;
        }
        count(now.getReplicasList(), to);
        draft.become(
                partition,
                MoveStep.begin(now, move, draft.epoch()),
                "partition " + partition + " starts moving from " + names(now.getReplicasList()) + " to " + names(to));
    }

    private Optional<String> absentReceiver(List<Integer> from, List<Integer> to) {
        for (int joining : less(to, from)) {
            Member member = draft.member(joining);
            if (ring.member(member.getStoreId()).isEmpty()) {
                return Optional.of(member.getName()
                        + " must join the ring first, so that writes do not wait for peers to connect to it");
            }
            if (!reports.live(member)) {
                return Optional.of(member.getName() + ", a target replica, is down");
            }
        }
        return Optional.empty();
    }

    private Optional<String> copyObstacle(int partition, List<Integer> from, List<Integer> to) {
        for (int joining : less(to, from)) {
            if (in.getOrDefault(joining, 0) >= pace.in()) {
                return Optional.of(
                        draft.member(joining).getName() + " is already receiving " + pace.in() + " partitions");
            }
        }
        for (int leaving : less(from, to)) {
            boolean lost = draft.member(leaving).getState() == MemberState.REPLACED;
            if (!lost && out.getOrDefault(leaving, 0) >= pace.out()) {
                return Optional.of(
                        draft.member(leaving).getName() + " is already sending " + pace.out() + " partitions");
            }
        }
        return tooFewSources(partition, from);
    }

    private Optional<String> tooFewSources(int partition, List<Integer> from) {
        long survivors = from.stream()
                .filter(index -> !draft.member(index).getDiskGone())
                .count();
        // A suspect partition elsewhere on a survivor must not delay a rebuild. The copy proof still waits for this
        // partition's repair.
        boolean rebuild = members(from).stream().anyMatch(member -> ring.isExcluded(member.getStoreId()));
        long sound = members(from).stream()
                .filter(member -> rebuild ? reports.live(member) : reports.sound(member))
                .count();
        long needed = Math.min(ring.needs(partition).copy(), survivors);
        return sound >= needed
                ? Optional.empty()
                : Optional.of(sound + " of its replicas are healthy, but the copy needs " + needed + " sources");
    }

    private List<Member> members(List<Integer> indexes) {
        return indexes.stream().map(draft::member).toList();
    }

    private List<String> names(List<Integer> indexes) {
        return indexes.stream().map(index -> draft.member(index).getName()).toList();
    }

    /** Applies changes of the primary. Called only when no move is running or due. */
    private void settlePrimaries() {
        for (int p = 0; p < ring.partitions(); p++) {
            Partition now = draft.partition(p);
            if (!now.getReplicasList().equals(target.replicas(p))) {
                draft.become(
                        p,
                        now.toBuilder()
                                .clearReplicas()
                                .addAllReplicas(target.replicas(p))
                                .build(),
                        "partition " + p + " gets a new primary");
            }
        }
    }

    private void settleMembers() {
        for (Member member : draft.members()) {
            if (member.getState() == MemberState.JOINING) {
                draft.change(member.toBuilder().setState(MemberState.NORMAL).build(), member.getName() + " has joined");
            }
        }
    }
}
