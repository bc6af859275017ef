package io.kvcluster.client.bench;

import java.util.OptionalLong;

/** Starts operations until it is stopped. */
interface Load {
    static Load of(Pace pace, OperationMix operations, long seed) {
        return switch (pace) {
            case Pace.Closed closed -> new ClosedLoops(operations, closed.inFlight(), seed);
            case Pace.Open open -> new OpenLoop(operations, open, seed);
        };
    }

    void start();

    /** Returns the number of operations that are due but incomplete, or empty for a closed loop. */
    OptionalLong backlog();

    /** Stops starting operations and waits for those in flight. */
    void stop() throws InterruptedException;
}
