package io.kvcluster.client.cli.common;

import io.kvcluster.client.Replication;
import io.kvcluster.client.RequestOptions;
import picocli.CommandLine.Option;

/** The replication option of the commands that write. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ReplicationOption {
    @Option(
            names = "--replication",
            paramLabel = "MODE",
            defaultValue = "default",
            description =
                    "When a write reaches the linked cluster: async (after the response) or sync (before it). Default: the cluster's setting.")
    private Replication mode;

    public RequestOptions applyTo(RequestOptions options) {
        return options.replicated(mode);
    }
}
