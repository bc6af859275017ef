package io.kvcluster.node.storage;

import java.util.Locale;

/**
 * The progress of an index rebuild.
 *
 * @param done completed units: segments or partitions, depending on the phase
 * @param total total units of the phase
 * @param secondsLeft estimated remaining time; negative until the first unit is complete
 */
public record RecoveryProgress(Phase phase, long done, long total, double secondsLeft) {
    public enum Phase {
        READING_SEGMENTS,
        LOADING_PARTITIONS
    }

    /** @param nanos elapsed time */
    static RecoveryProgress of(Phase phase, long done, long total, long nanos) {
        return new RecoveryProgress(phase, done, total, done == 0 ? -1 : nanos / 1e9 * (total - done) / done);
    }

    @Override
    public String toString() {
        String what = phase == Phase.READING_SEGMENTS ? "segments read" : "partitions loaded";
        String left = secondsLeft < 0 ? "" : String.format(Locale.ROOT, ", %.0f s left", secondsLeft);
        return done + " of " + total + " " + what + left;
    }
}
