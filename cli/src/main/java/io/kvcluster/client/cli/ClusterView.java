package io.kvcluster.client.cli;

import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The ring and the state of its members, as reported by one node.
 *
 * @param reportedBy the name of the reporting node
 */
record ClusterView(Ring ring, List<NodeView> nodes, String reportedBy) {

    Map<String, NodeView> byStore() {
        Map<String, NodeView> byStore = new HashMap<>();
        nodes.forEach(node -> byStore.put(node.getStoreId(), node));
        return byStore;
    }

    int upReplicas(int partition) {
        Map<String, NodeView> byStore = byStore();
        return (int) ring.replicas(partition).stream()
                .map(Member::getStoreId)
                .filter(id -> byStore.containsKey(id) && byStore.get(id).getUp())
                .count();
    }

    /** Returns the number of partitions with at least one replica down. */
    long degraded() {
        return count(
                partition -> upReplicas(partition) < ring.replicas(partition).size());
    }

    /** Returns the number of partitions that cannot serve quorum reads and writes because a majority is not up. */
    long withoutMajority() {
        return count(partition -> upReplicas(partition) < ring.majority(partition));
    }

    /** The names of the members that have just started and do not take clients yet. */
    List<String> warmingUp() {
        return nodes.stream()
                .filter(NodeView::getWarmingUp)
                .map(NodeView::getName)
                .toList();
    }

    /** The names of the members that are up and have a full disk. */
    List<String> fullDisks() {
        return nodes.stream()
                .filter(node -> node.getUp() && node.getDiskFull())
                .map(NodeView::getName)
                .toList();
    }

    /** Returns the number of partitions in which full disks leave too few replicas for a quorum write. */
    long withoutSpace() {
        List<String> full = fullDisks();
        return count(partition -> {
            long fullReplicas = ring.replicas(partition).stream()
                    .map(Member::getName)
                    .filter(full::contains)
                    .count();
            int needed = ring.hasSingleLeader(partition) ? ring.write(partition) : ring.majority(partition);
            return fullReplicas > 0 && upReplicas(partition) - fullReplicas < needed;
        });
    }

    long membersUp() {
        return nodes.stream().filter(NodeView::getUp).count();
    }

    private long count(java.util.function.IntPredicate predicate) {
        return java.util.stream.IntStream.range(0, ring.partitions())
                .filter(predicate)
                .count();
    }
}
