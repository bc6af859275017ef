package io.kvcluster.ring.placement;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * Checks whether a placement with the same zone spread and equally fair loads needs fewer moves. The placement is
 * modelled as a minimum-cost flow, which is optimal exactly when its residual graph has no negative cycle (Klein,
 * 1967).
 *
 * <p>Assumes members of equal weight. It uses only the placement rules, not the placement algorithm.
 */
final class ResidualGraph {
    private record Arc(int from, int to, int cost) {}

    private final List<Arc> arcs = new ArrayList<>();
    private final List<List<Integer>> before;
    private final List<List<Integer>> after;
    private final int partitions;
    private final int nodes;

    ResidualGraph(List<Candidate> members, List<List<Integer>> before, List<List<Integer>> after) {
        this.before = before;
        this.after = after;
        this.partitions = after.size();
        TreeMap<String, List<Integer>> zones = new TreeMap<>();
        members.forEach(member ->
                zones.computeIfAbsent(member.zone(), zone -> new ArrayList<>()).add(member.index()));
        // One graph node per partition, per pair of partition and zone, per zone and per member.
        int zone = 0;
        int member = partitions * (1 + zones.size()) + zones.size();
        for (List<Integer> inZone : zones.values()) {
            addZone(zone++, partitions * (1 + zones.size()), inZone, member);
            member += inZone.size();
        }
        this.nodes = member;
    }

    private void addZone(int zone, int zoneNodes, List<Integer> members, int memberNodes) {
        int[] counts = after.stream()
                .mapToInt(replicas ->
                        (int) replicas.stream().filter(members::contains).count())
                .toArray();
        int least = Arrays.stream(counts).min().orElse(0);
        int most = Arrays.stream(counts).max().orElse(0);
        int total = Arrays.stream(counts).sum();
        for (int p = 0; p < partitions; p++) {
            int here = partitions * (1 + zone) + p;
            connect(p, here, counts[p], least, most, 0);
            for (int m = 0; m < members.size(); m++) {
                int holds = after.get(p).contains(members.get(m)) ? 1 : 0;
                connect(here, memberNodes + m, holds, 0, 1, before.get(p).contains(members.get(m)) ? 0 : 1);
            }
        }
        for (int m = 0; m < members.size(); m++) {
            int index = members.get(m);
            int load = (int)
                    after.stream().filter(replicas -> replicas.contains(index)).count();
            int low = total / members.size();
            connect(memberNodes + m, zoneNodes + zone, load, low, Math.ceilDiv(total, members.size()), 0);
        }
    }

    /**
     * Adds the residual arcs: forward if the flow is below its upper bound, backward if it is above its lower bound.
     */
    private void connect(int from, int to, int units, int least, int most, int cost) {
        if (units < most) {
            arcs.add(new Arc(from, to, cost));
        }
        if (units > least) {
            arcs.add(new Arc(to, from, -cost));
        }
    }

    /** Bellman-Ford: distances that still decrease after as many rounds as there are nodes prove a negative cycle. */
    boolean hasNegativeCycle() {
        int[] distance = new int[nodes];
        for (int round = 0; round <= nodes; round++) {
            boolean sank = false;
            for (Arc arc : arcs) {
                if (distance[arc.from()] + arc.cost() < distance[arc.to()]) {
                    distance[arc.to()] = distance[arc.from()] + arc.cost();
                    sank = true;
                }
            }
            if (!sank) {
                return false;
            }
        }
        return true;
    }
}
