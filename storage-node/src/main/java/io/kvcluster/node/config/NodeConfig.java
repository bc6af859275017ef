package io.kvcluster.node.config;

import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.security.AllowedHosts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node's settings, read once from environment variables and validated together.
 *
 * @param address the host name by which the ring and peers know this node
 * @param ringFile the mounted ring.json, a fallback for PushRing; null for none
 * @param securityDir the mounted security volume; null for plaintext without access control
 * @param resolverDir directory of conflict resolver jars; need not exist
 * @param durability when a write is acknowledged
 * @param loops number of core loops; partition p belongs to loop p mod loops
 * @param warmUpSeconds time limit of the warm-up; 0 disables it
 * @param leaderGrpcPort port on which writes are forwarded to the single leader; 0 for none
 * @param leaderHttpPort the same for HTTP
 * @param httpsPort open only while clientAuth is Permissive or Required
 * @param leaderHttpsPort the same for the single leader; 0 for none
 * @param allowedOrigins additional browser origins that may use the HTTP port, in lower case
 * @param allowedHosts the Host headers that anonymous callers may send, besides {@link #ownNames}
 * @param experimentFile fault injection file for tests; null disables fault injection
 * @param backup where and how the node archives its partitions
 * @param restore the archive from which a new cluster is loaded
 * @param standalone empty for a member of a cluster
 */
public record NodeConfig(
        String cluster,
        String name,
        String zone,
        String address,
        String bindAddress,
        Path dataDir,
        @Nullable Path ringFile,
        @Nullable Path securityDir,
        @Nullable Path experimentFile,
        Path resolverDir,
        Durability durability,
        int partitions,
        int loops,
        int shutdownGraceMillis,
        int suspectAfterMillis,
        int electionTimeoutMillis,
        int idempotencyPeriodSeconds,
        int warmUpSeconds,
        int clientPort,
        int peerPort,
        int httpPort,
        int leaderGrpcPort,
        int leaderHttpPort,
        int httpsPort,
        int leaderHttpsPort,
        Set<String> allowedOrigins,
        AllowedHosts allowedHosts,
        Optional<BackupConfig> backup,
        Optional<ArchiveLocation> restore,
        Optional<RespConfig> resp,
        Optional<StandaloneConfig> standalone) {
    private static final Pattern POD_ADDRESS = Pattern.compile(".*\\.(?<namespace>[^.]+)\\.svc");

    /** Lists every invalid setting, each with the variable, the value and the rule. */
    public static final class Invalid extends Exception {
        Invalid(List<String> problems) {
            super(String.join("\n", problems));
        }
    }

    public static NodeConfig from(Map<String, String> environment) throws Invalid {
        Variables read = new Variables(environment);
        Optional<StandaloneConfig> standalone = StandaloneConfig.read(read);
        NodeConfig config = new NodeConfig(
                read.name("KV_CLUSTER"),
                read.name("KV_NODE_NAME"),
                read.text("KV_ZONE", ""),
                read.name("KV_ADDRESS"),
                read.text("KV_BIND_ADDRESS", "0.0.0.0"),
                Path.of(read.text("KV_DATA_DIR", "/data")),
                read.path("KV_RING_FILE"),
                read.path("KV_SECURITY_DIR"),
                read.path("KV_EXPERIMENT_FILE"),
                Path.of(read.text("KV_RESOLVER_DIR", "/resolvers")),
                read.durability(),
                read.partitions(),
                read.number("KV_LOOPS", defaultLoops(), 1, 64),
                read.number("KV_SHUTDOWN_GRACE_MILLIS", 10_000, 0, 600_000),
                read.number("KV_SUSPECT_AFTER_MILLIS", 2_000, 500, 600_000),
                read.number("KV_ELECTION_TIMEOUT_MILLIS", 500, 500, 30_000),
                read.number("KV_IDEMPOTENCY_PERIOD_SECONDS", 600, 600, 604_800),
                read.number("KV_WARM_UP_SECONDS", 120, 0, 600),
                read.number("KV_CLIENT_PORT", 50051, 0, 65_535),
                read.number("KV_PEER_PORT", 50052, 0, 65_535),
                read.number("KV_HTTP_PORT", 8080, 0, 65_535),
                read.number("KV_LEADER_GRPC_PORT", 0, 0, 65_535),
                read.number("KV_LEADER_HTTP_PORT", 0, 0, 65_535),
                read.number("KV_HTTPS_PORT", 8443, 0, 65_535),
                read.number("KV_LEADER_HTTPS_PORT", 0, 0, 65_535),
                read.origins(),
                read.hosts(),
                BackupConfig.read(read),
                ArchiveLocation.read(read, "KV_RESTORE"),
                RespConfig.read(read),
                standalone);
        if (!read.problems().isEmpty()) {
            throw new Invalid(read.problems());
        }
        return config;
    }

    /** Returns the names of this pod and of the cluster's Services, with and without the namespace. */
    public List<String> ownNames() {
        Stream<String> names =
                Stream.of(cluster, cluster + "-leader", cluster + "-nodes", name, name + "." + cluster + "-nodes");
        Matcher pod = POD_ADDRESS.matcher(address);
        if (pod.matches()) {
            names = names.flatMap(each -> Stream.of(each, each + "." + pod.group("namespace")));
        }
        return Stream.concat(names, Stream.of(address)).toList();
    }

    /** One loop per two CPUs leaves capacity for the log writer, the network and garbage collection. */
    private static int defaultLoops() {
        return Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8);
    }
}
