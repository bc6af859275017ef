package io.kvcluster.node.seams;

/**
 * Thrown when power is lost before an fsync completes. The calling thread never returns from the fsync; other threads
 * run until the power cut.
 */
public final class ForceCutOff extends Error {
    private static final long serialVersionUID = 1;
}
