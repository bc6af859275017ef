package io.kvcluster.client.cli.common;

import io.kvcluster.client.AccessErrors;
import io.kvcluster.client.Address;
import io.kvcluster.client.ClientReason;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options for connecting to a cluster. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ConnectionOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = {"-s", "--server"},
            split = ",",
            paramLabel = "HOST:PORT",
            defaultValue = "${env:KV_SERVER}",
            description =
                    "Comma-separated addresses of nodes or of a Service, used to discover the cluster. Default: $KV_SERVER, the files host and port of the credentials, or localhost:50051.")
    private @Nullable List<Address> servers;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "Timeout for each operation, including retries, from 1ms to 1h. Default: ${DEFAULT-VALUE}.")
    private Duration timeout;

    @Option(
            names = "--forward",
            split = ",",
            paramLabel = "NODE=HOST:PORT",
            description =
                    "Connect to NODE at HOST:PORT instead of its advertised address, for example through kubectl port-forward. Separate several nodes with commas.")
    private Map<String, Address> forwards = new LinkedHashMap<>();

    @Mixin
    private CredentialOptions credentials;

    private @Nullable ClusterRoute route;

    /** Makes the command reach its cluster through a route instead of an address. */
    public void use(ClusterRoute other) {
        route = other;
    }

    /** Returns the configuration that the options describe. It ignores a {@linkplain #use route}. */
    public KvClientConfig config() {
        return KvClientConfig.fromEnvironment(this::variable).withForwards(forwards);
    }

    /** The options override the environment. */
    private @Nullable String variable(String name) {
        return switch (name) {
            case "KV_SERVER" -> servers == null ? null : text(servers);
            case "KV_CREDENTIALS" -> credentials.directory().map(Path::toString).orElse(null);
            default -> credentials.isGiven() && credentials.directory().isPresent() ? null : System.getenv(name);
        };
    }

    private static String text(List<Address> addresses) {
        return String.join(",", addresses.stream().map(Address::toString).toList());
    }

    private KvClientConfig withCredentials(KvClientConfig config) {
        return credentials.directory().map(config::withCredentials).orElse(config);
    }

    /** Like {@link #open}, without warnings. */
    public KvClient connect() {
        if (route == null) {
            return KvClient.connect(config());
        }
        try {
            return credentials.isGiven() ? KvClient.connect(withCredentials(route.open())) : route.connect();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException(new IOException("interrupted", e));
        }
    }

    public KvClient open() {
        KvClient client = connect();
        warnAboutUnknownForwards(client);
        return client;
    }

    /**
     * Prints a warning for each {@code --forward} name that is not in the ring, when the ring arrives. A command that
     * finishes earlier prints nothing, because it has not used the forwards.
     */
    public void warnAboutUnknownForwards(KvClient client) {
        if (!forwards.isEmpty()) {
            client.onFirstRing(this::warnAboutForwardsNotIn);
        }
    }

    private void warnAboutForwardsNotIn(Ring ring) {
        List<String> members =
                ring.members().stream().map(Member::getName).distinct().sorted().toList();
        PrintWriter err = spec.commandLine().getErr();
        forwards.forEach((node, address) -> {
            if (!members.contains(node)) {
                err.println("kv: warning: --forward " + node + "=" + address + " is ignored because " + node
                        + " is not a member of the ring. Members: " + String.join(", ", members));
            }
        });
    }

    public Duration timeout() {
        return timeout;
    }

    public RequestOptions options(Level level) {
        return RequestOptions.DEFAULT.at(level).within(timeout);
    }

    /** Returns a command line for the same cluster, for use in hints. */
    public String command(String verb, String arguments) {
        StringBuilder text = new StringBuilder();
        if (route != null) {
            text.append(route.command(verb) + " " + arguments);
        } else {
            text.append("kv " + verb + " " + arguments + " --server " + serversText());
            forwards.forEach((node, address) ->
                    text.append(" --forward ").append(node).append('=').append(address));
        }
        credentials
                .directory()
                .filter(_ -> route == null || credentials.isGiven())
                .ifPresent(directory -> text.append(" --credentials ").append(directory));
        return text.toString();
    }

    public String serversText() {
        return route != null ? route.name() : text(config().seeds());
    }

    /** @throws IOException if the client receives no ring within the timeout */
    public Ring requireRing(KvClient client) throws IOException {
        return client.awaitRing(timeout()).orElseThrow(() -> new IOException(noRing(client)));
    }

    /** Returns the error message for a client that has not received a ring. */
    public String noRing(KvClient client) {
        return client.accessError()
                .or(client::discoveryError)
                .map(error -> unreachable(error.message(), error.reason()))
                .orElseGet(() -> "cannot reach " + serversText() + ": no ring was received within --timeout [NO_RING]"
                        + Remedies.of(ClientReason.NODE_UNREACHABLE.name(), false));
    }

    /** Returns the error message for a cluster that does not respond or rejects the client. */
    public String unreachable(String message, String reason) {
        // The message of an error that the client detected names the address.
        boolean named =
                Arrays.stream(ClientReason.values()).anyMatch(own -> own.name().equals(reason));
        String prefix = (AccessErrors.includes(reason) ? "no access to " : "cannot use ") + serversText() + ": ";
        return (named ? "" : prefix)
                + Remedies.explain(message, reason)
                + (Remedies.exist(reason) ? "" : Remedies.of(ClientReason.NODE_UNREACHABLE.name(), false));
    }
}
