package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.proto.ring.Recovery;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.LogName;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The ring change with which an administrator accepts the loss of acknowledged writes (ADR 29). It marks the lost members' disks as gone
 * without the checks of {@link ReplacementChecks}; {@link RingMachine} then rebuilds their partitions from the surviving replicas.
 */
public final class ForcedRecovery {
    private ForcedRecovery() {}

    /**
     * The effect of a forced recovery. The two lists of partitions are sorted and disjoint.
     *
     * @param survivors the members that stay
     * @param excluded the members that this recovery excludes
     * @param mayLoseWrites partitions with a survivor in which a whole write quorum is lost or damaged
     * @param withoutSurvivor partitions that restart empty
     */
    public record Preview(
            List<Member> survivors, List<Member> excluded, List<Integer> mayLoseWrites, List<Integer> withoutSurvivor) {
        public Preview {
            survivors = List.copyOf(survivors);
            excluded = List.copyOf(excluded);
            mayLoseWrites = List.copyOf(mayLoseWrites);
            withoutSurvivor = List.copyOf(withoutSurvivor);
        }
    }

    /**
     * Returns whether the loss of these stores blocks their normal replacement indefinitely, even if every other member
     * is healthy.
     */
    public static boolean blocksReplacement(Ring ring, Set<String> lost) {
        Predicate<Member> survives = member -> !member.getDiskGone() && !lost.contains(member.getStoreId());
        return ring.members().stream()
                .filter(member -> !member.getDiskGone() && lost.contains(member.getStoreId()))
                .anyMatch(member -> ReplacementChecks.checkLiveMajority(ring.members(), survives, true)
                                .isPresent()
                        || ReplacementChecks.checkHealthyReplicas(ring, member, survives)
                                .isPresent()
                        || blocksOtherReplacement(ring, member));
    }

    /** The member waits for another replacement, which in turn waits for the member to receive its partitions. */
    private static boolean blocksOtherReplacement(Ring ring, Member member) {
        boolean receives = member.getState() == MemberState.JOINING
                || ring.moving().stream().anyMatch(p -> ring.joins(p, member.getStoreId()));
        return receives
                && ReplacementChecks.replacementInOtherDomain(ring.members(), member)
                        .isPresent();
    }

    /**
     * @param lost store IDs, as for {@link #apply}
     * @param damaged by store ID, the partitions in which a surviving store has lost records or Raft entries
     */
    public static Preview preview(Ring ring, Set<String> lost, Map<String, ? extends Collection<Integer>> damaged) {
        Set<String> excluded = excluded(ring, lost);
        List<Integer> mayLoseWrites = new ArrayList<>();
        List<Integer> withoutSurvivor = new ArrayList<>();
        for (int p = 0; p < ring.partitions(); p++) {
            if (allIn(ring.holders(p), excluded)) {
                withoutSurvivor.add(p);
            } else if (unreliableReplicas(ring, p, excluded, damaged) >= smallestWriteQuorum(ring, p)) {
                mayLoseWrites.add(p);
            }
        }
        return new Preview(
                ring.members().stream()
                        .filter(member -> !excluded.contains(member.getStoreId()))
                        .toList(),
                ring.members().stream()
                        .filter(member ->
                                excluded.contains(member.getStoreId()) && !ring.isExcluded(member.getStoreId()))
                        .toList(),
                mayLoseWrites,
                withoutSurvivor);
    }

    private static long unreliableReplicas(
            Ring ring, int partition, Set<String> excluded, Map<String, ? extends Collection<Integer>> damaged) {
        return ring.replicas(partition).stream()
                .map(Member::getStoreId)
                .filter(store -> excluded.contains(store)
                        || (damaged.containsKey(store) && damaged.get(store).contains(partition)))
                .count();
    }

    /** Ignores the levels one and local, which guarantee nothing after the loss of a disk. */
    private static int smallestWriteQuorum(Ring ring, int partition) {
        return ring.hasSingleLeader(partition)
                ? ring.write(partition)
                : Math.min(ring.write(partition), ring.majority(partition));
    }

    /**
     * @param lost store IDs of the members to exclude; empty if all members survive and only Raft groups lost data. Members whose disks are
     *     already marked as gone are excluded too.
     */
    public static RingCheck apply(Ring ring, Set<String> lost) {
        List<String> unknown = lost.stream()
                .filter(store -> ring.member(store).isEmpty())
                .sorted()
                .map(store -> "lost store is " + store + ", but must be a member of ring epoch " + ring.epoch())
                .toList();
        if (!unknown.isEmpty()) {
            return new RingCheck.Invalid(unknown);
        }
        Set<String> excluded = excluded(ring, lost);
        return RingChange.next(ring, table -> {
            table.setRecovery(Recovery.newBuilder().setEpoch(ring.epoch() + 1).addAllExcludedStores(excluded));
            markGone(table, excluded);
            if (ring.link().isBound()) {
                table.getLinkBuilder().setDataLost(true);
            }
            ring.moving().forEach(p -> table.setPartitions(p, afterRecovery(ring, p, excluded)));
            for (int p = 0; p < ring.partitions(); p++) {
                if (allIn(ring.holders(p), excluded) && table.getPartitions(p).hasLog()) {
                    // No replica is left to hand it over, and it restarts empty on its own.
                    table.getPartitionsBuilder(p)
                            .clearPreviousLog()
                            .setLog(new LogName(p, false, ring.log(p).epoch()).toProto());
                }
            }
        });
    }

    private static Set<String> excluded(Ring ring, Set<String> lost) {
        Set<String> excluded = new TreeSet<>(ring.table().getRecovery().getExcludedStoresList());
        excluded.addAll(lost);
        ring.members().stream().filter(Member::getDiskGone).forEach(member -> excluded.add(member.getStoreId()));
        return excluded;
    }

    private static void markGone(RingTable.Builder table, Set<String> excluded) {
        for (Member.Builder member : table.getMembersBuilderList()) {
            if (excluded.contains(member.getStoreId())) {
                member.setState(MemberState.REPLACED).setDiskGone(true);
            }
        }
    }

    /**
     * If only one side of a move has survivors, the partition settles there. Otherwise a copy in progress is cancelled, because its proof
     * belongs to the previous epoch, and a move in a later phase continues.
     */
    private static Partition afterRecovery(Ring ring, int partition, Set<String> excluded) {
        Partition moving = ring.table().getPartitions(partition);
        if (allIn(ring.target(partition), excluded)) {
            return MoveStep.settledOnSource(moving);
        }
        if (allIn(ring.replicas(partition), excluded)) {
            return MoveStep.settledOnTarget(moving);
        }
        return moving.getMove().getPhase() == MovePhase.COPY ? MoveStep.settledOnSource(moving) : moving;
    }

    private static boolean allIn(List<Member> members, Set<String> stores) {
        return members.stream().allMatch(member -> stores.contains(member.getStoreId()));
    }
}
