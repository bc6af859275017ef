package io.kvcluster.client.cli;

import io.kvcluster.client.Level;
import picocli.CommandLine.Option;

/** The consistency level option of the commands that always run as a transaction. */
final class StrongLevelOption {
    @Option(
            names = {"-c", "--consistency"},
            paramLabel = "LEVEL",
            description = "Consistency level. Only strong, the default, is possible.")
    private Level level = Level.STRONG;

    Level level() {
        if (level != Level.STRONG && level != Level.DEFAULT) {
            throw new IllegalArgumentException("--consistency is " + level.label()
                    + ", but must be strong or omitted, because this command always runs at that level");
        }
        return Level.STRONG;
    }
}
