package io.kvcluster.node.peer;

/** Violates an architecture rule, so that ArchitectureTest can show that the rule detects violations. */
public final class LooksAtTheClock {
    private LooksAtTheClock() {}

    public static long now() {
        return System.nanoTime();
    }
}
