package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.ring.Ring;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = {
            "Show whether the cluster is healthy, and any problems.",
            "The exit code is 1 if some partitions cannot serve quorum reads and writes, or while a restore or a new secondary is loading data."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class StatusCommand implements Callable<Integer> {
    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Option(
            names = "--detailed-exit-codes",
            description = "Exit with 4 instead of 1 if the cluster responds but some partitions cannot serve.")
    private boolean detailed;

    @Option(
            names = "--details",
            description =
                    "Also show the ring, the default settings and the progress of repair. JSON and YAML always have them.")
    private boolean details;

    @Override
    public Integer call() {
        try (KvClient client = connection.open()) {
            ClusterView cluster = ClusterQueries.of(client, connection);
            RepairOverview repair = RepairOverview.of(client, cluster.nodes(), connection.timeout(), false);
            output.result(json(cluster, repair), out -> {
                out.println(cluster.ring().cluster() + " is " + verdict(cluster, repair));
                print(cluster, out);
                if (details) {
                    repair.printDetails(out);
                }
                repair.problems(cluster).forEach(out::println);
            });
            if (cluster.membersUp() < cluster.nodes().size()) {
                output.hint("For details, run kv nodes and kubectl describe kvclusters");
            }
            boolean serving =
                    !cluster.ring().isLoading() && cluster.withoutMajority() == 0 && cluster.withoutSpace() == 0;
            int notServing = detailed ? ExitCode.NEGATIVE : ExitCode.FAILED;
            return serving ? ExitCode.OK : notServing;
        }
    }

    private static ObjectNode json(ClusterView cluster, RepairOverview repair) {
        Ring ring = cluster.ring();
        ObjectNode json = Output.object();
        json.put("cluster", ring.cluster()).put("clusterId", ring.clusterId()).put("epoch", ring.epoch());
        json.put("partitions", ring.partitions())
                .put("replicationFactor", ring.replicas(0).size());
        json.put("defaultConsistency", ring.defaults().getConsistency());
        json.put("conflictResolution", ring.defaults().getConflictResolution());
        json.put("durability", ring.defaults().getDurability());
        json.put("members", cluster.nodes().size()).put("membersUp", cluster.membersUp());
        json.put("loading", ring.isLoading());
        json.put("readOnly", ring.isReadOnly());
        if (ring.link().exists()) {
            json.set("link", LinkSummary.json(ring.link()));
        }
        json.put("degradedPartitions", cluster.degraded());
        json.put("partitionsWithoutMajority", cluster.withoutMajority());
        json.put("partitionsWithoutSpace", cluster.withoutSpace());
        json.set("diskFull", Output.JSON.valueToTree(cluster.fullDisks()));
        json.set("warmingUp", Output.JSON.valueToTree(cluster.warmingUp()));
        json.put("asked", cluster.reportedBy());
        json.set(
                "down",
                Output.JSON.valueToTree(cluster.nodes().stream()
                        .filter(node -> !node.getUp())
                        .map(NodeView::getName)
                        .toList()));
        json.set("repair", repair.json());
        return json;
    }

    private void print(ClusterView cluster, PrintWriter out) {
        Ring ring = cluster.ring();
        out.printf(
                "members      %d of %d up%s%s%n",
                cluster.membersUp(),
                cluster.nodes().size(),
                down(cluster),
                cluster.warmingUp().isEmpty() ? "" : "; warming up: " + String.join(", ", cluster.warmingUp()));
        LinkSummary.print(ring, out);
        if (!cluster.fullDisks().isEmpty()) {
            out.println("disks        full: " + String.join(", ", cluster.fullDisks())
                    + "; delete keys or increase spec.storage.size");
        }
        out.println("keys         " + keys(cluster));
        if (details) {
            out.printf(
                    "cluster      %s, ring epoch %d, reported by %s%n",
                    ring.cluster(), ring.epoch(), cluster.reportedBy());
            out.printf(
                    "partitions   %d, %d replicas each; default level %s, %s, %s%n",
                    ring.partitions(),
                    ring.replicas(0).size(),
                    ring.defaults().getConsistency(),
                    ring.defaults().getConflictResolution(),
                    ring.defaults().getDurability());
        }
    }

    private String verdict(ClusterView cluster, RepairOverview repair) {
        String verdict;
        if (cluster.ring().isLoading()) {
            verdict = "yellow,bold loading data";
        } else if (cluster.withoutMajority() == cluster.ring().partitions()) {
            verdict = "red,bold unavailable";
        } else if (cluster.withoutMajority() > 0 || cluster.withoutSpace() > 0) {
            verdict = "red,bold partly unavailable";
        } else if (cluster.membersUp() < cluster.nodes().size()
                || !cluster.fullDisks().isEmpty()
                || !repair.problems(cluster).isEmpty()) {
            verdict = "yellow,bold degraded";
        } else {
            verdict = "green,bold healthy";
        }
        return output.ansi().string("@|" + verdict + "|@");
    }

    private static String down(ClusterView cluster) {
        String names = String.join(
                ", ",
                cluster.nodes().stream()
                        .filter(node -> !node.getUp())
                        .map(NodeView::getName)
                        .toList());
        return names.isEmpty() ? "" : "; down: " + names;
    }

    private String keys(ClusterView cluster) {
        if (cluster.ring().isLoading()) {
            String source = cluster.ring().link().isSecondary()
                    ? "the initial copy from the primary is complete"
                    : "the restore has loaded its data";
            return output.ansi()
                    .string("@|yellow,bold none served until " + source + "; see kubectl describe kvclusters|@");
        }
        if (cluster.withoutMajority() > 0) {
            return output.ansi()
                    .string("@|red,bold no majority for " + cluster.withoutMajority()
                            + " partitions: quorum reads and writes fail there|@");
        }
        if (cluster.withoutSpace() > 0) {
            return output.ansi()
                    .string("@|red,bold " + cluster.withoutSpace()
                            + " partitions refuse puts because disks are full; reads and deletes work|@");
        }
        if (cluster.degraded() > 0) {
            return output.ansi()
                    .string("@|yellow all served at quorum; " + cluster.degraded()
                            + " partitions have a replica that is down|@");
        }
        return output.ansi()
                .string(
                        cluster.fullDisks().isEmpty()
                                ? "@|green all served, all replicas up|@"
                                : "@|yellow all served at quorum; replicas with a full disk miss new values|@");
    }
}
