package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.replica.StoredIndex;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The partitions of one core loop, as the rest of the node uses their Raft logs. Confined to that loop. */
final class LoopShares {
    private final RaftContext context;
    private final LoopRaftGroups logs;
    private final List<LogShare> shares = new ArrayList<>();

    /** By partition; null unless it belongs to this loop and its log is running. */
    private final @Nullable PartitionLog[] attached;

    private final Map<Integer, ReleaseScanner> releases = new TreeMap<>();
    private volatile long oldestLockMillis;

    LoopShares(RaftContext context, LoopRaftGroups logs, int partitions) {
        this.context = context;
        this.logs = logs;
        this.attached = new PartitionLog[partitions];
    }

    // --- the shares

    /** <b>Must</b>: a partition follows one log at a time, and never returns to an earlier one. */
    void attach(LogShare share) {
        for (PartitionLog partition : share.partitions()) {
            if (attached[partition.partition] instanceof PartitionLog other
                    && other.share.layout.name.epoch() > share.layout.name.epoch()) {
                share.close();
                return;
            }
        }
        for (PartitionLog partition : share.partitions()) {
            if (attached[partition.partition] instanceof PartitionLog earlier) {
                earlier.share.close();
            }
            attached[partition.partition] = partition;
            partition.stateMachine().attach(partition);
            releases.put(
                    partition.partition, new ReleaseScanner(partition.stateMachine(), partition.operations::release));
            context.events().joined(partition.partition);
        }
        shares.add(share);
    }

    void detach(LogShare share) {
        if (shares.remove(share)) {
            for (PartitionLog partition : share.partitions()) {
                partition.operations.changeTerm();
                partition.stateMachine().attach(RaftStateMachine.UnstoredEntries.NONE);
                attached[partition.partition] = null;
                releases.remove(partition.partition);
                context.events().left(partition.partition);
            }
        }
    }

    @Nullable PartitionLog attached(int partition) {
        return attached[partition];
    }

    // --- timers

    /** @param markerMillis see {@link KeyGate#tick} */
    void tick(long markerMillis) {
        for (LogShare share : shares) {
            share.admission.tick();
            if (share.isLeader()) {
                share.partitions().forEach(partition -> {
                    if (partition.operations.gate() instanceof KeyGate gate) {
                        gate.tick(markerMillis);
                    }
                });
            }
        }
    }

    /** Called about once a second. Keys are not released while the partition moves, because a joining replica may not have the deletion yet. */
    void maintain(Ring ring) {
        releases.forEach((partition, scanner) -> {
            if (Objects.requireNonNull(attached[partition]).isLeader() && !ring.moves(partition)) {
                scanner.scanNextPage();
            }
        });
        shares.forEach(LogShare::maintain);
    }

    void storeNow() {
        shares.forEach(LogShare::storeNow);
    }

    void measureLocks() {
        long oldest = 0;
        for (LogShare share : shares) {
            for (PartitionLog partition : share.isLeader() ? share.partitions() : List.<PartitionLog>of()) {
                if (partition.operations.gate() instanceof KeyGate gate
                        && gate.oldestLockTimestamp() != Long.MAX_VALUE) {
                    oldest = Math.max(
                            oldest,
                            Hlc.millis(partition.stateMachine().now()) - Hlc.millis(gate.oldestLockTimestamp()));
                }
            }
        }
        oldestLockMillis = oldest;
    }

    /** The age of the oldest lock in the partitions that this loop leads. A snapshot from the last few ticks. Thread-safe. */
    long oldestLockMillis() {
        return oldestLockMillis;
    }

    /** Whether shutdown should wait: a proposal is undecided, or this store leads although another could. */
    boolean isBusy() {
        Successors successors = new Successors(context);
        return shares.stream()
                .anyMatch(
                        share -> share.hasProposals() || (share.isLeader() && successors.hasAny(share.log.members())));
    }

    // --- questions about one partition

    /** Whether a transaction may be unfinished in the partition, or it cannot tell. */
    boolean mayBeUnfinished(int partition) {
        return attached[partition] instanceof PartitionLog log
                ? !log.share.log.hasCaughtUp() || log.stateMachine().hasUnfinishedWrites()
                : !logs.isDormant(partition);
    }

