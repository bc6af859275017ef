package io.kvcluster.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that logged external input cannot forge a log line. */
class LogLinesTest {
    private static final String FORGED = "FORGED";
    private static final List<String> LINE_TERMINATORS =
            List.of("\n", "\r\n", "\r", "\u0085", "\u2028", "\u2029", "\u000b", "\f");

    private static String line(String message, Throwable thrown) throws Exception {
        LoggerContext context = new LoggerContext();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(LogLinesTest.class.getResource("/logback.xml"));
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        ConsoleAppender<ILoggingEvent> appender = (ConsoleAppender<ILoggingEvent>) root.getAppender("stdout");
        byte[] text = appender.getEncoder()
                .encode(new LoggingEvent(LogLinesTest.class.getName(), root, Level.WARN, message, thrown, null));
        context.stop();
        return new String(text, StandardCharsets.UTF_8);
    }

    @Test
    void aMessageStaysOnItsLine() throws Exception {
        for (String end : LINE_TERMINATORS) {
            assertThat(line("refused by" + end + FORGED + "\u001b[2J", null))
                    .contains(FORGED)
                    .doesNotContain("\u001b")
                    .doesNotContainPattern("(?m)\\R.");
        }
    }

    @Test
    void anExceptionMessageCannotStartANewLine() throws Exception {
        for (String end : LINE_TERMINATORS) {
            assertThat(line(
                            "a pass failed",
                            new IllegalStateException("it said" + end + FORGED, new Error(end + FORGED))))
                    .contains(FORGED, "LogLinesTest")
                    .doesNotContainPattern("\\R\\h*" + FORGED);
        }
    }
}
