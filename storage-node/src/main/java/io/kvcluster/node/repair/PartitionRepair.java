package io.kvcluster.node.repair;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.repair.LocalReplicaState.Absent;
import io.kvcluster.node.repair.LocalReplicaState.Assigned;
import io.kvcluster.node.repair.LocalReplicaState.Draining;
import io.kvcluster.node.repair.LocalReplicaState.Repaired;
import io.kvcluster.node.repair.LocalReplicaState.Suspect;
import io.kvcluster.node.repair.LocalReplicaState.Trusted;
import io.kvcluster.node.replica.RepairableReplica;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.peer.ExchangeDone;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The repair state of one local replica: its lifecycle ({@link LocalReplicaState}), its session schedule ({@link
 * SessionSchedule}) and its watermark ({@link WatermarkProgress}). Runs on the partition's loop.
 */
final class PartitionRepair {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionRepair.class);
    private static final int MIN_DELETIONS_FOR_EARLY_SESSIONS = 256;
    /** Bounds the cost of early sessions, because a collection scans all keys. */
    private static final int MAX_KEYS_PER_DELETION = 4;

    // Multiples of RepairConfig.coverLag.
    private static final int LAGS_UNTIL_REPEAT = 2;
    private static final int LAGS_UNTIL_EMPTYING = 4;

    private final RepairContext setup;
    private final RepairEvents events;
    private final RepairableReplica replica;
    private final SessionSchedule schedule;
    private final WatermarkProgress watermark;
    private LocalReplicaState state = new Absent(0);
    private long collectedUpTo;
    private long deletionsAtEarlySessions;
    private long earlySessionsHlc;
    private boolean mustRepeatEarlySessions;

    /** @param firstDueNanos due time of the first sessions after startup */
    PartitionRepair(RepairContext setup, RepairEvents events, RepairableReplica replica, long firstDueNanos) {
        this.setup = setup;
        this.events = events;
        this.replica = replica;
        this.schedule = new SessionSchedule(setup, firstDueNanos);
        this.watermark = new WatermarkProgress(replica, schedule, this::suspect, setup.linkFloors());
    }

    RepairableReplica replica() {
        return replica;
    }

    SessionSchedule schedule() {
        return schedule;
    }

    WatermarkProgress watermark() {
        return watermark;
    }

    int partition() {
        return replica.partition();
    }

    // --- replica state

    /**
     * Updates the state from the ring and the store. Returns false if this store has no replica, or has one that must
     * be drained first.
     */
    boolean applyRing(Ring ring) {
        boolean holder = ring.isHolder(partition(), setup.node().storeId());
        boolean mustStartCopy =
                ring.joins(partition(), setup.node().storeId()) && replica.copyEpoch() != ring.copyEpoch(partition());
        if (!holder || mustStartCopy) {
            schedule.clear();
            watermark.clear();
            boolean outdated = mustStartCopy || replica.keys() > 0 || replica.suspect();
            state = outdated ? new Draining() : state instanceof Absent ? state : new Absent(0);
            return false;
        }
        long changedEpoch = ring.changedEpoch(partition());
        boolean changed = !isAtEpoch(changedEpoch);
        if (changed) {
            state = state.atEpoch(changedEpoch);
            schedule.releaseReservation();
            watermark.resetSessions();
            if (suspect()) {
                // The session results were reset, and the replica serves no reads until it has new ones.
                schedule.markAllDirty();
            }
        }
        schedule.updatePairs(ring.holders(partition()));
        updateSuspectState();
        if (changed && (isCopyTarget(ring) || changedEpoch == ring.recoveryEpoch())) {
            schedule.markAllDueNow();
        }
        if (watermark.pollUncountedRetry(this::othersDrained)) {
            schedule.markAllDirty();
        }
        return true;
    }

    private boolean isAtEpoch(long changedEpoch) {
        return state instanceof Assigned held && held.changedEpoch() == changedEpoch;
    }

    /**
     * Returns true if this store is a target replica in the copy phase of a move. Reads may use the target replicas
     * only after it has completed sessions with the source replicas.
     */
    private boolean isCopyTarget(Ring ring) {
        return ring.moves(partition())
                && ring.move(partition()).getPhase() == MovePhase.COPY
                && ring.isTarget(partition(), setup.node().storeId());
    }

    private void updateSuspectState() {
        if (state instanceof Trusted(long changedEpoch) && replica.suspect()) {
            state = new Suspect(changedEpoch);
            replica.nextGeneration();
            replica.resetTree();
            schedule.pairs().forEach(ReplicaPair::resetResults);
            schedule.markAllDirty();
        }
    }

    boolean isAssigned() {
        return state instanceof Assigned;
    }

    boolean suspect() {
        return state instanceof Suspect;
    }

    /**
     * Returns true if the local data must be drained and deleted, because this store left the partition or is joining
     * it with old data.
     */
    boolean isDraining() {
        return state instanceof Draining;
    }

    /**
     * Returns true if the ring does not assign the partition to this store, and the store has neither data nor pending
     * writes for it.
     */
    boolean isDrained(Ring ring) {
        long changed = ring.changedEpoch(partition());
        if (state instanceof Absent(long emptyUnder) && emptyUnder != changed && replica.isEmpty()) {
            state = new Absent(changed);
        }
        return state instanceof Absent(long emptyUnder) && emptyUnder == changed;
    }

    /**
     * Returns true if all other members have drained, so that a session starting now counts towards the watermark.
     * Otherwise a member might later deliver unique data to some replicas, below a watermark that others have reached.
     * Members whose disk is gone, and stores that are no longer in the ring, are not waited for (ADR 17).
     *
     * <p><b>Must</b>: false while the ring is loading, because a restore delivers old records.
     */
    boolean othersDrained() {
        Ring ring = setup.node().rings().get();
        return ring != null
                && !ring.isLoading()
                && ring.members().stream()
                        .filter(member ->
                                !member.getStoreId().equals(setup.node().storeId()))
                        .filter(member -> !member.getDiskGone())
                        .allMatch(member -> setup.node().peers().drainedEpoch(member.getStoreId())
                                >= ring.changedEpoch(partition()));
    }

    /**
     * A session that starts now covers imported records only up to this timestamp.
     *
     * <p><b>Must</b>: read before the session. A later import may miss both the session and a replica.
     */
    long importFloor() {
        return setup.linkFloors().received(partition());
    }

    /** Returns the partition's change epoch in the current ring, which may be newer than the last applied ring. */
    long currentChangedEpoch() {
        Ring ring = setup.node().rings().get();
        return ring == null ? 0 : ring.changedEpoch(partition());
    }

    Collection<ReplicaPair> pairs() {
        return schedule.pairs();
    }

    /**
     * Returns the stores from which a corrupt record can be restored. For a draining replica these are all replicas in
     * the ring that still have a disk.
     */
    List<String> restoreSources() {
        Ring ring = setup.node().rings().get();
        if (isAssigned() || ring == null) {
            return pairs().stream().map(pair -> pair.storeId).toList();
        }
        return ring.holders(partition()).stream()
                .filter(member -> !member.getDiskGone())
                .map(Member::getStoreId)
                .filter(store -> !store.equals(setup.node().storeId()))
                .toList();
    }

    void markDirty(String storeId) {
        ReplicaPair pair = schedule.pair(storeId);
        if (pair != null) {
            schedule.markDirty(pair);
        }
    }

    /** See {@link NodeRepair#requestStateTransfer}. */
    void requestStateTransfer(String storeId) {
        ReplicaPair pair = schedule.pair(storeId);
        if (pair != null) {
            schedule.markPriority(pair);
        }
    }

    /** Reports that versions of a corrupt record are lost, because no replica has them. */
    void reportLostRecord(Key key) {
        events.damagedRecordLost();
        LOG.error(
                "Partition {}: discarding corrupt versions of {}, because no other replica has them; their data is lost",
                partition(),
                key);
    }

    // --- reports

    /** Returns the copy progress of this target replica, or empty if it is not in the copy phase of a move. */
    Optional<RepairReport.CopyProgress> copyProgress(Ring ring) {
        if (!isAssigned() || !isCopyTarget(ring)) {
            return Optional.empty();
        }
        List<String> synced = new ArrayList<>();
        List<String> trustedPeers = new ArrayList<>();
        if (isAtEpoch(ring.changedEpoch(partition()))) {
            for (ReplicaPair pair : pairs()) {
                if (pair.synced) {
                    synced.add(pair.storeId);
                }
                if (pair.syncedWithRaftEntries) {
                    trustedPeers.add(pair.storeId);
                }
            }
        }
        return Optional.of(new RepairReport.CopyProgress(
                partition(),
                ring.copyEpoch(partition()),
                !suspect() && !replica.suspect(),
                trustedPeers,
                synced,
                replica.keys()));
    }

    PartitionReport report(boolean scrubbing) {
        String sessionPeer = schedule.localSessionPeer();
        return new PartitionReport(
                partition(),
                replica.keys(),
                replica.deletedKeys(),
                replica.isTreeReady(),
                replica.isTreeReady() ? replica.tree().root() : 0,
                Hlc.millis(replica.repairedUpTo()),
                suspect() || replica.suspect(),
                scrubbing,
                replica.corrupt().size(),
                pairs().stream()
                        .map(pair -> new PartitionReport.PairReport(
                                pair.storeId, pair.dirty, pair.storeId.equals(sessionPeer), pair.lastCompletedMillis))
                        .toList());
    }

    // --- repair sessions

    /** Returns whether reads, a Raft group, a move or a user wait for the next session of this pair. */
    boolean isUrgent(ReplicaPair pair) {
        return suspect() || pair.priority || pair.requested || isMoving();
    }

    /** See {@link NodeRepair#hasCaughtUp}. */
    boolean hasCaughtUp(Predicate<String> reachable) {
        boolean any = pairs().isEmpty();
        for (ReplicaPair pair : pairs()) {
            if (pair.lastCompletedMillis != 0) {
                any = true;
            } else if (reachable.test(pair.storeId)) {
                return false;
            }
        }
        return any && !suspect();
    }

    /** Reserves the replica for a session initiated by a peer. Returns false if the peer must retry later. */
    boolean tryReserve(String storeId) {
        if (!schedule.tryReserve(storeId)) {
            return false;
        }
        ReplicaPair pair = schedule.pair(storeId);
        if (pair != null) {
            pair.peerSessionCounts = othersDrained();
            pair.peerSessionImportFloor = importFloor();
        }
        return true;
    }

    /** Records a completed session that this replica initiated. */
    void onSessionCompleted(ReplicaPair pair, RepairSession.Result.Complete result) {
        Ring ring = setup.node().rings().get();
        if (ring == null || schedule.pair(pair.storeId) != pair || !isAtEpoch(ring.changedEpoch(partition()))) {
            return; // Ignore the result; the next tick starts over with the newer ring.
        }
        watermark.recordCovered(pair, result.covered(), result.countsForWatermark(), result.importFloor());
        pair.lastCompletedMillis = setup.node().clock().wallMillis();
        pair.synced = true;
        pair.syncedWithTrusted |= !result.peerSuspect();
        pair.syncedWithRaftEntries |= !result.peerSuspect() && !result.peerLacksEntries();
        if ((suspect() && !pair.syncedWithTrusted) || (isCopyTarget(ring) && !pair.syncedWithRaftEntries)) {
            // No message reports when the other replica becomes complete, so the session is retried.
            schedule.onFailed(pair);
        } else {
            schedule.onCompleted(pair);
        }
        if (!result.peerSuspect()) {
            setup.raftProgress().onStateTransferred(partition(), pair.storeId, result.peerStored());
        }
        tryClearSuspect();
        watermark.inherit(result.peerSuspect() ? 0 : result.repairedUpTo());
        watermark.tryAdvance();
    }

    /** Records a completed session that the peer initiated. */
    void onPeerSessionCompleted(String storeId, ExchangeDone result) {
        ReplicaPair pair = schedule.pair(storeId);
        if (pair == null) {
            return;
        }
        watermark.recordMaxCovered(result.getCovered());
        watermark.recordCovered(pair, result.getCovered(), pair.peerSessionCounts, pair.peerSessionImportFloor);
        watermark.inherit(result.getRepairedUpTo());
        pair.lastCompletedMillis = setup.node().clock().wallMillis();
        schedule.onCompletedByPeer(pair);
        watermark.recordPeerCoverage(storeId, result.getCoveredWithAll());
    }

    // --- suspect replicas

    /**
     * Clears the suspect state if enough sessions have completed. Also called on every tick, because the condition can
     * become true when a peer's liveness or the set of replicas changes.
     */
    void tryClearSuspect() {
        Ring ring = setup.node().rings().get();
        if (!(state instanceof Suspect(long changedEpoch)) || ring == null) {
            return;
        }
        RepairQuorum quorum = RepairQuorum.of(ring, partition(), setup.node().storeId());
        List<String> trustedPeers = quorum.trustedPeers(pairs());
        if (!quorum.isSatisfied(pairs(), setup.node().peers()::isUp)
                || !setup.raftProgress().hasRecordedDamage(partition())) {
            return;
        }
        if (quorum.mayHaveLostData(trustedPeers.size())) {
            events.possibleLoss();
            LOG.error(
                    "Partition {}: possible data loss: only {} of {} other replicas were not suspect during repair; writes that no remaining replica has are lost",
                    partition(),
                    trustedPeers.size(),
                    pairs().size());
        }
        state = new Repaired(changedEpoch);
        replica.clearSuspicion(() -> onSuspectCleared(quorum.joining(), trustedPeers));
    }

    private void onSuspectCleared(boolean joining, List<String> trustedPeers) {
        if (state instanceof Repaired(long changedEpoch)) {
            state = new Trusted(changedEpoch);
        }
        if (joining) {
            LOG.info(
                    "Partition {}: the copy of epoch {} is complete and durable, exchanged with {}",
                    partition(),
                    replica.copyEpoch(),
                    trustedPeers);
        } else {
            LOG.info("Partition {}: the replica is repaired and serves reads again", partition());
        }
    }

    /**
     * Handles a peer's watermark that has overtaken this replica. The replica is durably marked suspect, then emptied
     * and copied again.
     */
    void onOvertakenByWatermark(long repairedUpTo, String storeId) {
        if (replica.empty(() -> {})) {
            LOG.warn(
                    "Partition {}: watermark {} of store {} advanced while this replica was absent; deleting the local data and copying the partition again",
                    partition(),
                    Hlc.text(repairedUpTo),
                    storeId);
        }
    }

    // --- promises, the watermark and tombstones

    /** Records that the store rejects client writes at or below the given timestamp. */
    void recordPromise(String storeId, long upTo) {
        ReplicaPair pair = schedule.pair(storeId);
        if (pair != null) {
            pair.promised = Math.max(pair.promised, upTo);
        }
    }

    /** Returns the lowest promise of all other replicas, or 0 if there are none or a promise is unknown. */
    long promisedByAll() {
        return pairs().stream().mapToLong(pair -> pair.promised).min().orElse(0);
    }

    /** Advances the watermark of a partition with a single replica, where it equals the replica's own promise. */
    void advanceSingleReplicaWatermark() {
        if (state instanceof Assigned held && pairs().isEmpty() && replica.isTreeReady() && othersDrained()) {
            long lag = setup.config().coverLag().toMillis() << Hlc.COUNTER_BITS;
            long importFloor = importFloor();
            replica.promise(replica.now() - lag, upTo -> {
                if (isAtEpoch(held.changedEpoch())) {
                    watermark.recordSingleReplicaPromise(upTo, importFloor);
                }
            });
        }
    }

    /** Returns true if the partition is moving. Tombstones are then kept for the joining and leaving replicas. */
    boolean isMoving() {
        Ring ring = setup.node().rings().get();
        return ring != null && ring.moves(partition());
    }

    /**
     * Starts sessions early after many deletes or writes with a TTL. Those keys would otherwise fill the index until the watermark
     * advances. Sessions do not cover the latest writes, so the last early ones are repeated once.
     */
    void expediteCollection() {
        long deletions = replica.deletions() - deletionsAtEarlySessions;
        if (deletions >= MIN_DELETIONS_FOR_EARLY_SESSIONS
                && deletions * MAX_KEYS_PER_DELETION >= replica.keys()
                && !collectionDue()) {
            earlySessionsHlc = replica.now();
            deletionsAtEarlySessions += deletions;
            mustRepeatEarlySessions = true;
            pairs().forEach(schedule::expedite);
        } else if (mustRepeatEarlySessions && !isWithinCoverLags(earlySessionsHlc, LAGS_UNTIL_REPEAT)) {
            mustRepeatEarlySessions = false;
            pairs().forEach(schedule::expedite);
        }
    }

    /** Whether early sessions keep the watermark recent, so that expired values are collected without being emptied first. */
    boolean collectsEarly() {
        return isWithinCoverLags(Math.min(earlySessionsHlc, replica.repairedUpTo()), LAGS_UNTIL_EMPTYING);
    }

    private boolean isWithinCoverLags(long hlc, int lags) {
        return Hlc.millis(replica.now()) - Hlc.millis(hlc)
                < lags * setup.config().coverLag().toMillis();
    }

    boolean collectionDue() {
        return isAssigned()
                && !suspect()
                && replica.tombstones() > 0
                && replica.repairedUpTo() > collectedUpTo
                && !isMoving();
    }

    void onCollected(long upTo) {
        collectedUpTo = upTo;
    }
}
