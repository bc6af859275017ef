package io.kvcluster.client.cli;

import io.kvcluster.client.cli.common.ExitCode;
import picocli.CommandLine.Command;

/** The help of {@code kv standalone}. The {@code bin/kv} launcher runs the storage node instead of this command. */
@Command(
        name = "standalone",
        mixinStandardHelpOptions = true,
        description = {
            "Run one storage node in the foreground, for development and tests.",
            "It serves gRPC, HTTP and Redis clients on the loopback interface, and keeps its data in the directory kvcluster-data. Ctrl-C stops it.",
            "Set $KV_TOKEN to a secret that clients must send, or $KV_ALLOW_ANONYMOUS to true. $KV_DATA_DIR, $KV_CLIENT_PORT, $KV_HTTP_PORT, $KV_RESP_PORT and $KV_BIND_ADDRESS change the defaults."
        },
        footer = {"", "Example: KV_ALLOW_ANONYMOUS=true kv standalone"})
final class StandaloneCommand implements Runnable {
    @Override
    public void run() {
        throw new Errors.CommandFailure(ExitCode.USAGE, "kv standalone must be started through the bin/kv launcher");
    }
}
