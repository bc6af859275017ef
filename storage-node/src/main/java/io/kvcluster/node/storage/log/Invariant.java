package io.kvcluster.node.storage.log;

/**
 * Always-on assertions for conditions that hold regardless of disk behaviour. A violation is a bug and stops the node.
 */
public final class Invariant {
    private Invariant() {}

    public static void check(boolean condition, String message) {
        if (!condition) {
            throw new IllegalStateException("invariant violated: " + message);
        }
    }
}
