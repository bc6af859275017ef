package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Repairs;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.repair.GetRepairResponse;
import io.kvcluster.proto.repair.RepairStatus;
import io.kvcluster.proto.repair.ScrubStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The repair status of all nodes that are up.
 *
 * @param responses the responses by node name
 * @param failures the error for each node that did not respond, by node name
 */
record RepairOverview(Map<String, GetRepairResponse> responses, Map<String, String> failures) {
    /** Six times the interval of routine repair. */
    private static final Duration STALLED_AFTER = Duration.ofHours(1);

    /** Queries all nodes that are up, in parallel. */
    static RepairOverview of(KvClient client, List<NodeView> nodes, Duration timeout, boolean withPartitions) {
        Repairs repairs = new Repairs(client, timeout);
        RepairOverview overview = new RepairOverview(new LinkedHashMap<>(), new LinkedHashMap<>());
        ClusterQueries.queryLiveNodes(nodes, storeId -> repairs.look(storeId, withPartitions))
                .forEach((name, answer) -> {
                    switch (answer) {
                        case KvClient.Answer.Got(GetRepairResponse response) -> overview.responses.put(name, response);
                        case KvClient.Answer.Failed(String reason, String message) ->
                            overview.failures.put(name, message + " [" + reason + "]");
                    }
                });
        return overview;
    }

    /** Returns a node's status, with all fields zero if the node did not respond. */
    RepairStatus status(String name) {
        return responses
                .getOrDefault(name, GetRepairResponse.getDefaultInstance())
                .getRepair();
    }

    long sum(ToLongFunction<RepairStatus> counter) {
        return responses.values().stream()
                .map(GetRepairResponse::getRepair)
                .mapToLong(counter)
                .sum();
    }

    /** Returns the earliest time that any node reports. The result is 0 (unknown) if any node reports 0. */
    private long oldest(ToLongFunction<RepairStatus> millis) {
        return responses.values().stream()
                .map(GetRepairResponse::getRepair)
                .mapToLong(millis)
                .min()
                .orElse(0);
    }

    /** Returns the time of the oldest hint in epoch milliseconds, or 0 if there are no hints. */
    private long oldestHintMillis() {
        return responses.values().stream()
                .mapToLong(node -> node.getRepair().getOldestHintEpochMillis())
                .filter(millis -> millis > 0)
                .min()
                .orElse(0);
    }

    /** Sums a scrub counter over all nodes. */
    long scrub(ToLongFunction<ScrubStatus> counter) {
        return sum(status -> counter.applyAsLong(status.getScrub()));
    }

    boolean scrubbing() {
        return scrub(ScrubStatus::getPartitionsLeft) > 0;
    }

    ObjectNode json() {
        ObjectNode json = Output.object();
        json.put("dirtyPairs", sum(RepairStatus::getDirtyPairs))
                .put("exchangesRunning", sum(RepairStatus::getRunningCount))
                .put("exchangesEqual", sum(RepairStatus::getExchangesEqual))
                .put("exchangesRepaired", sum(RepairStatus::getExchangesRepaired))
                .put("exchangesFailed", sum(RepairStatus::getExchangesFailed))
                .put("keysRepaired", sum(RepairStatus::getKeysRepaired))
                .put("bytesMoved", sum(RepairStatus::getBytesMoved))
                .put("lastRoundEpochMillis", oldest(RepairStatus::getOldestExchangeEpochMillis))
                .put("repairedUpToEpochMillis", oldest(RepairStatus::getRepairedUpToEpochMillis))
                .put("hints", sum(RepairStatus::getHints))
                .put("hintBytes", sum(RepairStatus::getHintBytes))
                .put("oldestHintEpochMillis", oldestHintMillis())
                .put("hintsReplayed", sum(RepairStatus::getHintsReplayed))
                .put("tombstones", sum(RepairStatus::getTombstones))
                .put("suspectPartitions", sum(RepairStatus::getSuspectPartitions))
                .put("damagedRecords", sum(RepairStatus::getDamagedRecords))
                .put("damagedRepaired", sum(RepairStatus::getDamagedRepaired));
        json.putObject("scrub")
                .put("partitionsLeft", scrub(ScrubStatus::getPartitionsLeft))
                .put("partitionsDone", scrub(ScrubStatus::getPartitionsDone))
                .put("records", scrub(ScrubStatus::getRecords))
                .put("bytes", scrub(ScrubStatus::getBytes))
                .put("damaged", scrub(ScrubStatus::getDamaged));
        json.set("silent", Output.JSON.valueToTree(new ArrayList<>(failures.keySet())));
        return json;
    }

