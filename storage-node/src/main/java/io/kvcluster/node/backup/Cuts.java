package io.kvcluster.node.backup;

import io.kvcluster.node.version.Hlc;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which times of one chain are cuts (ADR 65). Times are multiples of the round interval, so all partitions have the same.
 *
 * <p><b>Must</b>: a time is a cut only if no state was missed from the start of a round that ended by then until the time was
 * closed. A marker closes it for Raft-owned keys. For the other keys, a round must have begun after it, and the barrier must
 * have certified it.
 */
final class Cuts {
    private record Base(Chunk.Round round, long floor) {}

    private final long intervalMillis;

    /** A restore looks no further for the chunk of a cut. */
    private final long maxAgeMillis;

    /** The recent rounds that started after the last gap, oldest first. */
    private final ArrayDeque<Base> bases = new ArrayDeque<>();

    private boolean roundCounts;
    private long lastMillis;

    /** The earlier times are closed by a marker. */
    private long markerMillis;

    Cuts(BackupSettings settings) {
        this.intervalMillis = settings.roundInterval().toMillis();
        this.maxAgeMillis = settings.rpo().toMillis();
    }

    /** States may have been missed until now. */
    void onGap() {
        roundCounts = false;
        bases.clear();
    }

    void onRoundStarted() {
        roundCounts = true;
    }

    void onRoundCompleted(Chunk.Round round, long floor) {
        if (roundCounts) {
            bases.removeIf(base -> base.round().endMillis() < round.endMillis() - 2 * maxAgeMillis);
            bases.add(new Base(round, floor));
        }
    }

    void onMarker(long closedHlc) {
        markerMillis = Hlc.millis(closedHlc);
    }

    /**
     * Returns the cuts of all keys that are closed now.
     *
     * @param hasEntries whether the chain follows the Raft entries
     * @param imports whether the cluster's writes come from a link, which delivers them late and in any order
     * @param records how many records the chunk has so far
     */
    List<Chunk.Cut> closeExact(
            CutBarrier.Certificate certificate, boolean hasEntries, boolean imports, long nowMillis, int records) {
        if (bases.isEmpty() || (certificate.usesRaft() && !hasEntries)) {
            return List.of();
        }
        long before = Math.min(certificate.millis() + 1, bases.getLast().round().beginMillis());
        return close(
                certificate.spoiledMillis(),
                hasEntries ? Math.min(before, markerMillis) : before,
                !imports,
                nowMillis,
                records);
    }

    /** Returns the cuts of the Raft-owned keys that are closed now, for a cluster whose upgrade has not finished. */
    List<Chunk.Cut> closeForRaft(long nowMillis, int records) {
        return close(0, markerMillis, false, nowMillis, records);
    }

    private List<Chunk.Cut> close(long afterMillis, long beforeMillis, boolean exact, long nowMillis, int records) {
        List<Chunk.Cut> cuts = new ArrayList<>();
        long after = Math.max(afterMillis, Math.max(lastMillis, nowMillis - maxAgeMillis));
        for (long millis = (after / intervalMillis + 1) * intervalMillis;
                millis < beforeMillis;
                millis += intervalMillis) {
            lastMillis = millis;
            Base base = baseOf(millis);
            if (base != null) {
                Chunk.Round round = base.round();
                cuts.add(new Chunk.Cut(
                        millis, round.beginMillis(), records, round.linkLagMillis(), base.floor(), exact));
            }
        }
        return cuts;
    }

    private @Nullable Base baseOf(long millis) {
        for (Base base : bases.reversed()) {
            if (base.round().endMillis() <= millis) {
                return base;
            }
        }
        return null;
    }
}
