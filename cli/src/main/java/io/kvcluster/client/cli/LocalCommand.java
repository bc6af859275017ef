package io.kvcluster.client.cli;

import io.kvcluster.client.cli.common.ExitCode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** Lists {@code kv local} in the help. The {@code bin/kv} launcher runs the real command from the local module. */
@Command(
        name = "local",
        description = {"Run a cluster on this machine, without Kubernetes.", "See kv local --help for its commands."})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class LocalCommand implements Runnable {
    @Unmatched
    @SuppressWarnings("unused") // accepts any arguments, so that the error below is reported
    private List<String> arguments;

    @Override
    public void run() {
        throw new Errors.CommandFailure(ExitCode.USAGE, "kv local must be started through the bin/kv launcher");
    }
}
