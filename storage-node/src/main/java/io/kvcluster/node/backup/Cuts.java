package io.kvcluster.node.backup;

import io.kvcluster.node.version.Hlc;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides which times of one chain are cuts. Times are multiples of the round interval, so all partitions have the same.
 *
 * <p><b>Must</b>: a time is a cut only if a round ended by then, a marker has closed it, and no entry was missed from that
 * round's start to the marker.
 */
final class Cuts {
    private record Base(Chunk.Round round, long floor) {}

    private final long intervalMillis;

    /** A restore looks no further for the chunk of a cut. */
    private final long maxAgeMillis;

    /** The recent rounds that started after the last gap, oldest first. */
    private final ArrayDeque<Base> bases = new ArrayDeque<>();

    private boolean following;
    private boolean roundCounts;
    private long lastMillis;

    Cuts(BackupSettings settings) {
        this.intervalMillis = settings.roundInterval().toMillis();
        this.maxAgeMillis = settings.rpo().toMillis();
    }

    /** Entries may have been missed until now, and none is missed from now on. */
    void onGap() {
        following = true;
        roundCounts = false;
        bases.clear();
    }

    void onRoundStarted() {
        roundCounts = following;
    }

    void onRoundCompleted(Chunk.Round round, long floor) {
        if (roundCounts) {
            bases.removeIf(base -> base.round().endMillis() < round.endMillis() - 2 * maxAgeMillis);
            bases.add(new Base(round, floor));
        }
    }

    /** @param records how many records the chunk has so far */
    List<Chunk.Cut> onClosed(long closedHlc, long nowMillis, int records) {
        List<Chunk.Cut> cuts = new ArrayList<>();
        long first = (Math.max(lastMillis, nowMillis - maxAgeMillis) / intervalMillis + 1) * intervalMillis;
        for (long millis = first; millis < Hlc.millis(closedHlc); millis += intervalMillis) {
            lastMillis = millis;
            for (Base base : bases.reversed()) {
                if (base.round().endMillis() <= millis) {
                    cuts.add(new Chunk.Cut(
                            millis,
                            base.round().beginMillis(),
                            records,
                            base.round().linkLagMillis(),
                            base.floor()));
                    break;
                }
            }
        }
        return cuts;
    }
}
