package io.kvcluster.client;

import io.kvcluster.security.Credentials;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.Token;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link KvClient}. Start with {@link #fromEnvironment()} or {@link #of}. The constructors and the {@code with} methods throw
 * {@link IllegalArgumentException} for a value that is out of range.
 *
 * @param seeds 1 to 32 addresses, used for discovery and whenever the nodes' advertised addresses are unreachable
 * @param nodePort the gRPC port of nodes whose advertised address has none, 1 to 65535
 * @param channelsPerNode connections per node, 1 to 16; each carries about 10,000 operations per second
 * @param networkThreads I/O threads, 1 to 64; they also run the continuations of futures, which must not block
 * @param maxInFlight the maximum number of pending operations, 1 to 1,000,000; further operations fail with {@link
 *     ClientReason#CLIENT_OVERLOADED}
 * @param sessions whether to multiplex operations over one streaming RPC per connection, which uses less CPU than one
 *     RPC per operation
 * @param forwards addresses to use instead of the advertised ones, by node name
 * @param credentials the TLS settings and the identity; empty for plaintext
 */
public record KvClientConfig(
        List<Address> seeds,
        int nodePort,
        int channelsPerNode,
        int networkThreads,
        int maxInFlight,
        boolean sessions,
        Map<String, Address> forwards,
        Optional<CredentialSource> credentials) {
    public static final int DEFAULT_PORT = 50_051;
    public static final int MOST_CHANNELS_PER_NODE = 16;
    public static final int MOST_NETWORK_THREADS = 64;

    public KvClientConfig {
        seeds = List.copyOf(seeds);
        forwards = Map.copyOf(forwards);
        check("seeds", seeds.size(), 1, 32);
        check("nodePort", nodePort, 1, 65_535);
        check("channelsPerNode", channelsPerNode, 1, MOST_CHANNELS_PER_NODE);
        check("networkThreads", networkThreads, 1, MOST_NETWORK_THREADS);
        check("maxInFlight", maxInFlight, 1, 1_000_000);
    }

    /** Creates a configuration without credentials. */
    public KvClientConfig(
            List<Address> seeds,
            int nodePort,
            int channelsPerNode,
            int networkThreads,
            int maxInFlight,
            boolean sessions,
            Map<String, Address> forwards) {
        this(seeds, nodePort, channelsPerNode, networkThreads, maxInFlight, sessions, forwards, Optional.empty());
    }

    /** Creates a configuration without forwards and credentials. */
    public KvClientConfig(
            List<Address> seeds,
            int nodePort,
            int channelsPerNode,
            int networkThreads,
            int maxInFlight,
            boolean sessions) {
        this(seeds, nodePort, channelsPerNode, networkThreads, maxInFlight, sessions, Map.of());
    }

    /**
     * Returns the default configuration: port 50051, one connection per node, sessions enabled and at most 10,000
     * operations in flight. It uses one network thread with up to two CPUs, and two threads otherwise.
     */
    public static KvClientConfig of(Address... seeds) {
        int threads = networkThreads(Runtime.getRuntime().availableProcessors());
        return new KvClientConfig(List.of(seeds), DEFAULT_PORT, 1, threads, 10_000, true);
    }

    /**
     * Returns the default configuration for these environment variables. An empty one counts as unset.
     *
     * <ul>
     *   <li>{@code KV_CREDENTIALS} names a {@linkplain #withCredentials(Path) credentials directory}, such as the mounted
     *       application Secret.
     *   <li>{@code KV_PLAINTEXT_TOKEN} has the {@linkplain #withPlaintextToken token of a standalone node} instead.
     *   <li>{@code KV_SERVER} has one or more addresses, separated by commas. The default is the address in the
     *       credentials directory, and otherwise {@code localhost:50051}.
     * </ul>
     *
     * @throws IllegalArgumentException if a variable is invalid
     */
    public static KvClientConfig fromEnvironment() {
        return fromEnvironment(System::getenv);
    }

    /**
     * Like {@link #fromEnvironment()}, with another source of the variables, such as Spring's {@code Environment}.
     *
     * @param variables returns the value of a variable, or null
     */
    public static KvClientConfig fromEnvironment(Function<String, @Nullable String> variables) {
        return new ClientVariables(variables).config();
    }

    /**
     * Returns the default configuration for a credentials directory that also has the files {@code host} and {@code port},
     * such as the mounted application Secret. See {@link #withCredentials(Path)}.
     *
     * @throws IllegalArgumentException if the directory has no valid address
     */
    public static KvClientConfig fromCredentials(Path directory) {
        Address server = Address.inCredentials(directory)
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                directory
                                        + " must have the files host and port; add them, or use KvClientConfig.of and withCredentials"));
        return of(server).withCredentials(directory);
    }

    /**
     * A single thread batches more operations per message and wakes up less often than two, but could become the
     * bottleneck with more CPUs.
     */
    static int networkThreads(int processors) {
        return processors <= 2 ? 1 : 2;
    }

    /** Returns a copy with this default gRPC port, 1 to 65535. */
    public KvClientConfig withNodePort(int port) {
        return new KvClientConfig(
                seeds, port, channelsPerNode, networkThreads, maxInFlight, sessions, forwards, credentials);
    }

    /** Returns a copy with this number of connections per node, 1 to 16. */
    public KvClientConfig withChannelsPerNode(int channels) {
        return new KvClientConfig(
                seeds, nodePort, channels, networkThreads, maxInFlight, sessions, forwards, credentials);
    }

    /** Returns a copy with this number of network threads, 1 to 64. */
    public KvClientConfig withNetworkThreads(int threads) {
        return new KvClientConfig(
                seeds, nodePort, channelsPerNode, threads, maxInFlight, sessions, forwards, credentials);
    }

    /** Returns a copy with this limit on pending operations, 1 to 1,000,000. */
    public KvClientConfig withMaxInFlight(int operations) {
        return new KvClientConfig(
                seeds, nodePort, channelsPerNode, networkThreads, operations, sessions, forwards, credentials);
    }

    /** Returns a copy with sessions disabled, so that each operation uses its own RPC. */
    public KvClientConfig withoutSessions() {
        return new KvClientConfig(
                seeds, nodePort, channelsPerNode, networkThreads, maxInFlight, false, forwards, credentials);
    }

    /**
     * Returns a copy that overrides the nodes' advertised addresses, for example with forwarded ports.
     *
     * @param addresses the address to use for each node, by node name
     */
    public KvClientConfig withForwards(Map<String, Address> addresses) {
        return new KvClientConfig(
                seeds, nodePort, channelsPerNode, networkThreads, maxInFlight, sessions, addresses, credentials);
    }

    /**
     * Returns a copy that connects with TLS. The directory contains {@code server-name}, usually {@code ca.crt}, and
     * as the identity either {@code token}, or {@code tls.crt} and {@code tls.key}. The client reads it in {@link
     * KvClient#connect} and then every second. While the files are invalid, it keeps the previous ones. It also uses
     * the previous token with a node that does not accept the new one yet. Other files are ignored.
     */
    public KvClientConfig withCredentials(Path directory) {
        return with(new CredentialSource.Directory(directory));
    }

    /** Returns a copy that connects with TLS and these credentials, which are never reloaded. */
    public KvClientConfig withCredentials(Credentials fixed) {
        return with(new CredentialSource.Fixed(fixed));
    }

    /**
     * Returns a copy that sends this token without TLS, as a standalone node expects it. Anyone who can observe the
     * network can read the token.
     */
    public KvClientConfig withPlaintextToken(String token) {
        try {
            return with(new CredentialSource.PlaintextToken(Token.parse("the plaintext token", token)));
        } catch (InvalidSecurityFileException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private KvClientConfig with(CredentialSource source) {
        return new KvClientConfig(
                seeds, nodePort, channelsPerNode, networkThreads, maxInFlight, sessions, forwards, Optional.of(source));
    }

    private static void check(String name, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " is " + value + ", but must be " + min + ".." + max);
        }
    }
}
