package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.MemberIndexes;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.placement.Candidate;
import io.kvcluster.ring.placement.Placement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An estimate of the moves from a ring to the desired state, computed before any of them starts.
 *
 * @param partitions number of partitions whose replica set changes
 * @param copies number of replicas to create
 * @param bytes estimated bytes to copy; see {@link #estimateReplicaBytes}
 * @param shares the effect on each current and future member, by name
 * @param lowestCopies the lowest replica count of any partition during the rebalance. Moves do not reduce the count
 *     because writes go to both replica sets, but a lost or replaced replica is missing until its move completes.
 * @param distinctReplicaSets number of distinct replica sets afterwards
 */
public record MovePlan(
        int partitions, int copies, long bytes, Map<String, Share> shares, int lowestCopies, int distinctReplicaSets) {
    public MovePlan {
        shares = Collections.unmodifiableMap(new TreeMap<>(shares));
    }

    /**
     * The effect on one member.
     *
     * @param partitionsReceived partitions received
     * @param partitionsReleased partitions released
     * @param bytes estimated bytes received
     */
    public record Share(int partitionsReceived, int partitionsReleased, long bytes) {
        private static final Share ZERO = new Share(0, 0, 0);

        private Share plus(Share more) {
            return new Share(
                    partitionsReceived + more.partitionsReceived,
                    partitionsReleased + more.partitionsReleased,
                    bytes + more.bytes);
        }
    }

    /** Returns the estimated bytes that the member receives. */
    public long bytesReceivedBy(String member) {
        return shares.getOrDefault(member, Share.ZERO).bytes();
    }

    /** The plan, or the reason why no placement exists. */
    public sealed interface Result {
        record Possible(MovePlan plan) implements Result {}

        record Impossible(String reason) implements Result {}
    }

    public static Result of(Ring ring, DesiredRingState wanted, MemberReports reports) {
        List<Candidate> candidates = new ArrayList<>();
        Map<Integer, String> names = new TreeMap<>();
        for (Candidate candidate : TargetPlacement.candidates(ring.members())) {
            Member member = ring.members().stream()
                    .filter(each -> each.getIndex() == candidate.index())
                    .findFirst()
                    .orElseThrow();
            if (!wanted.leave().contains(member.getStoreId())
                    && !wanted.replace().containsKey(member.getStoreId())) {
                candidates.add(candidate);
                names.put(candidate.index(), member.getName());
            }
        }
        Set<Integer> taken = new TreeSet<>();
        ring.members().forEach(member -> taken.add(member.getIndex()));
        int next = ring.nextMemberIndex();
        for (RingChange.NewMember joining : wanted.join()) {
            if (ring.member(joining.storeId()).isEmpty()) {
                int index = MemberIndexes.nextFree(next, taken);
                candidates.add(new Candidate(index, joining.zone(), 1));
                names.put(index, joining.name());
                taken.add(index);
                next = index + 1;
            }
        }
        List<List<Integer>> current = new ArrayList<>();
        for (int p = 0; p < ring.partitions(); p++) {
            current.add(ring.target(p).stream().map(Member::getIndex).toList());
        }
        return switch (Placement.place(candidates, current, wanted.replicationFactor(), ring.partitions())) {
            case Placement.Unplaceable(String why) -> new Result.Impossible(why);
            case Placement.Placed placed -> new Result.Possible(plan(ring, wanted, reports, placed, names));
        };
    }

    private static MovePlan plan(
            Ring ring,
            DesiredRingState wanted,
            MemberReports reports,
            Placement.Placed placed,
            Map<Integer, String> names) {
        Map<String, Share> shares = new TreeMap<>();
        ring.members().forEach(member -> shares.put(member.getName(), Share.ZERO));
        names.values().forEach(name -> shares.put(name, Share.ZERO));
        int partitions = 0;
        int lowest = Integer.MAX_VALUE;
        for (int p = 0; p < ring.partitions(); p++) {
            List<Member> held = ring.target(p);
            List<Integer> before = held.stream().map(Member::getIndex).toList();
            List<Integer> after = placed.target().get(p);
            for (int member : after) {
                if (!before.contains(member)) {
                    Share got = new Share(1, 0, estimateReplicaBytes(ring, reports, p));
                    shares.merge(names.getOrDefault(member, ""), got, Share::plus);
                }
            }
            held.stream()
                    .filter(member -> !after.contains(member.getIndex()))
                    .forEach(member -> shares.merge(member.getName(), new Share(0, 1, 0), Share::plus));
            partitions += before.size() == after.size() && before.containsAll(after) ? 0 : 1;
            lowest = Math.min(lowest, Math.min(after.size(), countIntactReplicas(ring, wanted, p)));
        }
        int copies =
                shares.values().stream().mapToInt(Share::partitionsReceived).sum();
        long bytes = shares.values().stream().mapToLong(Share::bytes).sum();
        return new MovePlan(partitions, copies, bytes, shares, lowest, placed.distinctReplicaSets());
    }

    /** Counts the replicas that still have their disk and are not to be replaced. */
    private static int countIntactReplicas(Ring ring, DesiredRingState wanted, int partition) {
        return (int) ring.replicas(partition).stream()
                .filter(member -> !member.getDiskGone() && !wanted.replace().containsKey(member.getStoreId()))
                .count();
    }

    /**
     * Estimates the size of one replica: the maximum, over the partition's replicas, of the log size divided by the
     * store's partition count.
     */
    public static long estimateReplicaBytes(Ring ring, MemberReports reports, int partition) {
        long most = 0;
        for (Member member : ring.replicas(partition)) {
            long log = reports.reportOf(member).map(StoreReport::logBytes).orElse(0L);
            most = Math.max(
                    most,
                    log / Math.max(1, ring.partitionsOf(member.getStoreId()).size()));
        }
        return most;
    }

    /** Returns the reason why the receiving members cannot hold the data, or empty if they can. */
    static Optional<String> checkFreeSpace(Ring ring, DesiredRingState wanted, MemberReports reports) {
        return switch (of(ring, wanted, reports)) {
            case Result.Impossible(String why) -> Optional.of(why);
            case Result.Possible(MovePlan plan) ->
                ring.members().stream()
                        .filter(member -> reports.reportOf(member)
                                .filter(report -> plan.bytesReceivedBy(member.getName()) > report.diskFreeBytes())
                                .isPresent())
                        .findFirst()
                        .map(member -> member.getName() + " would receive "
                                + plan.bytesReceivedBy(member.getName()) + " bytes but has only "
                                + reports.reportOf(member)
                                        .map(StoreReport::diskFreeBytes)
                                        .orElse(0L)
                                + " free");
        };
    }
}
