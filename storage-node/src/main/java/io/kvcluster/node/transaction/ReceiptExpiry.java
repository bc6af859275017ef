package io.kvcluster.node.transaction;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.node.consensus.Proposal;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.proto.txn.ReceiptClock;
import io.kvcluster.ring.Ring;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a partition's receipts and claims once they could have been served for their period (ADR 54). The leader counts
 * that time in ticks, and adds it to the partition's receipt clock. Confined to the partition's loop.
 *
 * <p><b>Must</b>: neither an outage nor a step of the wall clocks counts. A waiting client would apply its request again.
 */
final class ReceiptExpiry {
    /** The horizon moves this many times per period. */
    private static final int READINGS = 8;

    /** A new leader loses at most this much of the counted time. */
    private static final long MAX_UNSAVED_MILLIS = 30_000;

    private static final int TICKS_PER_CHECK = 4;
    private static final int SWEEP_ROWS = 256;

    private final LeaderTerm term;
    private final Key key;
    private final long periodMillis;

    /** Null until it is loaded. */
    private @Nullable ReceiptClock clock;

    private long ticks;
    private long unsavedMillis;

    /** An earlier leader may not have finished its sweep. */
    private long sweptHorizon;

    private long sweepingHorizon;
    private Optional<Key> sweptUpTo = Optional.empty();

    ReceiptExpiry(LeaderTerm term) {
        this.term = term;
        this.key = InternalKeys.receiptClock(term.partition);
        this.periodMillis = term.context.receiptMillis();
    }

    /** Runs the task once the clock is loaded, unless the requester is refused. */
    void load(Requester requester, Runnable then) {
        if (clock != null) {
            then.run();
        } else if (term.log.latestMeta(key) == null) {
            requester.refused(LeaderRefusal.CANNOT_SAY);
        } else {
            term.log.readLatest(key, requester, record -> {
                clock = clock == null ? decode(record) : clock;
                then.run();
            });
        }
    }

    /** An unreadable clock starts again, and may have deleted anything before. */
    private ReceiptClock decode(KeyRecord record) {
        try {
            return record.valueBytes() == 0
                    ? ReceiptClock.getDefaultInstance()
                    : ReceiptClock.parseFrom(record.siblings().getFirst().value());
        } catch (InvalidProtocolBufferException malformed) {
            return ReceiptClock.newBuilder().setHorizon(record.greatestHlc()).build();
        }
    }

    /** Receipts and claims up to this HLC timestamp may be gone. Call after {@link #load}. */
    long horizon() {
        return clock == null ? 0 : clock.getHorizon();
    }

    /**
     * Whether a request may have had a receipt that is gone. Call after {@link #load}.
     *
     * @param firstAttemptMillis 0 if it is unknown; it may be a little ahead of the cluster's time
     */
    boolean mayHaveLost(long firstAttemptMillis) {
        return mayHaveLost(firstAttemptMillis, horizon());
    }

    /** The same for the horizon of another partition. */
    boolean mayHaveLost(long firstAttemptMillis, long horizon) {
        return firstAttemptMillis != 0
                && (firstAttemptMillis <= Hlc.millis(horizon) + periodMillis / READINGS
                        || firstAttemptMillis
                                < term.context.historyStartMillis().getAsLong());
    }

    void tick() {
        if (term.log.stateMachine().receiptBytes() == 0) {
            return;
        }
        if (++ticks % TICKS_PER_CHECK == 0 && canServe()) {
            unsavedMillis += TICKS_PER_CHECK * GroupSettings.TICK_MILLIS;
            if (unsavedMillis >= Math.min(periodMillis / READINGS, MAX_UNSAVED_MILLIS)) {
                load(term.background(), this::advance);
            }
        }
        if (horizon() > sweptHorizon && term.log.writeObstacle(false, 0) == null) {
            sweepNextPage();
        }
    }

    /** A replay may need the partition of its claim, and those of its keys. */
    private boolean canServe() {
        Ring ring = term.log.ring();
        return term.log.writeObstacle(false, 0) == null
                && !term.log.isStalled()
                && !term.decisions.isWaiting()
                && (ring.members().stream()
                                .allMatch(member -> term.context.peers().isUp(member.getStoreId()))
                        || IntStream.range(0, ring.partitions())
                                .allMatch(partition -> reachesMajority(ring, partition)));
    }

    private boolean reachesMajority(Ring ring, int partition) {
        return ring.replicas(partition).stream()
                        .filter(member -> term.context.peers().isUp(member.getStoreId()))
                        .count()
                >= ring.majority(partition);
    }

    private void advance() {
        RecordMeta current = term.log.latestMeta(key);
        Dot dot = current == null
                ? null
                : term.log.stateMachine().nextDot(current.greatestHlc()).orElse(null);
        if (clock == null || current == null || dot == null) {
            return;
        }
        long served = clock.getServedMillis() + unsavedMillis;
        ReceiptClock.Builder next = clock.toBuilder().setServedMillis(served);
        if (next.getReadingsCount() == 0
                || served - next.getReadingsList().getLast().getServedMillis() >= periodMillis / READINGS) {
            next.addReadings(
                    ReceiptClock.Reading.newBuilder().setServedMillis(served).setHlc(dot.hlc()));
        }
        while (served - next.getReadings(0).getServedMillis() >= periodMillis) {
            next.setHorizon(next.getReadings(0).getHlc()).removeReadings(0);
        }
        KeyRecord record =
                LeaderTerm.record(current, Sibling.value(dot, next.build().toByteArray()));
        if (term.log.propose(Map.of(key, record), 0, true, new Proposal() {}) == null) {
            clock = next.build();
            unsavedMillis = 0;
        }
    }

    /** The entry of the horizon precedes those of the sweep in the log. */
    private void sweepNextPage() {
        sweepingHorizon = sweptUpTo.isEmpty() ? horizon() : sweepingHorizon;
        SortedMap<Key, RecordMeta> page = term.log.stateMachine().receipts(sweptUpTo, SWEEP_ROWS);
        if (page == null) {
            return;
        }
        Map<Key, KeyRecord> tombstones = new LinkedHashMap<>();
        for (Map.Entry<Key, RecordMeta> row : page.entrySet()) {
            RecordMeta meta = row.getValue();
            if (meta.valueBytes() > 0
                    && meta.greatestHlc() <= horizon()
                    && !term.log.contains(row.getKey())
                    && term.locks.isFree(row.getKey())) {
                Optional<Dot> dot = term.log.nextDot(meta.greatestHlc(), () -> {});
                if (dot.isEmpty()) {
                    return;
                }
                tombstones.put(row.getKey(), Receipt.record(meta, Sibling.tombstone(dot.get())));
            }
        }
        if (tombstones.isEmpty() || term.log.propose(tombstones, 0, true, new Proposal() {}) == null) {
            sweptUpTo = page.size() < SWEEP_ROWS ? Optional.empty() : Optional.of(page.lastKey());
            sweptHorizon = sweptUpTo.isEmpty() ? sweepingHorizon : sweptHorizon;
        }
    }
}