    /**
     * <b>Must</b>: during a handover, the previous log learns of it too. A replica that has lost data starts the new log at
     * once, but the others may need its acknowledgement to close the previous one.
     */
    void onRepairCompleted(int partition, String peer, StoredIndex copied) {
        if (attached[partition] instanceof PartitionLog attachedLog) {
            Ring ring = context.rings().get();
            Consumer<RaftReplica> report =
                    log -> log.tasks.submit(() -> log.onRepairCompleted(partition, peer, copied, ring.recoveryEpoch()));
            report.accept(attachedLog.share.log);
            if (ring.isHandedOver(partition) && ring.log(partition).equals(attachedLog.share.layout.name)) {
                logs.ifRunning(ring.previousLog(partition), report);
            }
        }
    }

    StoredIndex storedIndex(int partition) {
        return attached[partition] instanceof PartitionLog log
                ? new StoredIndex(
                        log.share.layout.name.epoch(),
                        log.isRestoring() ? 0 : log.share.storedUpTo(),
                        log.isRestoring())
                : logs.storedBetweenLogs(partition);
    }

    /** Whether the local replica has this version of the key or a later one. */
    boolean holds(int partition, Key key, long version) {
        RecordMeta meta = context.stateMachines().apply(partition).visibleMeta(key);
        return meta != null && meta.ownership() == KeyOwnership.OWNED && meta.greatestHlc() >= version;
    }

    Outcome.@Nullable Promotion recentPromotion(int partition, Key key) {
        return attached[partition] instanceof PartitionLog log
                ? context.recentPromotions().find(key, log.term())
                : null;
    }

    /** Reports false while the log is still being loaded, and if this replica lacks entries: an acknowledged write may be missing then. */
    void whenShown(int partition, Consumer<Boolean> then) {
        boolean whole = hasWholeLog(partition);
        if (whole && attached[partition] instanceof PartitionLog log) {
            log.share.whenStored(log.lastUnstoredIndex(), stored -> then.accept(stored && log.isWhole()));
        } else {
            then.accept(whole);
        }
    }

    /** False while the log is still being loaded, and if this replica lacks entries. */
    boolean hasWholeLog(int partition) {
        logs.applyNewRing();
        return attached[partition] instanceof PartitionLog log ? log.isWhole() : logs.isDormant(partition);
    }

    void confirmLeadership(int partition, Consumer<Boolean> then) {
        if (attached[partition] instanceof PartitionLog log && !logs.isStopped()) {
            log.operations.confirmLeadership(confirmed -> {
                if (confirmed) {
                    log.share.whenStored(Math.min(log.share.appliedIndex(), log.lastUnstoredIndex()), then);
                } else {
                    then.accept(false);
                }
            });
        } else {
            then.accept(false);
        }
    }

    @Nullable String leader(int partition) {
        return attached[partition] instanceof PartitionLog log ? log.share.leader() : null;
    }

    // --- operations

    /** Passes the partition's executor on if this store leads it, and otherwise refuses the requester. */
    void withLeader(int partition, Requester requester, Consumer<LeaderExecutor> then) {
        logs.requestArrived();
        if (attached[partition] == null) {
            logs.withOwnLog(partition, () -> serveIfLeader(partition, requester, then, true));
        } else {
            serveIfLeader(partition, requester, then, true);
        }
    }

    private void serveIfLeader(int partition, Requester requester, Consumer<LeaderExecutor> then, boolean mayWait) {
        PartitionLog log = attached[partition];
        if (log == null || !logs.takesRequests()) {
            requester.refused(LeaderRefusal.NOT_THE_LEADER);
        } else if (log.isLeader()) {
            then.accept(log.operations);
        } else if (!log.share.awaitElection(
                requester.deadlineNanos(), mayWait ? () -> serveIfLeader(partition, requester, then, false) : null)) {
            requester.refused(log.share.log.lacksVoters() ? LeaderRefusal.NO_QUORUM : LeaderRefusal.NOT_THE_LEADER);
        }
    }
}
