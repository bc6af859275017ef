package io.kvcluster.node.seams;

/** Signals a simulated power cut. It is an Error so that the code under test does not catch it. */
public final class PowerCut extends Error {
    private static final long serialVersionUID = 1;
}
