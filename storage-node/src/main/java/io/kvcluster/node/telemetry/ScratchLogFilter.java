package io.kvcluster.node.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/** Keeps the warm-up's scratch nodes out of the log and the audit log. Public for logback.xml. */
public final class ScratchLogFilter extends TurboFilter {
    private static final InheritableThreadLocal<@Nullable AtomicBoolean> SILENCED = new InheritableThreadLocal<>();

    /** The silence ends when the result is closed, because a library may have started a shared thread in the meantime. */
    public static AutoCloseable silenceThisThreadAndItsChildren() {
        AtomicBoolean silenced = new AtomicBoolean(true);
        SILENCED.set(silenced);
        return () -> silenced.set(false);
    }

    /** Lets the task log, although its thread is silenced. */
    public static void unsilenced(Runnable task) {
        AtomicBoolean silenced = SILENCED.get();
        SILENCED.remove();
        try {
            task.run();
        } finally {
            SILENCED.set(silenced);
        }
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        AtomicBoolean silenced = level.isGreaterOrEqual(logger.getEffectiveLevel()) ? SILENCED.get() : null;
        return silenced != null && silenced.get() ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