    /** Returns a line of {@code kv status} for each problem. Replicas that await their routine comparison are none. */
    List<String> problems(ClusterView cluster) {
        List<String> lines = new ArrayList<>();
        failures.forEach((name, error) -> lines.add("repair       unknown for " + name + ": " + error));
        List<String> stalled = cluster.nodes().stream()
                .filter(this::isStalled)
                .map(NodeView::getName)
                .toList();
        // A member that is down explains it.
        if (!stalled.isEmpty() && cluster.membersUp() == cluster.nodes().size()) {
            lines.add("repair       some replicas of " + String.join(", ", stalled)
                    + " have not been compared for over an hour; run kv repair");
        }
        long damaged = sum(RepairStatus::getDamagedRecords);
        long suspects = sum(RepairStatus::getSuspectPartitions);
        if (damaged + suspects > 0) {
            lines.add("damage       %s awaiting repair, %s out of service until repaired"
                    .formatted(Units.count(damaged, "record"), Units.count(suspects, "replica")));
        }
        return lines;
    }

    private boolean isStalled(NodeView node) {
        RepairStatus status = status(node.getName());
        long since = Math.max(status.getOldestExchangeEpochMillis(), node.getSinceEpochMillis());
        return status.getDirtyPairs() > 0
                && status.getExchangesFailed() > 0
                && since > 0
                && System.currentTimeMillis() - since > STALLED_AFTER.toMillis();
    }

    /** Prints the repair section of {@code kv status --details}. */
    void printDetails(PrintWriter out) {
        if (responses.isEmpty()) {
            return;
        }
        long lastRound = oldest(RepairStatus::getOldestExchangeEpochMillis);
        out.printf(
                "repair       %s%s; %s%s%n",
                waiting(),
                running(),
                lastRound == 0 ? "the first full round is in progress" : "last full round " + ago(lastRound),
                equal());
        out.printf(
                "             since node start: %s completed, %s repaired, %s transferred; %s pending%s; %s%n",
                Units.count(sum(RepairStatus::getExchangesEqual) + sum(RepairStatus::getExchangesRepaired), "session"),
                Units.count(sum(RepairStatus::getKeysRepaired), "key"),
                Units.bytes(sum(RepairStatus::getBytesMoved)),
                Units.count(sum(RepairStatus::getHints), "hint"),
                oldestHintMillis() == 0 ? "" : ", the oldest from " + ago(oldestHintMillis()),
                Units.count(sum(RepairStatus::getTombstones), "tombstone"));
        long failed = sum(RepairStatus::getExchangesFailed);
        if (failed > 0) {
            out.println("             " + Units.count(failed, "session")
                    + " failed since node start; failed sessions are retried and are normal during restarts");
        }
        if (scrubbing() || scrub(ScrubStatus::getPartitionsDone) > 0) {
            out.println("scrub        " + scrubSummary());
        }
    }

    private String waiting() {
        long dirty = sum(RepairStatus::getDirtyPairs);
        return dirty == 0 ? "no replicas to compare" : Units.count(dirty, "pair") + " of replicas to compare";
    }

    private String equal() {
        long upTo = oldest(RepairStatus::getRepairedUpToEpochMillis);
        return upTo == 0 ? "" : "; all replicas confirmed equal up to " + ago(upTo);
    }

    private String running() {
        long running = sum(RepairStatus::getRunningCount);
        return running == 0 ? "" : ", " + Units.count(running, "repair session") + " running";
    }

    private String scrubSummary() {
        long left = scrub(ScrubStatus::getPartitionsLeft);
        long done = scrub(ScrubStatus::getPartitionsDone);
        return (left > 0 ? "running, " + done + " of " + (left + done) : Units.count(done)) + " partitions read, "
                + Units.count(scrub(ScrubStatus::getRecords)) + " records, "
                + Units.bytes(scrub(ScrubStatus::getBytes)) + ", " + Units.count(scrub(ScrubStatus::getDamaged))
                + " damaged";
    }

    /** @param millis epoch milliseconds, or 0 for never */
    static String ago(long millis) {
        return millis == 0 ? "not yet" : ClusterQueries.ago(millis) + " ago";
    }
}
