package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.consensus.GroupEvents;
import io.kvcluster.node.coordinator.OperationEvents;
import io.kvcluster.node.peer.PeerReport;
import io.kvcluster.node.repair.RepairEvents;
import io.kvcluster.node.replica.ReplicaEvents;
import io.kvcluster.node.storage.RecoveryProgress;
import io.kvcluster.node.storage.StoreListener;
import io.kvcluster.raft.Term;
import org.jspecify.annotations.Nullable;

/** Receives a node's telemetry events and turns them into trace lines, marks and violations. */
final class SimNodeListener implements StoreListener, OperationEvents, ReplicaEvents, RepairEvents, GroupEvents {
    private final SimCluster cluster;
    private final SimMachine machine;

    SimNodeListener(SimCluster cluster, SimMachine machine) {
        this.cluster = cluster;
        this.machine = machine;
    }

    // --- the store

    @Override
    public void progress(RecoveryProgress progress) {}

    @Override
    public void partitionAvailable(int partition) {}

    @Override
    public void onFsync(int records, long nanos) {
        cluster.trace.log(machine.name, () -> "has " + records + " record(s) durable");
    }

    // --- Raft groups

    @Override
    public void leaderChanged(int partition, @Nullable String leader, Term term) {
        cluster.trace.log(machine.name, () -> "partition " + partition + " is led by " + leader + " in term " + term);
        NodeCore core = machine.core();
        if (core != null && core.store().identity().storeIdText().equals(leader)) {
            cluster.possibleLeaders.elected(machine.name, partition);
            cluster.reachedIf(machine.isWarmingUp(), Mark.ELECTED_WHILE_WARMING_UP);
            cluster.reachedIf(
                    !machine.isWarmingUp() && core.peers().reports().stream().anyMatch(PeerReport::warmingUp),
                    Mark.ELECTED_WHILE_PEER_WARMS_UP);
        }
        cluster.reachedIf(leader != null && term.election() > 2, Mark.LEADER_CHANGED);
    }

    @Override
    public void keyPromoted(int partition) {
        cluster.reached(Mark.KEY_TAKEN_OVER);
    }

    @Override
    public void stateTransferStarted(int partition) {
        cluster.trace.log(machine.name, () -> "partition " + partition + " needs records instead of entries");
        cluster.reached(Mark.RECORDS_INSTEAD_OF_ENTRIES);
    }

    // --- operations

    @Override
    public void finished(ConsistencyLevel level, Kind kind, Outcome outcome, long nanos) {
        machine.countedRefusals += outcome instanceof Outcome.NotApplied ? 1 : 0;
    }

    @Override
    public void quorumFailed(Kind kind) {}

    @Override
    public void readRepaired(int replicas) {
        cluster.reached(Mark.READ_WROTE_BACK);
    }

    @Override
    public void overloaded() {}

    @Override
    public void resolved(int values) {
        cluster.reached(Mark.RESOLVER_MERGED);
    }

    @Override
    public void failed(Failure why) {
        cluster.trace.log(machine.name, () -> "has no result of the resolver: " + why);
        cluster.reached(Mark.RESOLVER_FAILED);
    }

    // --- replicas

    @Override
    public void writeBelowWatermark() {}

    @Override
    public void discarded(int siblings) {
        cluster.reachedIf(siblings > 0, Mark.CONFLICT_DISCARDED);
    }

    @Override
    public void discardedByOwner() {
        machine.discardedWrites++;
    }

    @Override
    public void manySiblings(int siblings) {
        cluster.reached(Mark.MANY_SIBLINGS);
    }

    @Override
    public void dotReused() {
        cluster.reportViolation(machine.name + " has seen one dot with two values");
    }

    @Override
    public void checksumFailed() {
        if (!machine.lostData) {
            cluster.reportViolation(machine.name + " has read a damaged record although nothing was damaged");
        }
    }

    // --- repair

    @Override
    public void hintStored() {
        cluster.trace.log(machine.name, () -> "keeps a hint");
        cluster.reached(Mark.HINT_KEPT);
    }

    @Override
    public void hintReplayed() {
        cluster.trace.log(machine.name, () -> "has given a hint to its target");
        cluster.reached(Mark.HINT_GIVEN);
    }

    @Override
    public void hintDropped() {
        cluster.trace.log(machine.name, () -> "gives a hint up");
        cluster.reached(Mark.HINT_GIVEN_UP);
    }

    @Override
    public void sessionEnded(SessionOutcome end) {
        cluster.trace.log(machine.name, () -> "ends an exchange: " + end);
        cluster.reached(
                switch (end) {
                    case EQUAL -> Mark.EXCHANGE_FOUND_EQUAL;
                    case REPAIRED -> Mark.EXCHANGE_REPAIRED;
                    case FAILED -> Mark.EXCHANGE_FAILED;
                });
    }

    @Override
    public void keyRepaired() {
        cluster.trace.log(machine.name, () -> "repairs a key");
    }

    @Override
    public void bytesTransferred(int bytes) {}

    @Override
    public void scrubbed(int records, long bytes, int damaged) {}

    @Override
    public void tombstonesCollected(int keys) {
        cluster.trace.log(machine.name, () -> "collects the tombstones of " + keys + " key(s)");
        cluster.reached(cluster.isUnderLoad() ? Mark.TOMBSTONE_COLLECTED_UNDER_LOAD : Mark.TOMBSTONE_COLLECTED);
    }

    @Override
    public void possibleLoss() {
        long lost = cluster.machines.stream()
                .filter(other -> other.lostData || other.failed)
                .count();
        // A joining store copies from a read quorum. That may be all replicas, in which case one lost disk justifies
        // the report.
        if (lost < (machine.receivesMoves ? 1 : 2)) {
            cluster.reportViolation(
                    machine.name + " reports possible loss although the disks of all others were sound");
        }
    }

    @Override
    public void damagedRecordLost() {
        cluster.trace.log(machine.name, () -> "gives up a damaged record that nobody else has");
        if (!machine.lostData) {
            cluster.reportViolation(machine.name + " gives up a record although its disk was sound");
        }
    }

    @Override
    public void corruptRecordRepaired() {
        cluster.trace.log(machine.name, () -> "has repaired a damaged record");
        cluster.reached(Mark.DAMAGED_RECORD_REPAIRED);
    }
}
