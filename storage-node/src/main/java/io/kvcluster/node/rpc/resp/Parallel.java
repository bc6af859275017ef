package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.Outcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a task for each index, a few at a time, and starts no more after a failure. */
final class Parallel {
    /** For tasks without values, which fill the batches of the peer links and of the log. */
    static final int WIDE = 256;

    private static final int NARROW = 32;

    interface Task {
        /** @param done receives a failure or null, and may be called before this method returns */
        void start(int index, Consumer<@Nullable Outcome> done);
    }

    private final int count;
    private final int window;
    private final Task task;
    private final Consumer<@Nullable Outcome> done;
    private @Nullable Outcome failure;
    private int next;
    private int running;
    private boolean starting;

    private Parallel(int count, int window, Task task, Consumer<@Nullable Outcome> done) {
        this.count = count;
        this.window = window;
        this.task = task;
        this.done = done;
    }

    /** @param done receives null, or a failure: an unknown one if there was any */
    static void run(int count, Task task, Consumer<@Nullable Outcome> done) {
        run(count, NARROW, task, done);
    }

    static void run(int count, int window, Task task, Consumer<@Nullable Outcome> done) {
        new Parallel(count, window, task, done).startMore();
    }

    private void startMore() {
        if (starting) {
            return;
        }
        starting = true;
        while (failure == null && next < count && running < window) {
            running++;
            task.start(next++, this::onEnded);
        }
        starting = false;
        if (running == 0) {
            done.accept(failure);
        }
    }

    private void onEnded(@Nullable Outcome outcome) {
        running--;
        failure = failure == null || outcome instanceof Outcome.Unknown ? outcome : failure;
        startMore();
    }
}
