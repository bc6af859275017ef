package io.kvcluster.node.warmup;

import java.time.Duration;

/**
 * Decides from the CPU time of each round whether the code is fast. CPU time is used because elapsed time depends more
 * on the machine's other work than on the compiled code.
 */
final class Progress {
    /** Fewer rounds would leave the code of the less common requests interpreted, however fast the machine is. */
    static final int MIN_ROUNDS = 3;

    /** Under 3 ms per request, for the client and all three replicas. A node is then far from saturation at moderate load. */
    static final Duration FAST = Duration.ofMillis(2_700);

    /** A slow machine may never reach {@link #FAST}. It is warm when a round costs more than this share of the previous one. */
    private static final double NO_IMPROVEMENT = 0.9;

    private int rounds;
    private long previousNanos = Long.MAX_VALUE;

    /** Records a round, and returns whether another one is needed. */
    boolean continuesAfter(long cpuNanos) {
        boolean improving = cpuNanos < previousNanos * NO_IMPROVEMENT;
        previousNanos = cpuNanos;
        return ++rounds < MIN_ROUNDS || (improving && cpuNanos > FAST.toNanos());
    }
}
