package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.AccessErrors;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.ProgressLine;
import io.kvcluster.client.cli.common.Remedies;
import io.kvcluster.client.cli.common.Table;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.repair.RepairResponse;
import io.kvcluster.proto.repair.RepairStatus;
import io.kvcluster.proto.repair.ScrubStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "repair",
        mixinStandardHelpOptions = true,
        description = {
            "Run anti-entropy repair now.",
            "Replicas compare their Merkle trees and copy missing records; records that are equal are not read. Repair also runs automatically, every 10 minutes for each pair of replicas and whenever a replica may have missed a write. See kv status.",
            "With --full, the nodes first verify the checksum of every record on disk (a scrub) and restore damaged records from another replica. The scrub is rate-limited, and the nodes keep serving requests.",
            "The repair continues if this command is interrupted; use --cancel to stop it. The exit code is 1 if the repair is incomplete."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class RepairCommand implements Callable<Integer> {
    private static final long POLL_MILLIS = 500;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Option(names = "--full", description = "Verify the checksum of every record on disk first.")
    private boolean full;

    @Option(
            names = "--partition",
            split = ",",
            paramLabel = "N",
            description =
                    "Comma-separated partitions to repair or cancel; kv mapping shows the partition of a key. Default: all.")
    private Set<Integer> partitions = new LinkedHashSet<>();

    @Option(names = "--cancel", description = "Cancel the running repair sessions and scrubs.")
    private boolean cancel;

    @Option(names = "--no-wait", description = "Start the repair and return immediately.")
    private boolean noWait;

    @Option(
            names = "--limit",
            paramLabel = "TIME",
            defaultValue = "1h",
            description = "Maximum time to wait for the repair. Default: ${DEFAULT-VALUE}.")
    private Duration limit;

    @Override
    public Integer call() throws InterruptedException {
        if (cancel && full) {
            throw new IllegalArgumentException("--cancel cannot be combined with --full; it always cancels scrubs too");
        }
        try (KvClient client = connection.open()) {
            ClusterView cluster = ClusterQueries.of(client, connection);
            if (cancel) {
                return cancel(client, cluster);
            }
            RepairRun run = new RepairRun(client, cluster.nodes(), connection.timeout(), partitions, full);
            run.start();
            if (noWait) {
                return reportStarted(cluster, run);
            }
            long begin = System.nanoTime();
            try (ProgressLine _ = ProgressLine.start(output.err(), () -> line(run))) {
                await(run, begin);
            }
            return report(run, Duration.ofNanos(System.nanoTime() - begin));
        }
    }

    private int cancel(KvClient client, ClusterView cluster) {
        var responses = RepairRun.sendToLiveNodes(
                client,
                cluster.nodes(),
                connection.timeout(),
                RepairRequest.newBuilder()
                        .setCancel(true)
                        .addAllPartitions(partitions)
                        .build());
        List<String> silent = responses.entrySet().stream()
                .filter(response -> response.getValue() instanceof KvClient.Answer.Failed<?>)
                .map(Map.Entry::getKey)
                .toList();
        ObjectNode json = Output.object().put("cancelled", responses.size() - silent.size());
        json.set("silent", Output.JSON.valueToTree(silent));
        output.result(
                json,
                out -> out.printf("cancelled on %d of %d nodes%n", responses.size() - silent.size(), responses.size()));
        responses.forEach((name, response) -> {
            if (response instanceof KvClient.Answer.Failed<RepairResponse>(String reason, String message)) {
                output.error(name + " may still be repairing; repeat the command: "
                        + (AccessErrors.includes(reason)
                                ? Remedies.explain(message, reason)
                                : message + " [" + reason + "]"));
            }
        });
        output.hint("Background repair will still fix replicas that differ. See: kv status --details");
        return silent.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private int reportStarted(ClusterView cluster, RepairRun run) {
        int nodes = cluster.nodes().size() - run.skippedNodes().size();
        ObjectNode json = Output.object().put("begunOn", nodes);
        json.set("left", Output.JSON.valueToTree(run.skippedNodes()));
        output.result(
                json,
                out -> out.printf(
                        "started on %d of %d nodes%n", nodes, cluster.nodes().size()));
        run.skippedNodes().forEach((name, why) -> output.error(name + " was skipped: " + why));
        output.hint("To follow the repair: kv status --details. To stop it: kv repair --cancel");
        return run.skippedNodes().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private void await(RepairRun run, long begin) throws InterruptedException {
        run.refresh();
        while (!run.isFinished() && System.nanoTime() - begin < limit.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            run.refresh();
        }
    }

    private String line(RepairRun run) {
        RepairOverview now = run.current();
        RepairRun.Pairs pairs = run.pairs();
        String exchanged = pairs.done() + " of " + pairs.all() + " replica pairs done";
        if (!now.scrubbing()) {
            return Units.progress(pairs.fraction()) + exchanged + ", " + now.sum(RepairStatus::getRunningCount)
                    + " running";
        }
        long left = now.scrub(ScrubStatus::getPartitionsLeft);
        long done = now.scrub(ScrubStatus::getPartitionsDone);
        return Units.progress((double) done / Math.max(1, left + done))
                + Units.count(now.scrub(ScrubStatus::getRecords)) + " records scrubbed, "
                + Units.bytes(now.scrub(ScrubStatus::getBytes)) + ", "
                + Units.count(now.scrub(ScrubStatus::getDamaged)) + " damaged; " + exchanged;
    }

    private int report(RepairRun run, Duration elapsed) {
        boolean complete = run.isFinished()
                && run.skippedNodes().isEmpty()
                && run.notScrubbed().isEmpty();
        Set<Integer> differing = run.differing();
        output.result(json(run, elapsed, complete, differing), out -> print(run, elapsed, differing, out));
        run.skippedNodes().forEach((name, why) -> output.error(name + " was skipped: " + why));
        run.notScrubbed().forEach(name -> output.error(name + " did not finish its scrub; it may have restarted"));
        if (!run.isFinished()) {
            RepairRun.Pairs pairs = run.pairs();
            output.error(
                    "the repair did not finish within " + Units.duration(limit) + ": " + (pairs.all() - pairs.done())
                            + " replica pairs remain, and " + run.current().sum(RepairStatus::getDamagedRecords)
                            + " damaged records await repair. The repair continues in the background.");
        }
        if (!complete) {
            output.hint(
                    "Check kv nodes for members that are down and kv status --details for progress, then run kv repair again.");
        } else if (!differing.isEmpty()) {
            output.hint(
                    "Writes in flight cause brief differences. If the replicas still differ without writes, run kv repair --full");
        }
        return complete ? ExitCode.OK : ExitCode.FAILED;
    }

    private ObjectNode json(RepairRun run, Duration elapsed, boolean complete, Set<Integer> differing) {
        ObjectNode json = Output.object();
        json.put("complete", complete).put("full", full).put("seconds", elapsed.toMillis() / 1e3);
        json.put("partitions", run.partitions()).put("partitionsThatDiffer", differing.size());
        ArrayNode nodes = json.putArray("nodes");
        run.current().responses().forEach((name, reported) -> {
            RepairRun.NodeWork done = run.workOf(name);
            ScrubStatus scrub = reported.getRepair().getScrub();
            ObjectNode node = nodes.addObject();
            node.put("name", name).put("exchanges", done.sessions()).put("keysRepaired", done.keys());
            node.put("bytesMoved", done.bytes())
                    .put("repairedUpToEpochMillis", reported.getRepair().getRepairedUpToEpochMillis());
            if (full) {
                node.put("recordsRead", scrub.getRecords()).put("bytesRead", scrub.getBytes());
                node.put("damaged", scrub.getDamaged()).put("damagedRepaired", done.restored());
            }
        });
        json.set("left", Output.JSON.valueToTree(run.skippedNodes()));
        return json;
    }

    private void print(RepairRun run, Duration elapsed, Set<Integer> differing, PrintWriter out) {
        Table table = full
                ? new Table(
                        "NODE",
                        "+READ BACK",
                        "+BYTES",
                        "+DAMAGED",
                        "+REPAIRED",
                        "+SESSIONS",
                        "+KEYS",
                        "+TRANSFERRED",
                        "IN SYNC AS OF")
                : new Table("NODE", "+SESSIONS", "+KEYS", "+TRANSFERRED", "IN SYNC AS OF");
        run.current().responses().forEach((name, reported) -> {
            RepairRun.NodeWork done = run.workOf(name);
            ScrubStatus scrub = reported.getRepair().getScrub();
            String upTo = RepairOverview.ago(reported.getRepair().getRepairedUpToEpochMillis());
            if (full) {
                table.row(
                        name,
                        Units.count(scrub.getRecords()),
                        Units.bytes(scrub.getBytes()),
                        Units.count(scrub.getDamaged()),
                        Units.count(done.restored()),
                        Units.count(done.sessions()),
                        Units.count(done.keys()),
                        Units.bytes(done.bytes()),
                        upTo);
            } else {
                table.row(
                        name, Units.count(done.sessions()), Units.count(done.keys()), Units.bytes(done.bytes()), upTo);
            }
        });
        table.print(out);
        String verdict = differing.isEmpty()
                ? "@|green all responding replicas are equal|@"
                : "@|yellow the replicas of " + Units.count(differing.size(), "partition") + " currently differ|@";
        out.println(output.ansi()
                .string(Units.count(run.partitions(), "partition") + " in " + Units.duration(elapsed) + ": "
                        + verdict));
    }
}
