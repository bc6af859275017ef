package io.kvcluster.ring.placement;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the valid placement that copies the fewest replicas, as a minimum-cost flow. One unit of flow is one replica:
 * <pre>
 * source    -> partition          replication factor
 * partition -> partition in zone  the zone's floor to cap
 *           -> member             1, at cost 0 if the member has the partition and 1 otherwise
 * member    -> zone               the member's fair share, rounded down to rounded up
 * zone      -> sink               the zone's total
 * </pre>
 *
 * <p>A lower bound is modelled as an arc with negative cost. The fractional fair shares form a feasible flow, so an
 * integral one exists.
 */
final class LeastMoves {
    private final List<ZoneShares> zones;
    private final List<List<Integer>> current;
    private final int replicationFactor;
    private final int partitions;
    private final long reward;
    private final MinCostFlow flow;
    private final List<Choice> choices = new ArrayList<>();

    /** The arc that carries flow if the member is assigned the partition. */
    private record Choice(int partition, int member, int arc) {}

    private LeastMoves(List<ZoneShares> zones, List<List<Integer>> current, int replicationFactor, int partitions) {
        this.zones = zones;
        this.current = current;
        this.replicationFactor = replicationFactor;
        this.partitions = partitions;
        this.reward = 2L * replicationFactor * partitions;
        int members = zones.stream().mapToInt(zone -> zone.members().size()).sum();
        this.flow = new MinCostFlow(2 + partitions + zones.size() * partitions + members + zones.size());
    }

    /** Returns the unordered replica set of each partition. */
    static List<List<Integer>> place(
            List<ZoneShares> zones, List<List<Integer>> current, int replicationFactor, int partitions) {
        return new LeastMoves(zones, current, replicationFactor, partitions).place();
    }

    private List<List<Integer>> place() {
        int source = 0;
        int sink = 1;
        for (int p = 0; p < partitions; p++) {
            flow.addArc(source, partitionNode(p), replicationFactor, 0);
        }
        int member = 2 + partitions + zones.size() * partitions;
        int zoneNode =
                member + zones.stream().mapToInt(zone -> zone.members().size()).sum();
        for (int z = 0; z < zones.size(); z++) {
            ZoneShares zone = zones.get(z);
            for (int p = 0; p < partitions; p++) {
                addBoundedArc(partitionNode(p), partitionZoneNode(p, z), zone.floor(), zone.cap());
            }
            for (int m = 0; m < zone.members().size(); m++) {
                connectMember(z, zone.members().get(m).index(), member);
                addBoundedArc(
                        member++,
                        zoneNode,
                        zone.loads().roundedDown(m),
                        zone.loads().roundedUp(m));
            }
            flow.addArc(zoneNode++, sink, zone.total(), 0);
        }
        int sent = flow.solve(source, sink);
        if (sent != replicationFactor * partitions) {
            throw new IllegalStateException(
                    "only " + sent + " of " + replicationFactor * partitions + " replicas could be placed in " + zones);
        }
        List<List<Integer>> sets = new ArrayList<>();
        for (int p = 0; p < partitions; p++) {
            sets.add(new ArrayList<>());
        }
        for (Choice choice : choices) {
            if (flow.flow(choice.arc()) > 0) {
                sets.get(choice.partition()).add(choice.member());
            }
        }
        return sets;
    }

    private void connectMember(int zone, int index, int member) {
        for (int p = 0; p < partitions; p++) {
            boolean held = p < current.size() && current.get(p).contains(index);
            int arc = flow.addArc(partitionZoneNode(p, zone), member, 1, held ? 0 : 1);
            choices.add(new Choice(p, index, arc));
        }
    }

    private void addBoundedArc(int from, int to, int least, int most) {
        if (least > 0) {
            flow.addArc(from, to, least, -reward);
        }
        if (most > least) {
            flow.addArc(from, to, most - least, 0);
        }
    }

    private int partitionNode(int p) {
        return 2 + p;
    }

    private int partitionZoneNode(int p, int zone) {
        return 2 + partitions + zone * partitions + p;
    }

    /** Counts the replicas that must be copied to get from the current placement to the target. */
    static int countCopies(List<List<Integer>> current, List<List<Integer>> target) {
        int moved = 0;
        for (int p = 0; p < target.size(); p++) {
            Set<Integer> held = new HashSet<>(current.get(p));
            for (int member : target.get(p)) {
                moved += held.contains(member) ? 0 : 1;
            }
        }
        return moved;
    }
}
