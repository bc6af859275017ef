package io.kvcluster.client.cli;

import io.kvcluster.client.AccessErrors;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Repairs;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Remedies;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.repair.PartitionRepair;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.repair.RepairResponse;
import io.kvcluster.proto.repair.RepairStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A manual repair, which is started on every node that is up and polled until all of them have finished. */
final class RepairRun {
    private final KvClient client;
    private final List<NodeView> nodes;
    private final Duration timeout;
    private final Set<Integer> selected;
    private final boolean full;
    /** The nodes that do not take part, by name, with the reason. */
    private final Map<String, String> skippedNodes = new LinkedHashMap<>();

    private RepairOverview before = new RepairOverview(Map.of(), Map.of());
    private volatile RepairOverview current = before;

    /** @param selected the partitions to repair; empty for all */
    RepairRun(KvClient client, List<NodeView> nodes, Duration timeout, Set<Integer> selected, boolean full) {
        this.client = client;
        this.nodes = nodes;
        this.timeout = timeout;
        this.selected = new TreeSet<>(selected);
        this.full = full;
    }

    /**
     * Starts the repair. The nodes validate the partition numbers.
     *
     * @throws IllegalArgumentException with the node's message if a partition number is invalid
     */
    void start() {
        before = RepairOverview.of(client, nodes, timeout, false);
        RepairRequest request = RepairRequest.newBuilder()
                .addAllPartitions(selected)
                .setFull(full)
                .build();
        nodes.stream().filter(node -> !node.getUp()).forEach(node -> skippedNodes.put(node.getName(), "it is down"));
        sendToLiveNodes(client, nodes, timeout, request).forEach((name, response) -> {
            if (response instanceof KvClient.Answer.Failed(String reason, String message)) {
                skippedNodes.put(name, message + " [" + reason + "]");
            }
        });
    }

    /** Sends the request to all nodes that are up, in parallel, and returns the responses by node name. */
    static Map<String, KvClient.Answer<RepairResponse>> sendToLiveNodes(
            KvClient client, List<NodeView> nodes, Duration timeout, RepairRequest request) {
        Repairs repairs = new Repairs(client, timeout);
        Map<String, KvClient.Answer<RepairResponse>> responses =
                ClusterQueries.queryLiveNodes(nodes, storeId -> repairs.start(storeId, request));
        boolean accepted = responses.values().stream().anyMatch(response -> response instanceof KvClient.Answer.Got<?>);
        for (KvClient.Answer<RepairResponse> response : responses.values()) {
            if (response instanceof KvClient.Answer.Failed<RepairResponse>(String reason, String message)
                    && reason.equals("INVALID_PARAMETER")) {
                throw new IllegalArgumentException(message);
            }
            if (!accepted
                    && response instanceof KvClient.Answer.Failed<RepairResponse>(String reason, String message)
                    && AccessErrors.includes(reason)) {
                throw new Errors.CommandFailure(ExitCode.FAILED, Remedies.explain(message, reason));
            }
        }
        return responses;
    }

    void refresh() {
        current = RepairOverview.of(client, nodes, timeout, true);
    }

    RepairOverview current() {
        return current;
    }

    Map<String, String> skippedNodes() {
        return skippedNodes;
    }

    private Set<String> members() {
        return nodes.stream()
                .filter(node -> !skippedNodes.containsKey(node.getName()))
                .map(NodeView::getStoreId)
                .collect(Collectors.toSet());
    }

    private Stream<PartitionRepair> partitions(RepairOverview overview) {
        return overview.responses().values().stream()
                .flatMap(node -> node.getPartitionsList().stream())
                .filter(this::isSelected);
    }

    private boolean isSelected(PartitionRepair partition) {
        return selected.isEmpty() || selected.contains(partition.getPartition());
    }

    /**
     * The total and the finished number of replica pairs on participating nodes. Each pair is counted from both sides.
     */
    record Pairs(long all, long done) {
        double fraction() {
            return all == 0 ? 1 : (double) done / all;
        }
    }

    Pairs pairs() {
        Set<String> members = members();
        RepairOverview overview = current;
        long all = 0;
        long done = 0;
        for (PartitionRepair partition : partitions(overview).toList()) {
            for (PartitionRepair.Pair pair : partition.getPairsList()) {
                if (members.contains(pair.getStoreId())) {
                    all++;
                    done += partition.getScrubbing() || pair.getDirty() || pair.getRunning() ? 0 : 1;
                }
            }
        }
        return new Pairs(all, done);
    }

    /** Returns whether all participating nodes have responded and have no work left. */
    boolean isFinished() {
        RepairOverview overview = current;
        boolean allResponded = nodes.stream()
                .map(NodeView::getName)
                .allMatch(name ->
                        skippedNodes.containsKey(name) || overview.responses().containsKey(name));
        Pairs pairs = pairs();
        return allResponded
                && pairs.done() == pairs.all()
                && partitions(overview)
                        .noneMatch(partition -> partition.getScrubbing() || partition.getDamagedRecords() > 0);
    }

    /** Returns the nodes that have not scrubbed all selected partitions. A node loses the request if it restarts. */
    List<String> notScrubbed() {
        if (!full) {
            return List.of();
        }
        return current.responses().entrySet().stream()
                .filter(node -> node.getValue().getRepair().getScrub().getPartitionsDone()
                        < node.getValue().getPartitionsList().stream()
                                .filter(this::isSelected)
                                .count())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the partitions whose replicas currently report different Merkle tree roots. */
    Set<Integer> differing() {
        Map<Integer, Set<Long>> roots = new TreeMap<>();
        partitions(current)
                .filter(PartitionRepair::getTree)
                .forEach(partition -> roots.computeIfAbsent(partition.getPartition(), _ -> new TreeSet<>())
                        .add(partition.getRoot()));
        return roots.entrySet().stream()
                .filter(each -> each.getValue().size() > 1)
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    long partitions() {
        return partitions(current).map(PartitionRepair::getPartition).distinct().count();
    }

    /** Returns a node's work since the repair started, or since the node restarted. */
    NodeWork workOf(String name) {
        RepairStatus then = before.status(name);
        RepairStatus status = current.status(name);
        return new NodeWork(
                delta(
                        then.getExchangesEqual() + then.getExchangesRepaired(),
                        status.getExchangesEqual() + status.getExchangesRepaired()),
                delta(then.getKeysRepaired(), status.getKeysRepaired()),
                delta(then.getBytesMoved(), status.getBytesMoved()),
                delta(then.getDamagedRepaired(), status.getDamagedRepaired()));
    }

    private static long delta(long then, long now) {
        return now >= then ? now - then : now;
    }

    /**
     * @param bytes bytes sent and received by repair sessions and hinted handoff
     * @param restored damaged records that were restored
     */
    record NodeWork(long sessions, long keys, long bytes, long restored) {}
}
