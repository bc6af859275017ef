package io.kvcluster.client.bench;

import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.random.RandomGenerator;

/**
 * Keeps a fixed number of operations in flight. Each loop starts its next operation on the network thread that
 * completed the previous one.
 */
final class ClosedLoops implements Load {
    private final Operation operation;
    private final int inFlight;
    private final long seed;
    private final Phaser running = new Phaser(1);
    private volatile boolean stopped;

    ClosedLoops(Operation operation, int inFlight, long seed) {
        this.operation = operation;
        this.inFlight = inFlight;
        this.seed = seed;
    }

    @Override
    public void start() {
        for (int i = 0; i < inFlight; i++) {
            running.register();
            runLoop(new SplittableRandom(seed + i));
        }
    }

    /** Iterates instead of recursing while operations complete synchronously, as client-side rejections do. */
    private void runLoop(RandomGenerator random) {
        while (!stopped) {
            CompletableFuture<?> started = operation.start(random, System.nanoTime());
            if (!started.isDone()) {
                started.whenComplete((_, _) -> runLoop(random));
                return;
            }
        }
        running.arriveAndDeregister();
    }

    @Override
    public OptionalLong backlog() {
        return OptionalLong.empty();
    }

    @Override
    public void stop() {
        stopped = true;
        running.arriveAndAwaitAdvance();
    }
}
