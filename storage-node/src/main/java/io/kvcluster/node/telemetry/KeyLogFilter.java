package io.kvcluster.node.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.kvcluster.node.command.Key;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Writes log events that have a {@link Key} as an argument to the node's own log only. The OpenTelemetry agent exports every event
 * that passes through {@link Logger#callAppenders}, so this filter calls the appenders itself. Public for logback.xml.
 */
public final class KeyLogFilter extends TurboFilter {
    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        if (arguments == null || !level.isGreaterOrEqual(logger.getEffectiveLevel()) || !hasKey(arguments)) {
            return FilterReply.NEUTRAL;
        }
        LoggingEvent event = new LoggingEvent(Logger.FQCN, logger, level, format, thrown, arguments);
        logger.getLoggerContext()
                .getLogger(Logger.ROOT_LOGGER_NAME)
                .iteratorForAppenders()
                .forEachRemaining(appender -> appender.doAppend(event));
        return FilterReply.DENY;
    }

    private static boolean hasKey(Object[] arguments) {
        for (Object argument : arguments) {
            if (argument instanceof Key) {
                return true;
            }
        }
        return false;
    }
}
