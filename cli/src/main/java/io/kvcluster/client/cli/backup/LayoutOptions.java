package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options in which a restored cluster may differ from its source. The API server validates the result. */
final class LayoutOptions {
    private static final String SINGLE_LEADER = "SingleLeader";
    private static final List<String> MODES = List.of("Leaderless", SINGLE_LEADER);
    /** The CRD's default for both replicas and replicationFactor. */
    private static final int DEFAULT_COUNT = 3;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Number of members. If it is less than the number of zones, the first zones are used.")
    private @Nullable Integer replicas;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "Number of replicas per partition. Default: unchanged, if --replicas and --mode allow it.")
    private @Nullable Integer replicationFactor;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "Number of partitions, a power of two from 8 to 1024.")
    private @Nullable Integer partitions;

    @Option(names = "--mode", paramLabel = "MODE", description = "Replication mode: Leaderless or SingleLeader.")
    private @Nullable String mode;

    /** Applies the options, and adjusts the fields that they would otherwise contradict. */
    void applyTo(ObjectNode spec) {
        if (mode != null) {
            spec.put(
                    "mode",
                    MODES.stream()
                            .filter(mode::equalsIgnoreCase)
                            .findFirst()
                            .orElseThrow(() -> new IllegalArgumentException(
                                    "--mode is '" + mode + "', but must be Leaderless or SingleLeader")));
        }
        if (partitions != null) {
            spec.put("partitions", partitions);
        }
        if (mode == null && replicas == null && replicationFactor == null) {
            return;
        }
        boolean singleLeader = spec.path("mode").asText().equals(SINGLE_LEADER);
        int oldFactor = spec.path("replicationFactor").asInt(DEFAULT_COUNT);
        int members = replicas != null
                ? replicas
                : singleLeader && replicationFactor != null
                        ? replicationFactor
                        : spec.path("replicas").asInt(DEFAULT_COUNT);
        int factor =
                replicationFactor != null ? replicationFactor : singleLeader ? members : Math.min(oldFactor, members);
        spec.put("replicas", members).put("replicationFactor", factor);
        if (factor != oldFactor) {
            spec.remove("quorums");
        }
        if (spec.at("/topology/zones") instanceof ArrayNode zones) {
            while (zones.size() > Math.max(1, members)) {
                zones.remove(zones.size() - 1);
            }
        }
    }
}
