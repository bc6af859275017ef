package io.kvcluster.client.cli.lock;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.kvcluster.client.cli.common.LibcFunction;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Intercepts SIGQUIT, for which the JVM refuses Java handlers because it prints thread dumps.
 *
 * <p>Java code cannot run in a native signal handler. The handler is therefore the C function {@code sigignore}, which
 * records the signal by changing its disposition to SIG_IGN. A timer installs the handler again, and learns from the
 * previous disposition whether the signal has arrived.
 */
final class QuitSignal implements AutoCloseable {
    private static final int SIGQUIT = 3;
    private static final long SIG_IGN = 1;
    private static final long POLL_MILLIS = 100;
    private static final MemorySegment HANDLER = LibcFunction.address("sigignore");
    private static final LibcFunction SIGNAL =
            new LibcFunction("signal", FunctionDescriptor.of(ADDRESS, JAVA_INT, ADDRESS));

    private final MemorySegment previous = install(HANDLER);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("kv-lock-sigquit").factory());

    QuitSignal(Runnable action) {
        Runnable poll = () -> {
            if (install(HANDLER).address() == SIG_IGN) {
                action.run();
            }
        };
        var _ = timer.scheduleWithFixedDelay(poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        timer.close();
        var _ = install(previous);
    }

    private static MemorySegment install(MemorySegment handler) {
        return (MemorySegment) SIGNAL.call(SIGQUIT, handler);
    }
}
