package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Table;
import io.kvcluster.client.cli.common.Units;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "plan",
        mixinStandardHelpOptions = true,
        description = {
            "Preview the partition moves that a change would cause.",
            "The command changes nothing. Without a proposed change, it shows the remaining moves of the current rebalance.",
            "It queries the operator over HTTP, with the token in $KV_OPERATOR_TOKEN. On Kubernetes, kubectl kv plan supplies the address and the token."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class PlanCommand implements Callable<Integer> {
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--operator",
            paramLabel = "HOST:PORT",
            defaultValue = "${env:KV_OPERATOR:-localhost:8080}",
            description =
                    "HTTP address of the operator, or comma-separated addresses of its pods, which are tried in order. Default: $KV_OPERATOR, or localhost:8080.")
    private String operator;

    @Option(
            names = "--cluster",
            paramLabel = "NAMESPACE/NAME",
            description = "The KvCluster. Required if the operator manages more than one.")
    private @Nullable String cluster;

    @Option(names = "--replicas", paramLabel = "N", description = "Proposed number of members. Default: unchanged.")
    private @Nullable Integer replicas;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "Proposed number of replicas per partition. Default: unchanged.")
    private @Nullable Integer replicationFactor;

    @Option(
            names = "--zones",
            paramLabel = "ZONE,…",
            description = "Proposed zones, which must include the current ones. Default: unchanged.")
    private @Nullable String zones;

    @Option(
            names = "--replace",
            paramLabel = "MEMBER,…",
            description = "Members to replace with an empty volume, by pod name or store ID.")
    private @Nullable String replace;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws Exception {
        Map<String, String> change = new LinkedHashMap<>();
        put(change, "replicas", replicas);
        put(change, "replicationFactor", replicationFactor);
        put(change, "zones", zones);
        put(change, "replace", replace);
        JsonNode plan = OperatorHttp.getFromAny(List.of(operator.split(",", -1)), path(), change);
        output.result(plan, out -> print(plan, out));
        output.hint("Nothing was changed. To apply the plan, update the KvCluster: kubectl scale kvc "
                + plan.path("cluster").asText() + " --replicas=N, or kubectl edit");
        return ExitCode.OK;
    }

    private static void put(Map<String, String> change, String name, @Nullable Object value) {
        if (value != null) {
            change.put(name, String.valueOf(value));
        }
    }

    private String path() {
        if (cluster == null) {
            return "/plan";
        }
        String[] parts = cluster.split("/", -1);
        if (parts.length != 2
                || !NAME.matcher(parts[0]).matches()
                || !NAME.matcher(parts[1]).matches()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--cluster is '" + cluster + "', but must be NAMESPACE/NAME, as in default/demo");
        }
        return "/clusters/" + parts[0] + "/" + parts[1] + "/plan";
    }

    private void print(JsonNode plan, PrintWriter out) {
        out.printf(
                "%s/%s at epoch %d, to %s%n%n",
                plan.path("namespace").asText(),
                plan.path("cluster").asText(),
                plan.path("ringEpoch").asLong(),
                // The operator stores and compares this text, so it is reworded only for display.
                plan.path("goal").asText().replaceFirst("(\\d+) copies", "replication factor $1"));
        out.printf(
                "%d of %d partitions move, %s to copy, about %s%n",
                plan.path("partitionsToMove").asInt(),
                plan.path("partitions").asInt(),
                Units.count(plan.path("copies").asInt(), "replica"),
                Units.bytes(plan.path("bytes").asLong()));
        out.printf(
                "every partition keeps at least %s during the rebalance; %s afterwards%n",
                Units.count(plan.path("lowestCopies").asInt(), "replica"),
                Units.count(plan.path("distinctReplicaSets").asInt(), "distinct replica set"));
        if (plan.path("partitionsMoving").asInt() > 0) {
            out.printf(
                    "%d partitions are already moving; the plan starts from their target replicas%n",
                    plan.path("partitionsMoving").asInt());
        }
        out.println();
        Table table = new Table("MEMBER", "CHANGE", "+REPLICAS ADDED", "+REPLICAS REMOVED", "+EST. DATA RECEIVED");
        for (JsonNode member : plan.path("members")) {
            table.row(
                    member.path("name").asText(),
                    member.path("becomes").asText().toLowerCase(java.util.Locale.ROOT),
                    member.path("gets").asInt(),
                    member.path("gives").asInt(),
                    Units.bytes(member.path("bytes").asLong()));
        }
        table.print(out);
        for (JsonNode obstacle : plan.path("obstacles")) {
            out.printf("%nthe change would be blocked: %s%n", obstacle.asText());
        }
        if (plan.path("stale").asBoolean()) {
            out.printf(
                    "%nthe plan may be stale: the operator last observed the cluster at %s, %s%n",
                    plan.path("observedAt").asText(), plan.path("staleBecause").asText());
        }
    }
}
