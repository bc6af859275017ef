package io.kvcluster.node.simulation;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The ground truth of a run: which machines lost data, and which acknowledged writes may therefore be gone. It does not
 * rely on the nodes' reports.
 */
final class Losses {
    private final SimCluster cluster;
    private final RecoveryPlan plan;

    /** The placement when the data was lost. */
    private final Ring ring;

    /** Machines that lost fsynced data. Includes {@link #gone}. */
    private final Set<String> destroyed = new TreeSet<>();

    /** Machines whose whole store is lost or out of reach. */
    private final Set<String> gone = new TreeSet<>();

    /** Machines that lost power, and with it only writes that were not fsynced. Raft entries are always fsynced. */
    private final Set<String> unpowered = new TreeSet<>();

    private long firstNanos = Long.MAX_VALUE;

    Losses(SimCluster cluster, RecoveryPlan plan, Ring ring) {
        this.cluster = cluster;
        this.plan = plan;
        this.ring = ring;
    }

    void lostPower(SimMachine machine) {
        add(unpowered, machine);
    }

    void damaged(SimMachine machine) {
        add(destroyed, machine);
    }

    void lostStore(SimMachine machine) {
        add(destroyed, machine);
        add(gone, machine);
    }

    private void add(Set<String> set, SimMachine machine) {
        firstNanos = Math.min(firstNanos, cluster.world.nanos());
        cluster.possibleLeaders.stopForgetting();
        machine.lostData = true;
        set.add(machine.name);
    }

    /** The time of the first loss. */
    long firstNanos() {
        return firstNanos;
    }

    /** A commit quorum was destroyed. With a quorum of one out of several replicas, it must be one that may have been the leader. */
    boolean mayLoseCommittedWrites(int partition) {
        List<String> lost = among(destroyed, partition);
        return plan.commitQuorum() == 1 && plan.factor() > 1
                ? lost.stream().anyMatch(name -> cluster.possibleLeaders.includes(name, partition))
                : lost.size() >= plan.commitQuorum();
    }

    /** Whether leaderless writes at level quorum may be lost. */
    boolean mayLoseQuorumWrites(int partition) {
        return among(destroyed, partition).size() + among(unpowered, partition).size() >= ring.majority(partition);
    }

    /**
     * Whether lost stores need a person's decision: no majority of the members is left, or the survivors of some partition need not hold
     * every write that was acknowledged or read.
     */
    boolean lostTooManyStores() {
        boolean tooMany = 2 * gone.size() >= ring.members().size();
        for (int p = 0; p < ring.partitions(); p++) {
            int lost = among(gone, p).size();
            tooMany |= lost > 0 && plan.factor() - lost < ring.needs(p).copy();
        }
        return tooMany;
    }

    boolean lostStoreOf(int partition) {
        return !among(gone, partition).isEmpty();
    }

    private List<String> among(Set<String> machines, int partition) {
        return ring.replicas(partition).stream()
                .map(Member::getName)
                .filter(machines::contains)
                .toList();
    }

    @Override
    public String toString() {
        return "destroyed data on " + destroyed + ", lost stores of " + gone + ", power loss on " + unpowered;
    }
}
