package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.AccessErrors;
import io.kvcluster.client.Address;
import io.kvcluster.client.ClientReason;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.PrefixReadException;
import io.kvcluster.client.bulk.ClusterComparison;
import io.kvcluster.client.bulk.ClusterComparison.Difference;
import io.kvcluster.client.bulk.ClusterComparison.Value;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.ProgressLine;
import io.kvcluster.client.cli.common.Table;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Implements {@code kv verify --against}. */
final class EqualClusters {
    private static final int SHOWN = 50;

    private final KvClient client;
    private final ConnectionOptions connection;
    private final Output output;

    EqualClusters(KvClient client, ConnectionOptions connection, Output output) {
        this.client = client;
        this.connection = connection;
        this.output = output;
    }

    /**
     * @param limit how long a key may differ before it is reported
     * @return the exit code
     */
    int call(KvClientConfig against, Duration limit) throws InterruptedException {
        try {
            return compare(against, limit);
        } catch (IOException e) {
            throw new Errors.CommandFailure(
                    ExitCode.UNKNOWN, "the comparison is incomplete: " + e.getMessage() + remedy(e));
        }
    }

    private String remedy(IOException error) {
        if (!(error.getCause() instanceof PrefixReadException read)) {
            return "";
        }
        return AccessErrors.includes(read.reason())
                ? "\nThe comparison needs the permission Read on all keys of both clusters"
                : "\nEach page of keys must be read within --timeout (" + Units.duration(connection.timeout())
                        + "). Check kv status for that cluster, or increase --timeout";
    }

    private int compare(KvClientConfig config, Duration limit) throws IOException, InterruptedException {
        String address = config.seeds().stream().map(Address::toString).collect(Collectors.joining(","));
        Ring ring = servingRing(client, "--server " + connection.serversText(), "--credentials");
        Ring otherRing;
        try (KvClient probe = KvClient.connect(config)) {
            otherRing = servingRing(probe, "--against " + address, "--against-credentials");
        }
        if (ring.clusterId().equals(otherRing.clusterId())) {
            throw new IllegalArgumentException(
                    "--server " + connection.serversText() + " and --against " + address + " lead to the same cluster, "
                            + ring.cluster() + " (ID " + ring.clusterId() + "). To compare its replicas, use --equal");
        }
        boolean sameName = ring.cluster().equals(otherRing.cluster());
        String name = sameName ? connection.serversText() : ring.cluster();
        String otherName = sameName ? address : otherRing.cluster();
        try (KvClient other = KvClient.connect(throughSeeds(config, otherRing))) {
            ClusterComparison comparison = new ClusterComparison(
                    new ClusterComparison.Side(name, client),
                    new ClusterComparison.Side(otherName, other),
                    connection.timeout(),
                    limit);
            long begin = System.nanoTime();
            ClusterComparison.Result result;
            try (ProgressLine _ =
                    ProgressLine.start(output.err(), () -> Units.count(comparison.compared(), "key") + " compared")) {
                result = comparison.run();
            }
            report(result, name, otherName, Duration.ofNanos(System.nanoTime() - begin));
            if (result.differences().isEmpty()) {
                return ExitCode.OK;
            }
            return result.differences().stream().anyMatch(each -> each.failure().isEmpty())
                    ? ExitCode.FAILED
                    : ExitCode.UNKNOWN;
        }
    }

    private Ring servingRing(KvClient of, String option, String credentialsOption) throws IOException {
        Ring ring = of.awaitRing(connection.timeout())
                .orElseThrow(() -> new IOException(of.accessError()
                        .map(error -> "no access to " + option + ": " + error.message() + " [" + error.reason() + "]"
                                + (error.reason().equals(ClientReason.WRONG_PORT.name())
                                        ? ""
                                        : "\nCheck " + credentialsOption))
                        .orElse("no ring received from " + option + " within " + Units.duration(connection.timeout())
                                + ": check that the cluster is running and has a ring, or increase --timeout"
                                + of.discoveryError()
                                        .map(error -> "\n" + error.message() + " [" + error.reason() + "]")
                                        .orElse(""))));
        if (ring.isLoading()) {
            throw new IOException(ring.cluster() + " (" + option + ") is still loading its "
                    + (ring.link().isSecondary() ? "initial copy" : "restore") + " and serves no reads yet");
        }
        return ring;
    }

