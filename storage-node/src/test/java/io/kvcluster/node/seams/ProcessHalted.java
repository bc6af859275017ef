package io.kvcluster.node.seams;

/** Signals that the simulated process halted itself. It is an Error so that the code under test does not catch it. */
public final class ProcessHalted extends Error {
    private static final long serialVersionUID = 1;
    private final int exitCode;

    ProcessHalted(int exitCode, String why) {
        super("exit code " + exitCode + ": " + why);
        this.exitCode = exitCode;
    }

    public int exitCode() {
        return exitCode;
    }
}
