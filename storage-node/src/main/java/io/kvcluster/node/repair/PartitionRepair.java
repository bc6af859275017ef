package io.kvcluster.node.repair;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.repair.CopyState.Absent;
import io.kvcluster.node.repair.CopyState.Healed;
import io.kvcluster.node.repair.CopyState.Held;
import io.kvcluster.node.repair.CopyState.Outdated;
import io.kvcluster.node.repair.CopyState.Suspect;
import io.kvcluster.node.repair.CopyState.Trusted;
import io.kvcluster.node.replica.RepairSide;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.peer.ExchangeDone;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The repair state of one local replica: its lifecycle ({@link CopyState}), its session schedule ({@link
 * ExchangeCalendar}) and its watermark ({@link WatermarkProgress}). Runs on the partition's loop.
 */
final class PartitionRepair {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionRepair.class);

    private final RepairSetup setup;
    private final RepairEvents events;
    private final RepairSide side;
    private final ExchangeCalendar calendar;
    private final WatermarkProgress watermark;
    private CopyState state = new Absent(0);
    private long collectedUpTo;

    /** @param firstDueNanos due time of the first sessions after startup */
    PartitionRepair(RepairSetup setup, RepairEvents events, RepairSide side, long firstDueNanos) {
        this.setup = setup;
        this.events = events;
        this.side = side;
        this.calendar = new ExchangeCalendar(setup, firstDueNanos);
        this.watermark = new WatermarkProgress(side, calendar, this::suspect);
    }

    RepairSide side() {
        return side;
    }

    ExchangeCalendar calendar() {
        return calendar;
    }

    WatermarkProgress watermark() {
        return watermark;
    }

    int partition() {
        return side.partition();
    }

    // --- replica state

    /**
     * Updates the state from the ring and the store. Returns false if this store has no replica, or has one that must
     * be drained first.
     */
    boolean follow(Ring ring) {
        boolean holder = ring.isHolder(partition(), setup.node().storeId());
        boolean begins =
                ring.joins(partition(), setup.node().storeId()) && side.copyBegun() != ring.copyEpoch(partition());
        if (!holder || begins) {
            calendar.clear();
            watermark.forget();
            boolean outdated = begins || side.keys() > 0 || side.suspect();
            state = outdated ? new Outdated() : state instanceof Absent ? state : new Absent(0);
            return false;
        }
        long changedEpoch = ring.changedEpoch(partition());
        boolean changed = !isUnder(changedEpoch);
        if (changed) {
            state = state.under(changedEpoch);
            calendar.giveBack();
            watermark.restart();
            if (suspect()) {
                // The session results were reset, and the replica serves no reads until it has new ones.
                calendar.markAllDirty();
            }
        }
        calendar.follow(ring.holders(partition()));
        followSuspicion();
        if (changed && (proves(ring) || changedEpoch == ring.recoveryEpoch())) {
            calendar.markAllDueNow();
        }
        if (watermark.takeUncounted(this::othersGaveUp)) {
            calendar.markAllDirty();
        }
        return true;
    }

    private boolean isUnder(long changedEpoch) {
        return state instanceof Held held && held.changedEpoch() == changedEpoch;
    }

    /**
     * Returns true if this store is a target replica in the copy phase of a move. Reads may use the target replicas
     * only after it has completed sessions with the source replicas.
     */
    private boolean proves(Ring ring) {
        return ring.moves(partition())
                && ring.move(partition()).getPhase() == MovePhase.COPY
                && ring.isTarget(partition(), setup.node().storeId());
    }

    private void followSuspicion() {
        if (state instanceof Trusted(long changedEpoch) && side.suspect()) {
            state = new Suspect(changedEpoch);
            side.newLife();
            side.resetTree();
            calendar.pairs().forEach(Pair::forgetCover);
            calendar.markAllDirty();
        }
    }

    boolean held() {
        return state instanceof Held;
    }

    boolean suspect() {
        return state instanceof Suspect;
    }

    /**
     * Returns true if the local data must be drained and deleted, because this store left the partition or is joining
     * it with old data.
     */
    boolean isOutdated() {
        return state instanceof Outdated;
    }

    /**
     * Returns true if the ring does not assign the partition to this store, and the store has neither data nor pending
     * writes for it.
     */
    boolean gaveUp(Ring ring) {
        long changed = ring.changedEpoch(partition());
        if (state instanceof Absent(long emptyUnder) && emptyUnder != changed && side.isEmpty()) {
            state = new Absent(changed);
        }
        return state instanceof Absent(long emptyUnder) && emptyUnder == changed;
    }

    /**
     * Returns true if all other members have drained, so that a session starting now counts towards the watermark.
     * Otherwise a member might later deliver unique data to some replicas, below a watermark that others have reached.
     * Members whose disk is gone, and stores that are no longer in the ring, are not waited for (ADR 17).
     */
    boolean othersGaveUp() {
        Ring ring = setup.node().rings().get();
        return ring != null
                && ring.members().stream()
                        .filter(member ->
                                !member.getStoreId().equals(setup.node().storeId()))
                        .filter(member -> !member.getDiskGone())
                        .allMatch(member ->
                                setup.node().peers().gaveUpTo(member.getStoreId()) >= ring.changedEpoch(partition()));
    }

    /** Returns the partition's change epoch in the current ring, which may be newer than the last applied ring. */
    long changedEpochNow() {
        Ring ring = setup.node().rings().get();
        return ring == null ? 0 : ring.changedEpoch(partition());
    }

    Collection<Pair> pairs() {
        return calendar.pairs();
    }

    /**
     * Returns the stores from which a corrupt record can be restored. For a draining replica these are all replicas in
     * the ring that still have a disk.
     */
    List<String> others() {
        Ring ring = setup.node().rings().get();
        if (held() || ring == null) {
            return pairs().stream().map(pair -> pair.storeId).toList();
        }
        return ring.holders(partition()).stream()
                .filter(member -> !member.getDiskGone())
                .map(Member::getStoreId)
                .filter(store -> !store.equals(setup.node().storeId()))
                .toList();
    }

    void markDirty(String storeId) {
        Pair pair = calendar.pair(storeId);
        if (pair != null) {
            calendar.markDirty(pair);
        }
    }

    /** See {@link Repair#bring}. */
    void bring(String storeId) {
        Pair pair = calendar.pair(storeId);
        if (pair != null) {
            calendar.markFirst(pair);
        }
    }

    /** Reports that versions of a corrupt record are lost, because no replica has them. */
    void lost(Key key) {
        events.damagedRecordLost();
        LOG.error(
                "Partition {}: discarding corrupt versions of {}, because no other replica has them; their data is lost",
                partition(),
                key);
    }

    // --- reports

    /** Returns the copy progress of this target replica, or empty if it is not in the copy phase of a move. */
    Optional<RepairReport.Copy> copy(Ring ring) {
        if (!held() || !proves(ring)) {
            return Optional.empty();
        }
        List<String> met = new ArrayList<>();
        List<String> vouched = new ArrayList<>();
        if (isUnder(ring.changedEpoch(partition()))) {
            for (Pair pair : pairs()) {
                if (pair.met) {
                    met.add(pair.storeId);
                }
                if (pair.proved) {
                    vouched.add(pair.storeId);
                }
            }
        }
        return Optional.of(new RepairReport.Copy(
                partition(), ring.copyEpoch(partition()), !suspect() && !side.suspect(), vouched, met, side.keys()));
    }

    PartitionReport report(boolean scrubbing) {
        String with = calendar.drivenWith();
        return new PartitionReport(
                partition(),
                side.keys(),
                side.allTombstones(),
                side.treeReady(),
                side.treeReady() ? side.tree().root() : 0,
                Hlc.millis(side.repairedUpTo()),
                suspect() || side.suspect(),
                scrubbing,
                side.corrupt().size(),
                pairs().stream()
                        .map(pair -> new PartitionReport.WithStore(
                                pair.storeId, pair.dirty, pair.storeId.equals(with), pair.lastEndMillis))
                        .toList());
    }

    // --- repair sessions

    /** Reserves the replica for a session initiated by a peer. Returns false if the peer must retry later. */
    boolean lend(String storeId) {
        if (!calendar.lend(storeId)) {
            return false;
        }
        Pair pair = calendar.pair(storeId);
        if (pair != null) {
            pair.lentCounts = othersGaveUp();
        }
        return true;
    }

    /** Records a completed session that this replica initiated. */
    void exchanged(Pair pair, Exchange.End.Complete end) {
        Ring ring = setup.node().rings().get();
        if (ring == null || calendar.pair(pair.storeId) != pair || !isUnder(ring.changedEpoch(partition()))) {
            return; // Ignore the result; the next tick starts over with the newer ring.
        }
        watermark.covered(pair, end.covered(), end.counts());
        pair.lastEndMillis = setup.node().clock().wallMillis();
        pair.met = true;
        pair.vouched |= !end.peerSuspect();
        pair.proved |= !end.peerSuspect() && !end.peerLacksEntries();
        if ((suspect() && !pair.vouched) || (proves(ring) && !pair.proved)) {
            // No message reports when the other replica becomes complete, so the session is retried.
            calendar.failed(pair);
        } else {
            calendar.ended(pair);
        }
        if (!end.peerSuspect()) {
            setup.groups().exchanged(partition(), end.applied());
        }
        heal();
        watermark.inherit(end.peerSuspect() ? 0 : end.repairedUpTo());
        watermark.consider();
    }

    /** Records a completed session that the peer initiated. */
    void exchangedByPeer(String storeId, ExchangeDone end) {
        Pair pair = calendar.pair(storeId);
        if (pair == null) {
            return;
        }
        watermark.proved(end.getCovered());
        watermark.covered(pair, end.getCovered(), pair.lentCounts);
        watermark.inherit(end.getRepairedUpTo());
        pair.lastEndMillis = setup.node().clock().wallMillis();
        calendar.endedByPeer(pair);
        watermark.heard(storeId, end.getCoveredWithAll());
    }

    // --- suspect replicas

    /**
     * Clears the suspect state if enough sessions have completed. Also called on every tick, because the condition can
     * become true when a peer's liveness or the set of replicas changes.
     */
    void heal() {
        Ring ring = setup.node().rings().get();
        if (!(state instanceof Suspect(long changedEpoch)) || ring == null) {
            return;
        }
        Healers healers = Healers.of(ring, partition(), setup.node().storeId());
        List<String> vouched = healers.vouched(pairs());
        if (!healers.areDone(pairs(), setup.node().peers()::isUp)
                || !setup.groups().hasRecordedDamage(partition())) {
            return;
        }
        if (healers.areTooFew(vouched.size())) {
            events.possibleLoss();
            LOG.error(
                    "Partition {}: possible data loss: only {} of {} other replicas were not suspect during repair; writes that no remaining replica has are lost",
                    partition(),
                    vouched.size(),
                    pairs().size());
        }
        state = new Healed(changedEpoch);
        side.clearSuspicion(() -> healed(healers.joining(), vouched));
    }

    private void healed(boolean joining, List<String> vouched) {
        if (state instanceof Healed(long changedEpoch)) {
            state = new Trusted(changedEpoch);
        }
        if (joining) {
            LOG.info(
                    "Partition {}: the copy of epoch {} is complete and durable, exchanged with {}",
                    partition(),
                    side.copyBegun(),
                    vouched);
        } else {
            LOG.info("Partition {}: the replica is repaired and serves reads again", partition());
        }
    }

    /**
     * Handles a peer's watermark that has overtaken this replica. The replica is durably marked suspect, then emptied
     * and copied again.
     */
    void passed(long repairedUpTo, String by) {
        if (side.empty(() -> {})) {
            LOG.warn(
                    "Partition {}: watermark {} of store {} advanced while this replica was absent; deleting the local data and copying the partition again",
                    partition(),
                    Hlc.text(repairedUpTo),
                    by);
        }
    }

    // --- promises, the watermark and tombstones

    /** Records that the store rejects client writes at or below the given timestamp. */
    void promisedBy(String storeId, long upTo) {
        Pair pair = calendar.pair(storeId);
        if (pair != null) {
            pair.promised = Math.max(pair.promised, upTo);
        }
    }

    /** Returns the lowest promise of all other replicas, or 0 if there are none or a promise is unknown. */
    long promisedByAll() {
        return pairs().stream().mapToLong(pair -> pair.promised).min().orElse(0);
    }

    /** Advances the watermark of a partition with a single replica, where it equals the replica's own promise. */
    void considerAlone() {
        if (state instanceof Held held && pairs().isEmpty() && side.treeReady() && othersGaveUp()) {
            long lag = setup.config().coverLag().toMillis() << Hlc.COUNTER_BITS;
            side.promise(side.now() - lag, upTo -> {
                if (isUnder(held.changedEpoch())) {
                    watermark.promisedAlone(upTo);
                }
            });
        }
    }

    /** Returns true if the partition is moving. Tombstones are then kept for the joining and leaving replicas. */
    boolean movesNow() {
        Ring ring = setup.node().rings().get();
        return ring != null && ring.moves(partition());
    }

    boolean collectionDue() {
        return held() && !suspect() && side.tombstones() > 0 && side.repairedUpTo() > collectedUpTo && !movesNow();
    }

    void collected(long upTo) {
        collectedUpTo = upTo;
    }
}
