package io.kvcluster.node.seams;

/**
 * Thrown when power is lost before an fsync completes. The calling thread never returns from the fsync; other threads
 * run until the power cut.
 */
public final class PowerCutDuringForce extends Error {
    private static final long serialVersionUID = 1;
}
