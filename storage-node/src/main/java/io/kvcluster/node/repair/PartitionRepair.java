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
 * How one partition's copy stands with the other replicas: what it is ({@link CopyState}), when it exchanges ({@link ExchangeCalendar}) and
 * how far all have ({@link WatermarkProgress}). On the partition's loop.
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

    /** @param firstDueNanos when the first exchanges after the start are due */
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

    // --- what the copy is

    /** Follows the ring and the store. False: this store holds no copy, or one that it has to give up first. */
    boolean follow(Ring ring) {
        boolean holder = ring.isHolder(partition(), setup.storeId());
        boolean begins = ring.joins(partition(), setup.storeId()) && side.copyBegun() != ring.copyEpoch(partition());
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
                calendar.markAllDirty(); // what vouched is forgotten too, and nothing answers until it is heard again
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

    /** Reads may ask the new set only when this store exchanged with the old one. */
    private boolean proves(Ring ring) {
        return ring.moves(partition())
                && ring.move(partition()).getPhase() == MovePhase.COPY
                && ring.isTarget(partition(), setup.storeId());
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

    /** This store left the partition, or joins it with an older copy: what it holds is given to the replicas, and dropped. */
    boolean isOutdated() {
        return state instanceof Outdated;
    }

    /** Nothing of the partition is here under this ring, which does not let this store hold it, and nothing is on its way to the disk. */
    boolean gaveUp(Ring ring) {
        long changed = ring.changedEpoch(partition());
        if (state instanceof Absent(long emptyUnder) && emptyUnder != changed && side.isEmpty()) {
            state = new Absent(changed);
        }
        return state instanceof Absent(long emptyUnder) && emptyUnder == changed;
    }

    /**
     * Whether an exchange that begins now can count for the watermark. Not while a member may still hand over what only it holds: the replicas
     * have exchanged without it, and what it gives to some of them would lie below a watermark that others reach. A member whose disk is gone is
     * not waited for, nor a store that no ring names any more (ADR 17).
     */
    boolean othersGaveUp() {
        Ring ring = setup.rings().get();
        return ring != null
                && ring.members().stream()
                        .filter(member -> !member.getStoreId().equals(setup.storeId()))
                        .filter(member -> !member.getDiskGone())
                        .allMatch(member ->
                                setup.peers().gaveUpTo(member.getStoreId()) >= ring.changedEpoch(partition()));
    }

    /** Of the ring in use now; the one that was followed last may be older. */
    long changedEpochNow() {
        Ring ring = setup.rings().get();
        return ring == null ? 0 : ring.changedEpoch(partition());
    }

    Collection<Pair> pairs() {
        return calendar.pairs();
    }

    /** The stores that may hold what is damaged here; of a copy that is to be given up, all that the ring names. */
    List<String> others() {
        Ring ring = setup.rings().get();
        if (held() || ring == null) {
            return pairs().stream().map(pair -> pair.storeId).toList();
        }
        return ring.holders(partition()).stream()
                .filter(member -> !member.getDiskGone())
                .map(Member::getStoreId)
                .filter(store -> !store.equals(setup.storeId()))
                .toList();
    }

    void markDirty(String storeId) {
        Pair pair = calendar.pair(storeId);
        if (pair != null) {
            calendar.markDirty(pair);
        }
    }

    /** As {@link Repair#bring}. */
    void bring(String storeId) {
        Pair pair = calendar.pair(storeId);
        if (pair != null) {
            calendar.markFirst(pair);
        }
    }

    /** What a damaged record said is lost: no replica has it. */
    void lost(Key key) {
        events.damagedRecordLost();
        LOG.error(
                "Partition {}: versions of {} are damaged here and no other replica holds them; they are given up",
                partition(),
                key);
    }

    // --- reports

    /** How the copy here stands, for the move under way; empty when none is. */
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

    // --- exchanges

    /** Another replica begins one here. False: it is to try again later. */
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

    /** This side drove it. */
    void exchanged(Pair pair, Exchange.End.Complete end) {
        Ring ring = setup.rings().get();
        if (ring == null || calendar.pair(pair.storeId) != pair || !isUnder(ring.changedEpoch(partition()))) {
            return; // it does not count; the next tick begins anew under the newer ring
        }
        watermark.covered(pair, end.covered(), end.counts());
        pair.lastEndMillis = setup.clock().wallMillis();
        pair.met = true;
        pair.vouched |= !end.peerSuspect();
        pair.proved |= !end.peerSuspect() && !end.peerLacksEntries();
        if ((suspect() && !pair.vouched) || (proves(ring) && !pair.proved)) {
            // No message reports when the other replica becomes complete, so the exchange is retried.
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

    /** The other side drove it. */
    void exchangedByPeer(String storeId, ExchangeDone end) {
        Pair pair = calendar.pair(storeId);
        if (pair == null) {
            return;
        }
        watermark.proved(end.getCovered());
        watermark.covered(pair, end.getCovered(), pair.lentCounts);
        watermark.inherit(end.getRepairedUpTo());
        pair.lastEndMillis = setup.clock().wallMillis();
        calendar.endedByPeer(pair);
        watermark.heard(storeId, end.getCoveredWithAll());
    }

    // --- suspicion

    /** Ends the suspicion when enough is exchanged. What was missing may also have been a store that is down now; or none is left. */
    void heal() {
        Ring ring = setup.rings().get();
        if (!(state instanceof Suspect(long changedEpoch)) || ring == null) {
            return;
        }
        Healers healers = Healers.of(ring, partition(), setup.storeId());
        List<String> vouched = healers.vouched(pairs());
        if (!healers.areDone(pairs(), setup.peers()::isUp) || !setup.groups().hasRecordedDamage(partition())) {
            return;
        }
        if (healers.areTooFew(vouched.size())) {
            events.possibleLoss();
            LOG.error(
                    "Partition {}: only {} of {} other replicas are unsuspected; what they all lost is lost",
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
            LOG.info("Partition {} answers again", partition());
        }
    }

    /** The watermark of a store passed this replica: the copy is emptied, durably suspect before anything is dropped, and copied anew. */
    void passed(long repairedUpTo, String by) {
        if (side.empty(() -> {})) {
            LOG.warn(
                    "Partition {}: the watermark {} of store {} passed this replica, which was away; it is emptied and copied anew",
                    partition(),
                    Hlc.text(repairedUpTo),
                    by);
        }
    }

    // --- promises, the watermark and tombstones

    /** The store takes no client's write at or below it any more. */
    void promisedBy(String storeId, long upTo) {
        Pair pair = calendar.pair(storeId);
        if (pair != null) {
            pair.promised = Math.max(pair.promised, upTo);
        }
    }

    /** No other replica takes a client's write at or below it any more; 0 when there is none or some are not known to. */
    long promisedByAll() {
        return pairs().stream().mapToLong(pair -> pair.promised).min().orElse(0);
    }

    /** A partition with one replica: what is promised is repaired. */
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

    /** Nothing is collected in a partition that moves: a tombstone waits for the stores that join and leave. */
    boolean movesNow() {
        Ring ring = setup.rings().get();
        return ring != null && ring.moves(partition());
    }

    boolean collectionDue() {
        return held() && !suspect() && side.tombstones() > 0 && side.repairedUpTo() > collectedUpTo && !movesNow();
    }

    void collected(long upTo) {
        collectedUpTo = upTo;
    }
}
