package io.kvcluster.client.cli;

/** The exit codes of all commands. */
final class ExitCode {
    static final int DONE = 0;
    static final int FAILED = 1;
    static final int USAGE = 2;
    /** A write may or may not have been applied. */
    static final int UNKNOWN = 3;
    /** Only with --detailed-exit-codes: the key has no value, or a condition does not hold. */
    static final int NEGATIVE = 4;

    private ExitCode() {}
}
