package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.proto.admin.PartitionHealth;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.ForcedRecovery;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Simulates the administrator who confirms a forced recovery when the nodes' reports call for one. A request that
 * {@link Losses} does not justify is a violation, because it would ask a user to accept a loss that did not happen.
 */
final class Administrator {
    private static final long MILLIS = 1_000_000;
    private static final long POLL_MILLIS = 250;

    /** How long a request must persist under one ring before it is confirmed. */
    private static final long CONFIRM_AFTER_MILLIS = 3_000;

    private final SimCluster cluster;
    private final MovingOperator operator;
    private final Losses losses;
    private final Set<Integer> accepted = new TreeSet<>();
    private long epoch;
    private long quietAtNanos;

    Administrator(SimCluster cluster, MovingOperator operator, Losses losses) {
        this.cluster = cluster;
        this.operator = operator;
        this.losses = losses;
    }

    /** Watches until the end of the run: a node may find damage only when it reads the record. */
    void watch() {
        cluster.world.at(POLL_MILLIS * MILLIS, this::watch);
        Ring ring = ring();
        List<Integer> stuck = IntStream.range(0, ring.partitions())
                .filter(partition -> lacksCompleteReplicas(ring, partition))
                .boxed()
                .toList();
        if (ring.epoch() != epoch || (stuck.isEmpty() && !operator.isReplacementBlocked())) {
            epoch = ring.epoch();
            quietAtNanos = cluster.world.nanos();
        } else if (cluster.world.nanos() - quietAtNanos >= CONFIRM_AFTER_MILLIS * MILLIS) {
            confirm(stuck);
        }
    }

    /** Whether a forced recovery accepted the loss of writes of this partition. */
    boolean acceptedLossOf(int partition) {
        return accepted.contains(partition);
    }

    private void confirm(List<Integer> stuck) {
        for (int partition : stuck) {
            if (!losses.mayLoseCommittedWrites(partition)) {
                cluster.reportViolation("partition " + partition
                        + " asks for a forced recovery, but no committed write can be lost: " + losses);
            }
        }
        if (operator.isReplacementBlocked() && !losses.lostTooManyStores()) {
            cluster.reportViolation(
                    "the replacement of lost volumes needs a forced recovery, but enough replicas survive: " + losses);
        }
        cluster.reachedIf(!stuck.isEmpty(), Mark.RECOVERY_ASKED_BY_GROUP);
        cluster.reachedIf(operator.isReplacementBlocked(), Mark.RECOVERY_ASKED_FOR_VOLUMES);
        accepted.addAll(stuck);
        force();
    }

    /** Forces a recovery without the members whose stores are gone or excluded. */
    void force() {
        Ring ring = ring();
        Set<String> lost = new TreeSet<>();
        for (Member member : ring.members()) {
            SimMachine machine = cluster.machine(member.getName());
            if (machine.excluded || (machine.core() != null && !runs(member))) {
                lost.add(member.getStoreId());
            }
        }
        IntStream.range(0, ring.partitions()).filter(losses::lostStoreOf).forEach(accepted::add);
        accepted.addAll(
                ForcedRecovery.preview(ring, lost, incompleteReplicas(ring)).mayLoseWrites());
        operator.forceRecoveryWithout(lost);
    }

    /** By store ID. The preview that an administrator confirms is computed from these reports, whether or not a group is leaderless yet. */
    private Map<String, List<Integer>> incompleteReplicas(Ring ring) {
        return ring.members().stream()
                .filter(this::runs)
                .collect(Collectors.toMap(
                        Member::getStoreId,
                        member -> cluster.machine(member.getName()).health().getIncompleteList()));
    }

    /** All voters are up and report no leader, and too few of them are complete to prove that a candidate has every committed entry. */
    private boolean lacksCompleteReplicas(Ring ring, int partition) {
        List<Member> voters = ring.replicas(partition).stream()
                .filter(member -> !member.getDiskGone())
                .toList();
        int complete = 0;
        for (Member voter : voters) {
            SimMachine machine = cluster.machine(voter.getName());
            if (!runs(voter) || !ring.equals(machine.ring())) {
                return false;
            }
            PartitionHealth health = machine.health();
            if (!health.getLeaderlessList().contains(partition)) {
                return false;
            }
            complete += health.getIncompleteList().contains(partition) ? 0 : 1;
        }
        int quorum = ring.hasSingleLeader(partition) ? ring.write(partition) : ring.majority(partition);
        return complete < Math.min(voters.size(), ring.replicas(partition).size() - quorum + 1);
    }

    private boolean runs(Member member) {
        NodeCore core = cluster.machine(member.getName()).core();
        return core != null && core.store().identity().storeIdText().equals(member.getStoreId());
    }

    private Ring ring() {
        return Objects.requireNonNull(operator.ring());
    }
}
