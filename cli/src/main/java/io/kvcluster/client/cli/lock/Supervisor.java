package io.kvcluster.client.cli.lock;

import io.kvcluster.client.KvLock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a command for as long as a lock is held.
 *
 * <p><b>Must</b>: the command's processes are killed before the lease's deadline, and before the lock is released.
 */
final class Supervisor {
    private static final Duration MAX_GRACE = Duration.ofSeconds(10);
    /** The time before the deadline at which SIGKILL is sent. */
    private static final Duration KILL_LEAD = Duration.ofMillis(250);

    private final KvLock lock;
    private final Watchdog watchdog;
    private final Consumer<String> onLoss;
    /** The remaining lease at which SIGTERM is sent. */
    private final Duration grace;

    private final Duration watchdogInterval;
    private final Queue<Signals.Signal> signals = new ArrayBlockingQueue<>(16);
    private final Semaphore events = new Semaphore(0);

    Supervisor(KvLock lock, Duration validity, Watchdog watchdog, Consumer<String> onLoss) {
        this.lock = lock;
        this.watchdog = watchdog;
        this.onLoss = onLoss;
        this.grace = min(validity.dividedBy(4), MAX_GRACE);
        this.watchdogInterval = validity.dividedBy(4);
    }

    /** Forwards a signal to the command. Thread-safe. */
    void signal(Signals.Signal signal) {
        if (signals.offer(signal)) {
            events.release();
        }
    }

    /** Returns the command's exit code, or empty if the lock was lost. */
    OptionalInt run(List<String> command, Map<String, String> environment) throws ChildProcess.StartFailure {
        CompletableFuture<String> lost = lock.lost();
        var _ = lost.thenRun(events::release);
        if (!timeUntilTermination().isPositive()) {
            onLoss.accept(causeOfLoss(lost));
            return OptionalInt.empty();
        }
        watchdog.killIn(lock.remaining());
        Map<String, String> variables = new LinkedHashMap<>(environment);
        variables.put("KV_FENCING_TOKEN", Long.toUnsignedString(lock.token()));
        variables.put("KV_LOCK_KEY", lock.key().toStringUtf8());
        variables.put("KV_LOCK_VALUE", lock.value().toStringUtf8());
        variables.put(watchdog.marker(), "1");
        ChildProcess process = ChildProcess.start(command, variables);
        watchdog.guard(process.pid());
        var _ = process.exitCode().thenRun(events::release);
        ProcessTree tree = new ProcessTree(process.pid(), watchdog.marker());
        OptionalInt exitCode = supervise(process, tree);
        if (exitCode.isEmpty()) {
            terminate(tree);
            // Writing to standard error can block, so it comes last.
            onLoss.accept(causeOfLoss(lost) + "; the command was terminated");
        }
        watchdog.disarm();
        return exitCode;
    }

    /** The command is terminated while the lease is still valid, so the lock may not have reported a loss yet. */
    private String causeOfLoss(CompletableFuture<String> lost) {
        return lost.getNow("the lease was not renewed in time"
                + lock.renewalError().map(error -> ": " + error).orElse(""));
    }

    private OptionalInt supervise(ChildProcess process, ProcessTree tree) {
        boolean signalled = false;
        while (timeUntilTermination().isPositive()) {
            if (process.exitCode().isDone()) {
                if (signalled) {
                    terminate(tree); // A shell exits on SIGTERM without waiting for its children.
                }
                return OptionalInt.of(process.exitCode().join());
            }
            watchdog.killIn(lock.remaining());
            for (Signals.Signal signal = signals.poll(); signal != null; signal = signals.poll()) {
                signalled |= signal != Signals.Signal.WINCH;
                if (signal.reachesDescendants()) {
                    tree.signal(signal);
                } else {
                    ChildProcess.kill(process.pid(), signal);
                }
            }
            try {
                var _ = events.tryAcquire(
                        min(timeUntilTermination(), watchdogInterval).toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException _) {
                signal(Signals.Signal.TERM);
            }
        }
        return OptionalInt.empty();
    }

    private Duration timeUntilTermination() {
        return lock.remaining().minus(grace);
    }

    private void terminate(ProcessTree tree) {
        tree.terminate(min(lock.remaining(), grace).minus(KILL_LEAD));
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }
}
