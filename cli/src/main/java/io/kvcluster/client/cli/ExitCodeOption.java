package io.kvcluster.client.cli;

import io.kvcluster.client.cli.common.ExitCode;
import picocli.CommandLine.Option;

/** The option that distinguishes a definite negative result from a failure. */
final class ExitCodeOption {
    @Option(
            names = "--detailed-exit-codes",
            description = "Exit with 4 instead of 1 if the key has no value or a condition is not met.")
    private boolean detailed;

    /** Returns the exit code for a key without a value or a condition that is not met. */
    int negative() {
        return detailed ? ExitCode.NEGATIVE : ExitCode.FAILED;
    }
}
