package io.kvcluster.node.consensus;

import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.storage.log.LogSpace;
import org.jspecify.annotations.Nullable;

/** Decides from the state of the peers, the disk and the memory whether a leader can take a write or a read now. Confined to a share's loop. */
final class WriteAdmission {
    private final RaftContext context;
    private final RaftReplica log;

    /** Caches, for one tick, that enough replicas have space for values. */
    private boolean acceptsValues;

    WriteAdmission(RaftContext context, RaftReplica log) {
        this.context = context;
        this.log = log;
    }

    void tick() {
        acceptsValues = false;
    }

    /** Why this leader cannot commit values of this total size, or deletes, now; null if it can. */
    @Nullable LeaderRefusal writeObstacle(boolean storesValues, long bytes) {
        acceptsValues = mayFindSpace();
        if (!acceptsValues && !canCommit()) {
            return commitRefusal();
        }
        if (!storesValues) {
            return context.memory().isExhausted() ? LeaderRefusal.OVERLOADED : null;
        }
        if (!acceptsValues || context.space().get() != LogSpace.AVAILABLE) {
            return LeaderRefusal.DISK_FULL;
        }
        return context.memory().admitsValue(bytes) ? null : LeaderRefusal.OVERLOADED;
    }

    /** Whether enough replicas have space to commit values, even if this one is not among them. */
    boolean mayFindSpace() {
        return acceptsValues || log.members().canCommit(context::hasSpace);
    }

    /** Why this leader cannot serve a read now; null if it can. Reads need one committed entry of its term. */
    @Nullable LeaderRefusal readObstacle() {
        return log.servesReads() || (canCommit() && !log.isStalled()) ? null : commitRefusal();
    }

    /** A leader that reaches too few replicas to stay in office may be replaced in a moment. */
    private LeaderRefusal commitRefusal() {
        return log.members().canConfirm(context.peers()::isUp)
                ? LeaderRefusal.TOO_FEW_REPLICAS
                : LeaderRefusal.NOT_THE_LEADER;
    }

    private boolean canCommit() {
        return log.members().canCommit(context.peers()::isUp);
    }
}
