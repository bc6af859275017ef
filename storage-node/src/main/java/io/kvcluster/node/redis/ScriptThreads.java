package io.kvcluster.node.redis;

import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.redis.lua.Interpreter;
import io.kvcluster.node.seams.Environment;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs scripts on a fixed number of threads, which bounds their CPU time and native memory. Thread-safe. */
public final class ScriptThreads {
    public static final ScriptThreads OFF = new ScriptThreads(null, () -> false);
    public static final int THREADS = 2;

    /** Retryable, because settings and access rules reach one node at a time. */
    public static final Outcome.NotApplied NOT_ON_LEADER = new Outcome.NotApplied(
            Reason.NOT_BUILT,
            true,
            "scripts are disabled on the leader of the script's first key; wait until spec.resp.scripts or the access rule with Script has reached all nodes");

    public static final Outcome.NotApplied QUEUE_FULL = new Outcome.NotApplied(
            Reason.OVERLOADED, true, "too many scripts are waiting for the node's script threads");

    private static final Outcome.NotApplied BUSY = new Outcome.NotApplied(
            Reason.TIMEOUT,
            true,
            "the script did not end before the deadline, after waiting for one of the node's " + THREADS
                    + " script threads, which other scripts kept busy");
    private static final Outcome.NotApplied LATE =
            new Outcome.NotApplied(Reason.TIMEOUT, true, "the script did not end before the deadline");

    private static final int QUEUE = 4_096;

    /** Lua's C functions recurse on this stack. Only the pages that are used take memory. */
    private static final int STACK_BYTES = 16 << 20;

    private final Environment.@Nullable Worker worker;
    private final BooleanSupplier enabled;
    private final AtomicInteger overdue = new AtomicInteger();

    /** The runs that have a thread or wait for one. */
    private final AtomicInteger unfinished = new AtomicInteger();

    public ScriptThreads(Environment.@Nullable Worker worker, BooleanSupplier enabled) {
        this.worker = worker;
        this.enabled = enabled;
    }

    /** For a node on which every client may run scripts. Loads the native library. */
    public static ScriptThreads start(Environment environment) {
        Interpreter.preload();
        return onDemand(environment, () -> true);
    }

    /** The first run starts a thread and loads the native library. */
    public static ScriptThreads onDemand(Environment environment, BooleanSupplier enabled) {
        return new ScriptThreads(environment.newWorker("script", THREADS, QUEUE, STACK_BYTES), enabled);
    }

    /** Whether a leader may run a script. The client's node has checked the caller. */
    public boolean isEnabled() {
        return enabled.getAsBoolean();
    }

    /** The threads that are still busy with a cancelled run. It stops at its next instruction. */
    public int overdue() {
        return overdue.get();
    }

    /**
     * Returns null if too many runs are waiting.
     *
     * @param task receives the test for its cancellation
     * @param done runs on the script's thread, unless the run was cancelled
     */
    public <T> @Nullable Run offer(Function<BooleanSupplier, T> task, Consumer<T> done) {
        Run run = new Run(unfinished.incrementAndGet() > THREADS);
        run.work = () -> {
            T result = task.apply(run::isCancelled);
            if (run.state.compareAndSet(State.RUNNING, State.ENDED)) {
                done.accept(result);
            } else {
                overdue.decrementAndGet();
            }
        };
        if (worker != null && worker.offer(run::start)) {
            return run;
        }
        unfinished.decrementAndGet();
        return null;
    }

    private enum State {
        WAITING,
        RUNNING,
        ENDED
    }

    public final class Run {
        private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
        private volatile Runnable work = () -> {};
        private final boolean waited;

        private Run(boolean waited) {
            this.waited = waited;
        }

        /** The error for a run whose deadline has come. */
        public Outcome.NotApplied timeout() {
            return waited ? BUSY : LATE;
        }

        private void start() {
            Runnable started = work;
            if (state.compareAndSet(State.WAITING, State.RUNNING)) {
                started.run();
            }
            unfinished.decrementAndGet();
        }

        private boolean isCancelled() {
            return state.get() == State.ENDED;
        }

        /** Idempotent. A waiting run releases its values at once. */
        public void cancel() {
            if (state.getAndSet(State.ENDED) == State.RUNNING) {
                overdue.incrementAndGet();
                Interpreter.interruptCancelled();
            }
            work = () -> {};
        }
    }
}
