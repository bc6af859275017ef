package io.kvcluster.client.cli.common;

import io.kvcluster.client.Address;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** How a command reaches the cluster. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ConnectionOptions {
    @Option(
            names = {"-s", "--server"},
            split = ",",
            paramLabel = "HOST:PORT",
            defaultValue = "${env:KV_SERVER:-localhost:50051}",
            description =
                    "Nodes or a service to ask first; several with commas. Default: $KV_SERVER or localhost:50051.")
    private List<Address> servers;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "For one operation with its retries. Default: ${DEFAULT-VALUE}.")
    private Duration timeout;

    @Option(
            names = "--forward",
            split = ",",
            paramLabel = "NODE=HOST:PORT",
            description = "Reaches a node there and not at its own address, for example through kubectl port-forward.")
    private Map<String, Address> forwards = new LinkedHashMap<>();

    public KvClientConfig config() {
        return KvClientConfig.of(servers.toArray(Address[]::new)).withForwards(forwards);
    }

    public KvClient open() {
        return KvClient.connect(config());
    }

    public Duration timeout() {
        return timeout;
    }

    public RequestOptions options(Level level) {
        return RequestOptions.DEFAULT.at(level).within(timeout);
    }

    /** The options that select the same cluster again. */
    public String arguments() {
        StringBuilder text = new StringBuilder("--server " + serversText());
        forwards.forEach((node, address) ->
                text.append(" --forward ").append(node).append('=').append(address));
        return text.toString();
    }

    public String serversText() {
        return String.join(",", servers.stream().map(Address::toString).toList());
    }

    /** Returns the error message for a cluster that does not respond. */
    public String unreachable(String message, String reason) {
        return "no answer from " + serversText() + ": " + message + " [" + reason + "]"
                + "\nIs the cluster running? Name another server with --server or $KV_SERVER.";
    }
}
