package io.kvcluster.ring.placement;

import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * Computes a minimum-cost maximum flow with the primal-dual method. Each round finds the shortest distances by label
 * correction and then saturates all shortest paths. Arc costs may be negative, but the graph must have no negative
 * cycle. The result is deterministic because the order of insertion fixes the order in which arcs are tried.
 */
final class MinCostFlow {
    private static final long UNREACHABLE = Long.MAX_VALUE / 4;

    private final int[] firstArc;
    private int[] nextArc = new int[64];
    private int[] to = new int[64];
    private int[] residualCapacity = new int[64];
    private long[] cost = new long[64];
    private int arcs;

    private final long[] distance;
    private final int[] cursor;
    private final boolean[] marked;

    MinCostFlow(int nodes) {
        this.firstArc = new int[nodes];
        Arrays.fill(firstArc, -1);
        this.distance = new long[nodes];
        this.cursor = new int[nodes];
        this.marked = new boolean[nodes];
    }

    /**
     * Adds an arc that carries up to {@code capacity} units at {@code unitCost} each.
     *
     * @return the arc's ID, for {@link #flow}
     */
    int addArc(int from, int target, int capacity, long unitCost) {
        addResidualArc(from, target, capacity, unitCost);
        addResidualArc(target, from, 0, -unitCost);
        return arcs - 2;
    }

    private void addResidualArc(int from, int target, int capacity, long unitCost) {
        if (arcs == to.length) {
            nextArc = Arrays.copyOf(nextArc, 2 * arcs);
            to = Arrays.copyOf(to, 2 * arcs);
            residualCapacity = Arrays.copyOf(residualCapacity, 2 * arcs);
            cost = Arrays.copyOf(cost, 2 * arcs);
        }
        to[arcs] = target;
        residualCapacity[arcs] = capacity;
        cost[arcs] = unitCost;
        nextArc[arcs] = firstArc[from];
        firstArc[from] = arcs++;
    }

    /** Returns the flow through an arc. */
    int flow(int arc) {
        return residualCapacity[arc ^ 1];
    }

    /** Computes the flow and returns its total amount. */
    int solve(int source, int sink) {
        int sent = 0;
        while (computeDistances(source, sink)) {
            System.arraycopy(firstArc, 0, cursor, 0, cursor.length);
            Arrays.fill(marked, false);
            int more = push(source, sink, Integer.MAX_VALUE);
            while (more > 0) {
                sent += more;
                Arrays.fill(marked, false);
                more = push(source, sink, Integer.MAX_VALUE);
            }
        }
        return sent;
    }

    /** Computes distances from the source in the residual graph, and returns whether the sink is reachable. */
    private boolean computeDistances(int source, int sink) {
        Arrays.fill(distance, UNREACHABLE);
        Arrays.fill(marked, false);
        distance[source] = 0;
        ArrayDeque<Integer> open = new ArrayDeque<>();
        open.add(source);
        while (!open.isEmpty()) {
            int node = open.remove();
            marked[node] = false;
            for (int arc = firstArc[node]; arc >= 0; arc = nextArc[arc]) {
                long through = distance[node] + cost[arc];
                if (residualCapacity[arc] > 0 && through < distance[to[arc]]) {
                    distance[to[arc]] = through;
                    if (!marked[to[arc]]) {
                        marked[to[arc]] = true;
                        open.add(to[arc]);
                    }
                }
            }
        }
        return distance[sink] < UNREACHABLE;
    }

    /**
     * Pushes flow along shortest paths. Nodes on the current path are marked, because zero-cost arcs may form cycles.
     */
    private int push(int node, int sink, int limit) {
        if (node == sink) {
            return limit;
        }
        marked[node] = true;
        int sent = 0;
        for (; cursor[node] >= 0 && sent < limit; cursor[node] = nextArc[cursor[node]]) {
            int arc = cursor[node];
            int target = to[arc];
            if (residualCapacity[arc] > 0 && !marked[target] && distance[target] == distance[node] + cost[arc]) {
                int more = push(target, sink, Math.min(limit - sent, residualCapacity[arc]));
                residualCapacity[arc] -= more;
                residualCapacity[arc ^ 1] += more;
                sent += more;
                if (sent == limit) {
                    break;
                }
            }
        }
        marked[node] = false;
        return sent;
    }
}
