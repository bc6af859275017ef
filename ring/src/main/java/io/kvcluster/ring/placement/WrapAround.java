package io.kvcluster.ring.placement;

import java.util.ArrayList;
import java.util.List;

/**
 * Computes the first placement with McNaughton's wrap-around rule. The partitions form a circle, and each member covers
 * as many consecutive slots as it has replicas, starting where the previous member stopped. No load exceeds the
 * partition count, so no member gets a partition twice. There is at most one boundary per member, so there are few
 * distinct replica sets.
 */
final class WrapAround {
    private WrapAround() {}

    /** Returns the unordered replica set of each partition. */
    static List<List<Integer>> place(List<ZoneShares> zones, int partitions) {
        List<List<Integer>> sets = new ArrayList<>();
        for (int p = 0; p < partitions; p++) {
            sets.add(new ArrayList<>());
        }
        int extrasStart = 0;
        for (ZoneShares zone : zones) {
            placeZone(zone, extrasStart, sets);
            extrasStart = (extrasStart + zone.extras(partitions)) % partitions;
        }
        return sets;
    }

    /**
     * A zone's slots are {@code floor} full circles followed by the partitions with one extra replica in the zone. The
     * circles start at the first of those partitions, which keeps two slots of one partition a full circle apart.
     */
    private static void placeZone(ZoneShares zone, int start, List<List<Integer>> sets) {
        int[] loads = zone.loads().rounded(new int[zone.members().size()]);
        int slot = 0;
        for (int m = 0; m < zone.members().size(); m++) {
            for (int i = 0; i < loads[m]; i++) {
                sets.get((start + slot) % sets.size()).add(zone.members().get(m).index());
                slot++;
            }
        }
    }
}
