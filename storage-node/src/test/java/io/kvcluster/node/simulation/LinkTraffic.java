package io.kvcluster.node.simulation;

import io.kvcluster.history.Action;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ReplicationMode;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The part of the workload that concerns the link, for one of the two clusters. It makes some writes synchronous and reads them in the
 * other cluster, and checks that the cluster refuses what its role forbids.
 */
final class LinkTraffic implements Clients.Traffic {
    private final LinkPlan plan;
    private final boolean secondary;
    private final RandomGenerator random;
    private final Supplier<LinkedCluster> other;

    LinkTraffic(LinkPlan plan, boolean secondary, RandomGenerator random, Supplier<LinkedCluster> other) {
        this.plan = plan;
        this.secondary = secondary;
        this.random = random;
        this.other = other;
    }

    @Override
    public @Nullable ReplicationMode replication(SimOperation write) {
        if (write.level == ConsistencyLevel.LOCAL) {
            return ReplicationMode.ASYNC; // OneDiskCheck expects the write on the coordinator's disk
        }
        if (random.nextInt(100) < plan.synchronousPercent()) {
            return ReplicationMode.SYNC;
        }
        return random.nextBoolean() ? ReplicationMode.ASYNC : null;
    }

    @Override
    public void onCompleted(SimOperation operation) {
        SimCluster cluster = other.get().cluster;
        if (operation.outcome instanceof Outcome.NotApplied refused) {
            cluster.reachedIf(refused.reason() == Reason.LINK_DOWN, Mark.LINK_REFUSED_DOWN);
            cluster.reachedIf(refused.reason() == Reason.READ_ONLY, Mark.LINK_REFUSED_READ_ONLY);
            cluster.reachedIf(refused.reason() == Reason.MULTI_WRITER_KEY, Mark.LINK_REFUSED_MULTI_WRITER_KEY);
            return;
        }
        boolean multiWriter = plan.isMultiWriter(operation.key);
        boolean needsRaft = operation.level == ConsistencyLevel.STRONG || operation.ifVersion != null;
        boolean forbidden = needsRaft ? secondary || multiWriter : secondary && !multiWriter && operation.isWrite();
        if (forbidden && (operation.acknowledged() || operation.isSuccessfulRead())) {
            cluster.reportViolation(operation.servedBy() + " did not refuse " + operation.describe());
        }
        cluster.reachedIf(secondary && operation.acknowledged(), Mark.LINK_WRITTEN_ON_SECONDARY);
        if (operation.acknowledged() && operation.isSynchronous()) {
            cluster.reached(Mark.LINK_SYNCHRONOUS_WRITE);
            cluster.world.at(
                    1,
                    () -> other.get()
                            .clients
                            .once(
                                    operation.key,
                                    Action.get(),
                                    new byte[0],
                                    read -> cluster.reachedIf(
                                            read.isSuccessfulRead(), Mark.LINK_READ_AFTER_SYNCHRONOUS_WRITE)));
        }
    }
}
