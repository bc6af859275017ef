package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.replica.ClientWrite;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.Context;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Leaderless replication for the levels from local to all (ADR 3). Any replica can coordinate; other nodes forward the
 * command to a replica.
 */
final class QuorumProtocol implements Protocol {
    private final ReplicaSet.NodeServices node;
    private final Supplier<ConflictPolicy> policies;
    private final List<PartitionReplica> replicas;

    /** @param replicas indexed by partition */
    QuorumProtocol(ReplicaSet.NodeServices node, Supplier<ConflictPolicy> policies, List<PartitionReplica> replicas) {
        this.node = node;
        this.policies = policies;
        this.replicas = replicas;
    }

    @Override
    public void serve(Execution execution, Ring ring) {
        int partition = execution.partition();
        if (!ring.coordinates(partition, node.storeId())) {
            serveElsewhere(execution, ring);
            return;
        }
        ReplicaSet replication =
                ReplicaSet.of(node, ring, partition, replicas.get(partition), execution.loop(), execution.trace());
        switch (execution.command()) {
            case Command.Get _ -> new QuorumRead(execution, replication, policies).start();
            case Command.Put put -> write(execution, replication, put.value(), put.contextToken(), put.expiry());
            case Command.Delete delete -> write(execution, replication, null, delete.contextToken(), Expiry.NEVER);
            case Command.Txn _ -> throw new IllegalStateException("a transaction must have level strong");
        }
    }

    private void serveElsewhere(Execution execution, Ring ring) {
        if (execution.level() == ConsistencyLevel.LOCAL) {
            execution.complete(new Outcome.NotApplied(
                    Reason.NOT_A_REPLICA,
                    false,
                    "level local requires a replica of the key, but node " + node.name()
                            + " is not one; GET /mapping lists the replicas"));
        } else if (execution.command().request().forwarded()) {
            execution.complete(new Outcome.NotApplied(
                    Reason.WRONG_EPOCH,
                    true,
                    "node " + node.name() + " is not a replica of the key in its current ring"));
        } else {
            new Forward(execution, ring, node).start();
        }
    }

    private void write(
            Execution execution, ReplicaSet replication, byte @Nullable [] value, byte[] contextToken, Expiry expiry) {
        switch (node.contexts().parse(execution.command().key(), contextToken)) {
            case Contexts.Parsed.Invalid invalid ->
                execution.complete(new Outcome.NotApplied(Reason.INVALID_CONTEXT, false, invalid.why()));
            case Contexts.Parsed.Valid valid ->
                node.resolution()
                        .write(
                                replication,
                                execution.command().key(),
                                new ClientWrite(value, valid.context(), expiry, Context.EMPTY, valid.nonMembers()),
                                write -> new QuorumWrite(execution, replication, write).start());
        }
    }
}
