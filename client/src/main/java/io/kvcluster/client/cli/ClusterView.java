package io.kvcluster.client.cli;

import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A ring with the state of its members, as one node sees it.
 *
 * @param asked the node that gave the answer
 */
record ClusterView(Ring ring, List<NodeView> nodes, String asked) {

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

    /** Partitions with fewer replicas up than they have. */
    long degraded() {
        return count(
                partition -> upReplicas(partition) < ring.replicas(partition).size());
    }

    /** Partitions without a majority: no reads and writes at quorum. */
    long withoutMajority() {
        return count(partition -> upReplicas(partition) < ring.majority(partition));
    }

    /** The names of the members that are up and have a full disk. */
    List<String> fullDisks() {
        return nodes.stream()
                .filter(node -> node.getUp() && node.getDiskFull())
                .map(NodeView::getName)
                .toList();
    }

    /** Partitions in which full disks leave too few replicas for a write at quorum. */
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
