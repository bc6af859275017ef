package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Selects the members that the simulated operator replaces: stores whose machine has a new disk and, if healing is
 * enabled, stores that have been unreachable for too long. The limit per window is a tenth of the members, and at least
 * one. The real operator keeps this state in the status.
 */
final class ReplacementPolicy {
    /** Stands in for the real operator's one-hour window. */
    private static final long WINDOW_NANOS = 4_000_000_000L;

    private static final long MILLIS = 1_000_000;

    private final SimCluster cluster;
    private final long replaceAfterNanos;
    private final Map<String, Long> unreachableSince = new TreeMap<>();
    private final List<Long> replacementTimes = new ArrayList<>();
    private boolean holdsOnlyCopy;

    ReplacementPolicy(SimCluster cluster) {
        this.cluster = cluster;
        this.replaceAfterNanos = (900 + 300 * (cluster.plan.seed() % 7)) * MILLIS;
    }

    /** @param heard IDs of the stores that responded in this reconciliation */
    void recordReachability(Ring ring, Set<String> heard) {
        unreachableSince
                .keySet()
                .removeIf(storeId ->
                        heard.contains(storeId) || ring.member(storeId).isEmpty());
        for (Member member : ring.members()) {
            if (!heard.contains(member.getStoreId())) {
                unreachableSince.putIfAbsent(member.getStoreId(), cluster.world.nanos());
            }
        }
    }

    /** Returns the IDs of the stores to replace, each mapped to whether its disk is known to be lost. */
    Map<String, Boolean> storesToReplace(Ring ring, Set<String> heard) {
        Map<String, Boolean> replace = new TreeMap<>();
        long budget = budget(ring);
        holdsOnlyCopy = false;
        for (boolean gone : new boolean[] {true, false}) {
            for (Member member : ring.members()) {
                boolean wanted = gone ? diskIsGone(member, heard) : isUnreachableTooLong(member);
                if (!wanted || replace.containsKey(member.getStoreId())) {
                    continue;
                }
                if (gone && !member.getDiskGone() && mayHoldOnlyCopy(ring, member)) {
                    holdsOnlyCopy = true;
                    continue;
                }
                if (member.getState() == MemberState.REPLACED || budget > 0) {
                    budget -= member.getState() == MemberState.REPLACED ? 0 : 1;
                    replace.put(member.getStoreId(), gone);
                } else {
                    cluster.reached(Mark.BRAKE_SO_MANY_AN_HOUR);
                }
            }
        }
        return replace;
    }

    /** Whether {@link #storesToReplace} last left out a lost store because it may have held the only copy of acknowledged writes. */
    boolean holdsOnlyCopy() {
        return holdsOnlyCopy;
    }

    /** The operator's rule: a single leader with write quorum 1 acknowledges alone. If another member leads, that one has every write. */
    private boolean mayHoldOnlyCopy(Ring ring, Member member) {
        return IntStream.range(0, ring.partitions())
                .filter(p -> ring.hasSingleLeader(p) && ring.write(p) == 1 && ring.isReplica(p, member.getStoreId()))
                .anyMatch(p -> cluster.members().stream().noneMatch(machine -> machine.leads(p)));
    }

    private long budget(Ring ring) {
        if (!cluster.replacesMembers) {
            return Long.MAX_VALUE;
        }
        replacementTimes.removeIf(time -> cluster.world.nanos() - time >= WINDOW_NANOS);
        return Math.max(1, ring.members().size() / 10) - replacementTimes.size();
    }

    /** Whether the member's disk is marked as lost, or its machine reports a different store ID. */
    private boolean diskIsGone(Member member, Set<String> heard) {
        NodeCore core = cluster.machine(member.getName()).core();
        if (member.getDiskGone() || core == null) {
            return member.getDiskGone();
        }
        String storeId = core.store().identity().storeIdText();
        return heard.contains(storeId) && !storeId.equals(member.getStoreId());
    }

    private boolean isUnreachableTooLong(Member member) {
        Long since = unreachableSince.get(member.getStoreId());
        return cluster.replacesMembers && since != null && cluster.world.nanos() - since >= replaceAfterNanos;
    }

    /** Records the replacements that the new ring starts. */
    void recordReplacements(Ring before, Ring after) {
        for (Member member : after.members()) {
            MemberState was =
                    before.member(member.getStoreId()).map(Member::getState).orElse(member.getState());
            if (member.getState() != MemberState.REPLACED || was == MemberState.REPLACED) {
                continue;
            }
            replacementTimes.add(cluster.world.nanos());
            SimMachine machine = cluster.machine(member.getName());
            if (member.getDiskGone()) {
                cluster.reachedIf(
                        IntStream.range(0, before.partitions()).anyMatch(before::moves), Mark.DISK_LOST_WHILE_MOVING);
            } else {
                machine.replacedWhileUnreachable = true;
                cluster.reached(Mark.SILENT_GIVEN_UP);
                cluster.reachedIf(machine.isUp(), Mark.SILENT_ALIVE_GIVEN_UP);
            }
        }
    }

    /** Marks lost disks whose replicas have been fully restored, which allows another disk to be lost. */
    void markRestoredDisks(Ring ring, Set<String> heard, Set<String> doubting) {
        boolean allSound = ring.members().stream()
                .allMatch(member -> heard.contains(member.getStoreId()) && !doubting.contains(member.getStoreId()));
        for (SimMachine machine : cluster.machines) {
            if (allSound && machine.awaitsRestore && !machine.damaged && !machine.failed && isReplaced(ring, machine)) {
                machine.awaitsRestore = false;
                machine.diskLost = false;
                machine.restoredDisks++;
                cluster.reached(Mark.LOST_DISK_HEALED);
                cluster.trace.log("operator", () -> "the lost disk of " + machine.name + " is made up for");
            }
        }
    }

    private static boolean isReplaced(Ring ring, SimMachine machine) {
        NodeCore core = machine.core();
        if (core == null && !machine.removed) {
            return false;
        }
        String storeId = core == null ? "" : core.store().identity().storeIdText();
        return ring.members().stream()
                .noneMatch(member -> member.getName().equals(machine.name)
                        && !member.getStoreId().equals(storeId));
    }
}
