package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.bulk.ReplicaComparison;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Table;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Implements {@code kv verify --equal}: compares the Merkle tree roots of all replicas. */
final class EqualReplicas {
    private static final long POLL_MILLIS = 50;
    private static final int MAX_KEYS = 50;

    private final KvClient client;
    private final ConnectionOptions connection;
    private final Output output;

    EqualReplicas(KvClient client, ConnectionOptions connection, Output output) {
        this.client = client;
        this.connection = connection;
        this.output = output;
    }

    /**
     * Polls until all replicas are equal, because writes in flight cause brief differences.
     *
     * @param limit the maximum time to wait
     * @param keys whether to list the keys that differ
     * @return the exit code
     */
    int call(Duration limit, boolean keys) throws IOException, InterruptedException {
        ClusterView cluster = ClusterQueries.of(client, connection);
        RepairRun run = new RepairRun(client, cluster.nodes(), connection.timeout(), Set.of(), false);
        long begin = System.nanoTime();
        run.refresh();
        while (!isEqual(run, cluster) && System.nanoTime() - begin < limit.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            run.refresh();
        }
        Set<Integer> differing = new TreeSet<>(run.differing());
        List<ReplicaComparison.Difference> found = keys ? findDifferences(differing) : List.of();
        report(run, cluster, differing, found, Duration.ofNanos(System.nanoTime() - begin));
        if (!differing.isEmpty()) {
            return ExitCode.FAILED;
        }
        return isEqual(run, cluster) ? ExitCode.OK : ExitCode.UNKNOWN;
    }

    private static boolean isEqual(RepairRun run, ClusterView cluster) {
        return run.differing().isEmpty()
                && run.current().responses().size() == cluster.nodes().size();
    }

    private List<ReplicaComparison.Difference> findDifferences(Set<Integer> partitions)
            throws IOException, InterruptedException {
        Ring ring =
                client.ring().orElseThrow(() -> new IOException("no ring received from " + connection.serversText()));
        ReplicaComparison comparison =
                new ReplicaComparison(client, ring, connection.options(io.kvcluster.client.Level.LOCAL));
        List<ReplicaComparison.Difference> found = new ArrayList<>();
        for (int partition : partitions) {
            found.addAll(comparison.findDifferences(partition, MAX_KEYS - found.size()));
        }
        return found;
    }

    private void report(
            RepairRun run,
            ClusterView cluster,
            Set<Integer> differing,
            List<ReplicaComparison.Difference> keys,
            Duration after) {
        List<String> silent = cluster.nodes().stream()
                .map(node -> node.getName())
                .filter(name -> !run.current().responses().containsKey(name))
                .toList();
        ObjectNode json = Output.object();
        json.put("equal", differing.isEmpty() && silent.isEmpty())
                .put("partitions", run.partitions())
                .put("seconds", after.toMillis() / 1e3);
        json.set("differing", Output.JSON.valueToTree(differing));
        json.set("silent", Output.JSON.valueToTree(silent));
        ArrayNode list = json.putArray("keys");
        for (ReplicaComparison.Difference difference : keys) {
            ObjectNode one = list.addObject();
            KeyText.write(one, difference.key());
            one.put("partition", difference.partition());
            one.set("versions", Output.JSON.valueToTree(difference.versions()));
        }
        output.result(json, out -> {
            if (!keys.isEmpty()) {
                Table table = new Table("PARTITION", "KEY", "VERSION AT EACH REPLICA");
                keys.forEach(difference -> table.row(
                        Integer.toString(difference.partition()),
                        KeyText.of(difference.key()),
                        difference.versions().entrySet().stream()
                                .map(each -> each.getKey() + " " + each.getValue())
                                .collect(Collectors.joining(", "))));
                table.print(out);
            }
            String all = run.partitions() + " partitions on " + cluster.nodes().size() + " members";
            out.println(
                    differing.isEmpty()
                            ? all + (silent.isEmpty() ? ": all replicas are equal, after " + Units.duration(after) : "")
                            : all + ": " + differing.size() + " differ after " + Units.duration(after) + ": "
                                    + differing);
            if (!silent.isEmpty()) {
                out.println("no response from " + String.join(", ", silent));
            }
        });
        if (!differing.isEmpty()) {
            output.hint(
                    "Anti-entropy repair fixes differences automatically; kv repair starts it now. To list the keys, add --replicas");
        }
    }
}
