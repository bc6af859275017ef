package io.kvcluster.e2e.security;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import org.slf4j.LoggerFactory;

/** Records the log of this JVM, which contains the Java clients and, in local mode, the operator. */
final class InProcessLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final StringBuilder text = new StringBuilder();

    InProcessLog() {
        // The console appender has its own threshold.
        ((Logger) LoggerFactory.getLogger("io.kvcluster.operator")).setLevel(Level.DEBUG);
        setContext(root.getLoggerContext());
        start();
        root.addAppender(this);
    }

    @Override
    protected synchronized void append(ILoggingEvent event) {
        text.append(event.getFormattedMessage())
                .append(event.getMDCPropertyMap())
                .append(ThrowableProxyUtil.asString(event.getThrowableProxy()))
                .append('\n');
    }

    /** Returns the lines since the previous call. */
    synchronized String drain() {
        String lines = text.toString();
        text.setLength(0);
        return lines;
    }

    @Override
    public void close() {
        root.detachAppender(this);
    }
}