    /** The pod addresses of another network can also exist in this one, where they may lead to the first cluster. */
    private static KvClientConfig throughSeeds(KvClientConfig config, Ring ring) {
        Map<String, Address> forwards = new HashMap<>();
        for (Member member : ring.members()) {
            forwards.put(
                    member.getName(),
                    config.seeds().get(member.getIndex() % config.seeds().size()));
        }
        return config.withForwards(forwards);
    }

    private void report(ClusterComparison.Result result, String name, String otherName, Duration elapsed) {
        List<Difference> differences = result.differences();
        long unreadable =
                differences.stream().filter(each -> !each.failure().isEmpty()).count();
        long different = differences.size() - unreadable;
        ObjectNode json = Output.object()
                .put("equal", differences.isEmpty())
                .put("cluster", name)
                .put("against", otherName);
        json.put("keys", result.compared())
                .put("different", different)
                .put("unreadable", unreadable)
                .put("changing", result.changing());
        json.put("complete", result.complete()).put("seconds", elapsed.toMillis() / 1e3);
        ArrayNode findings = json.putArray("findings");
        differences.forEach(difference -> write(difference, findings.addObject()));
        output.result(json, out -> {
            print(differences, name, otherName, out);
            out.printf(
                    "%s in %s and %s, compared in %s: %s%s%s%s%n",
                    Units.count(result.compared(), "key"),
                    name,
                    otherName,
                    Units.duration(elapsed),
                    differences.isEmpty() ? "no differences" : Units.count(different) + " DIFFERENT",
                    unreadable > 0 ? ", " + Units.count(unreadable) + " unreadable" : "",
                    result.changing() > 0
                            ? "; " + Units.count(result.changing()) + " kept changing in both clusters"
                            : "",
                    result.complete() ? "" : "; stopped early");
        });
        differences.stream()
                .map(Difference::failure)
                .filter(failure -> !failure.isEmpty())
                .findFirst()
                .ifPresent(failure ->
                        output.hint("A read failed in " + failure + ". Check kv status, then verify again."));
        if (different > 0) {
            output.hint(
                    "Linked clusters differ while the link is down or lagging. See the condition Linked: kubectl describe kvclusters");
        }
    }

    private static void write(Difference difference, ObjectNode json) {
        KeyText.write(json, difference.key());
        json.put("finding", finding(difference)).put("detail", difference.failure());
        ArrayNode versions = json.putArray("versions");
        ArrayNode otherVersions = json.putArray("againstVersions");
        versions(difference.first()).forEach(versions::add);
        versions(difference.second()).forEach(otherVersions::add);
    }

    private static void print(List<Difference> differences, String name, String otherName, PrintWriter out) {
        if (differences.isEmpty()) {
            return;
        }
        Table table = new Table("KEY", "FINDING", "VERSION IN " + name, "VERSION IN " + otherName);
        differences.stream()
                .limit(SHOWN)
                .forEach(difference -> table.row(
                        KeyText.abbreviated(difference.key()),
                        finding(difference),
                        cell(difference.first()),
                        cell(difference.second())));
        table.print(out);
        if (differences.size() > SHOWN) {
            out.println("… and " + Units.count(differences.size() - SHOWN) + " more; see -o json");
        }
    }

    private static String finding(Difference difference) {
        if (!difference.failure().isEmpty()) {
            return "unreadable";
        }
        if (difference.first().isEmpty() || difference.second().isEmpty()) {
            return difference.first().isEmpty() ? "extra" : "missing";
        }
        return versions(difference.first()).equals(versions(difference.second())) ? "value" : "version";
    }

    private static String cell(List<Value> values) {
        return values.isEmpty() ? "-" : String.join(",", versions(values));
    }

    /** Versions exceed 2^53, so JSON has them as strings. */
    private static List<String> versions(List<Value> values) {
        return values.stream()
                .map(value -> Long.toUnsignedString(value.version()))
                .toList();
    }
}
