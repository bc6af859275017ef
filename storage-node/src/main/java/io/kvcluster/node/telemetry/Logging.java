package io.kvcluster.node.telemetry;

import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Routes java.util.logging output from libraries to the node's log, which logback.xml formats as key=value lines on
 * stdout.
 */
public final class Logging {
    private Logging() {}

    /** Call once, at the start of main. */
    public static void install() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }
}
