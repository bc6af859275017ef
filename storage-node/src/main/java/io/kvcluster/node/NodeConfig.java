package io.kvcluster.node;

import io.kvcluster.node.storage.log.Durability;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The node's settings, read once from environment variables and validated together.
 *
 * @param address the host name by which the ring and peers know this node
 * @param ringFile the mounted ring.json, a fallback for PushRing; null for none
 * @param resolverDir directory of conflict resolver jars; need not exist
 * @param durability when a write is acknowledged
 * @param loops number of core loops; partition p belongs to loop p mod loops
 * @param leaderGrpcPort port on which writes are forwarded to the single leader; 0 for none
 * @param leaderHttpPort the same for HTTP
 * @param allowedOrigins additional browser origins that may use the HTTP port, in lower case
 * @param experimentFile fault injection file for tests; null disables fault injection
 */
record NodeConfig(
        String cluster,
        String name,
        String zone,
        String address,
        String bindAddress,
        Path dataDir,
        @Nullable Path ringFile,
        @Nullable Path experimentFile,
        Path resolverDir,
        Durability durability,
        int partitions,
        int loops,
        int shutdownGraceMillis,
        int suspectAfterMillis,
        int electionTimeoutMillis,
        int clientPort,
        int peerPort,
        int httpPort,
        int leaderGrpcPort,
        int leaderHttpPort,
        Set<String> allowedOrigins) {

    private static final Pattern ORIGIN = Pattern.compile("https?://[^/\\s?#]+");
    private static final Pattern DNS_NAME = Pattern.compile("[a-z0-9]([-a-z0-9.]*[a-z0-9])?");

    /** Lists every invalid setting, each with the variable, the value and the rule. */
    static final class Invalid extends Exception {
        Invalid(List<String> problems) {
            super(String.join("\n", problems));
        }
    }

    static NodeConfig from(Map<String, String> environment) throws Invalid {
        Reader read = new Reader(environment);
        NodeConfig config = new NodeConfig(
                read.name("KV_CLUSTER"),
                read.name("KV_NODE_NAME"),
                read.text("KV_ZONE", ""),
                read.name("KV_ADDRESS"),
                read.text("KV_BIND_ADDRESS", "0.0.0.0"),
                Path.of(read.text("KV_DATA_DIR", "/data")),
                read.path("KV_RING_FILE"),
                read.path("KV_EXPERIMENT_FILE"),
                Path.of(read.text("KV_RESOLVER_DIR", "/resolvers")),
                read.durability(),
                read.partitions(),
                read.number("KV_LOOPS", defaultLoops(), 1, 64),
                read.number("KV_SHUTDOWN_GRACE_MILLIS", 10_000, 0, 600_000),
                read.number("KV_SUSPECT_AFTER_MILLIS", 2_000, 500, 600_000),
                read.number("KV_ELECTION_TIMEOUT_MILLIS", 500, 500, 30_000),
                read.number("KV_CLIENT_PORT", 50051, 0, 65_535),
                read.number("KV_PEER_PORT", 50052, 0, 65_535),
                read.number("KV_HTTP_PORT", 8080, 0, 65_535),
                read.number("KV_LEADER_GRPC_PORT", 0, 0, 65_535),
                read.number("KV_LEADER_HTTP_PORT", 0, 0, 65_535),
                read.origins());
        if (!read.problems.isEmpty()) {
            throw new Invalid(read.problems);
        }
        return config;
    }

    /** One loop per two CPUs leaves capacity for the log writer, the network and garbage collection. */
    private static int defaultLoops() {
        return Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8);
    }

    private static final class Reader {
        private final Map<String, String> environment;
        private final List<String> problems = new ArrayList<>();

        Reader(Map<String, String> environment) {
            this.environment = environment;
        }

        String text(String variable, String absent) {
            String value = environment.get(variable);
            return value == null || value.isBlank() ? absent : value.strip();
        }

        String name(String variable) {
            String value = text(variable, "");
            if (value.isEmpty()) {
                problems.add(variable + " is not set: it is required");
            } else if (value.length() > 253 || !DNS_NAME.matcher(value).matches()) {
                problems.add(
                        variable + " is \"" + value + "\": it must be a DNS name of at most 253 lower-case characters");
            }
            return value;
        }

        @Nullable Path path(String variable) {
            String value = text(variable, "");
            return value.isEmpty() ? null : Path.of(value);
        }

        int number(String variable, int absent, int min, int max) {
            String value = text(variable, Integer.toString(absent));
            try {
                int number = Integer.parseInt(value);
                if (number >= min && number <= max) {
                    return number;
                }
            } catch (NumberFormatException e) {
                // reported below, like a value that is out of range
            }
            problems.add(variable + " is \"" + value + "\": it must be a whole number from " + min + " to " + max);
            return absent;
        }

        Set<String> origins() {
            Set<String> origins = new LinkedHashSet<>();
            for (String origin :
                    text("KV_ALLOWED_ORIGINS", "").toLowerCase(Locale.ROOT).split("[,\\s]+")) {
                if (origin.equals("*") || ORIGIN.matcher(origin).matches()) {
                    origins.add(origin);
                } else if (!origin.isEmpty()) {
                    problems.add("KV_ALLOWED_ORIGINS contains \"" + origin
                            + "\": it must be *, or origins such as https://shop.example:8443, separated by commas");
                }
            }
            return origins;
        }

        int partitions() {
            int partitions = number("KV_PARTITIONS", 64, 8, 1024);
            if (Integer.bitCount(partitions) != 1) {
                problems.add("KV_PARTITIONS is \"" + partitions + "\": it must be a power of two from 8 to 1024");
            }
            return partitions;
        }

        Durability durability() {
            try {
                return Durability.parse(text("KV_DURABILITY", "Fsync"));
            } catch (IllegalArgumentException wrong) {
                problems.add("KV_DURABILITY is invalid: " + wrong.getMessage());
                return new Durability.Fsync();
            }
        }
    }
}
