package io.kvcluster.client.cli.common;

/** The exit codes of all commands. */
public final class ExitCode {
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    /** A write may or may not have been applied, or a verification is incomplete. */
    public static final int UNKNOWN = 3;
    /** The key has no value, or a condition is not met. Used only with {@code --detailed-exit-codes}. */
    public static final int NEGATIVE = 4;

    private ExitCode() {}
}
