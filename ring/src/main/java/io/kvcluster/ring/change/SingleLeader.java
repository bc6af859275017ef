package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.RingTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Orders replicas for single-leader mode. All partitions list the members in the same order, so that one member leads
 * them all and the same member takes over when the leader is down.
 */
final class SingleLeader {
    private SingleLeader() {}

    /** Derives the ring's mode from its partitions and moves. */
    static Mode mode(RingTable.Builder table) {
        return table.getPartitionsList().stream()
                        .anyMatch(partition -> partition.getSingleLeader()
                                || partition.getMove().getSingleLeader())
                ? Mode.SINGLE_LEADER
                : Mode.LEADERLESS;
    }

    /**
     * Reorders a placement. The member that is primary of the most partitions comes first, so the current leader keeps
     * its role.
     *
     * @param placed member indexes per partition
     * @param current the current placement, primary first
     */
    static List<List<Integer>> order(List<List<Integer>> placed, List<List<Integer>> current) {
        Map<Integer, Integer> primaryCounts = new HashMap<>();
        current.forEach(replicas -> primaryCounts.merge(replicas.getFirst(), 1, Integer::sum));
        int leader = placed.stream()
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .reduce((one, other) ->
                        primaryCounts.getOrDefault(other, 0) > primaryCounts.getOrDefault(one, 0) ? other : one)
                .orElseThrow();
        List<List<Integer>> ordered = new ArrayList<>();
        for (List<Integer> replicas : placed) {
            List<Integer> order = new ArrayList<>(new TreeSet<>(replicas));
            if (order.remove((Integer) leader)) {
                order.addFirst(leader);
            }
            ordered.add(List.copyOf(order));
        }
        return List.copyOf(ordered);
    }
}
