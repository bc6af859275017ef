package io.kvcluster.node.peer;

/** Violates an architecture rule, so that ArchitectureTest can show that the rule detects violations. */
public final class SystemClockCaller {
    private SystemClockCaller() {}

    public static long now() {
        return System.nanoTime();
    }
}
