package io.kvcluster.node.warmup;

import java.time.Duration;

/**
 * Decides from the CPU time of each round whether the code is fast. CPU time is used because elapsed time depends more
 * on the machine's other work than on the compiled code.
 */
final class Progress {
    /** Fewer rounds would leave the code of the less common requests interpreted, however fast the machine is. */
    static final int MIN_ROUNDS = 16;

    /** A round this cheap leaves the node far from saturation at moderate load. */
    static final Duration FAST = Duration.ofMillis(250);

    /** A slow machine may never reach {@link #FAST}. It is warm after this many rounds without an improvement. */
    static final int STALLED_ROUNDS = 12;

    private static final double IMPROVEMENT = 0.9;

    private int rounds;
    private long bestNanos = Long.MAX_VALUE;
    private int bestRound;
    private int fastRounds;

    void record(long cpuNanos) {
        rounds++;
        fastRounds = cpuNanos <= FAST.toNanos() ? fastRounds + 1 : 0;
        if (cpuNanos < bestNanos * IMPROVEMENT) {
            bestNanos = cpuNanos;
            bestRound = rounds;
        }
    }

    boolean isWarm() {
        return rounds >= MIN_ROUNDS && (fastRounds >= 2 || rounds - bestRound >= STALLED_ROUNDS);
    }
}
