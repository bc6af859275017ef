package io.kvcluster.client.cli;

import io.kvcluster.client.Level;
import picocli.CommandLine.Option;

/** The consistency level option of get, put, delete and batch. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class ConsistencyOption {
    @Option(
            names = {"-c", "--consistency"},
            paramLabel = "LEVEL",
            defaultValue = "default",
            description =
                    "Consistency level: local, one, eventual, quorum, all or strong. Default: the cluster's default level.")
    private Level level;

    Level level() {
        return level;
    }
}
