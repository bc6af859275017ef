package io.kvcluster.ring.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvcluster.testing.Property;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a changed placement keeps the rules and moves as few replicas as possible. */
class PlacementMovesTest {
    private record Cluster(List<Candidate> candidates, int factor, int partitions) {
        List<List<Integer>> placed() {
            return place(List.of()).target();
        }

        Placement.Placed place(List<List<Integer>> current) {
            return (Placement.Placed) Placement.place(candidates, current, factor, partitions);
        }
    }

    private static Cluster random(Random random, int maxMembers, int... partitions) {
        int zones = 1 + random.nextInt(4);
        int size = 2 + random.nextInt(maxMembers - 1);
        List<Candidate> candidates = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            candidates.add(candidate(i, random.nextInt(zones), random));
        }
        int factor = 1 + random.nextInt(Math.min(5, size));
        return new Cluster(candidates, factor, partitions[random.nextInt(partitions.length)]);
    }

    private static Candidate candidate(int index, int zone, Random random) {
        return new Candidate(index, "zone-" + zone, random.nextInt(3) == 0 ? 1 + random.nextInt(3) : 1);
    }

    /** Randomly removes members, adds members of any weight and zone, and changes the replication factor. */
    private static Cluster changed(Cluster cluster, Random random) {
        List<Candidate> candidates = new ArrayList<>(cluster.candidates());
        int unused = 1 + candidates.stream().mapToInt(Candidate::index).max().orElseThrow();
        for (int leave = random.nextInt(3); leave > 0 && candidates.size() > 1; leave--) {
            candidates.remove(random.nextInt(candidates.size()));
        }
        for (int join = random.nextInt(3); join > 0; join--) {
            candidates.add(candidate(unused++, random.nextInt(5), random));
        }
        int factor = cluster.factor() + (random.nextInt(4) == 0 ? 1 - random.nextInt(3) : 0);
        int most = Math.min(Placement.MAX_REPLICATION_FACTOR, candidates.size());
        return new Cluster(candidates, Math.clamp(factor, 1, most), cluster.partitions());
    }

    @Property(tries = 300)
    void theRulesHoldAfterEveryChange(long seed) {
        Random random = new Random(seed);
        Cluster cluster = random(random, 12, 8, 16, 64);
        List<List<Integer>> current = cluster.placed();
        for (int change = 0; change < 4; change++) {
            cluster = changed(cluster, random);
            Placement.Placed next = cluster.place(current);
            assertRules(cluster, next);
            assertThat(next.moved()).isEqualTo(moved(current, next.target()));
            current = next.target();
        }
    }

    private static void assertRules(Cluster cluster, Placement.Placed placed) {
        Map<Integer, Integer> loads = new HashMap<>();
        Map<Integer, Integer> primaries = new HashMap<>();
        Map<Integer, String> zoneOf = new HashMap<>();
        Map<String, Integer> sizes = new HashMap<>();
        cluster.candidates().forEach(c -> zoneOf.put(c.index(), c.zone()));
        cluster.candidates().forEach(c -> sizes.merge(c.zone(), 1, Integer::sum));
        assertThat(placed.target()).hasSize(cluster.partitions());
        for (List<Integer> replicas : placed.target()) {
            assertThat(replicas).hasSize(cluster.factor()).doesNotHaveDuplicates();
            assertThat(zoneOf.keySet()).containsAll(replicas);
            replicas.forEach(member -> loads.merge(member, 1, Integer::sum));
            primaries.merge(replicas.getFirst(), 1, Integer::sum);
            Map<String, Integer> counts = new HashMap<>();
            replicas.forEach(member -> counts.merge(zoneOf.get(member), 1, Integer::sum));
            sizes.forEach((zone, size) -> {
                int mine = counts.getOrDefault(zone, 0);
                assertThat(mine == size || counts.values().stream().allMatch(other -> other <= mine + 1))
                        .as("%s spread over zones of sizes %s", counts, sizes)
                        .isTrue();
            });
        }
        fairLoads(cluster, loads)
                .forEach((member, fair) -> assertThat((double) loads.getOrDefault(member, 0))
                        .as("load of %d in %s", member, cluster)
                        .isBetween(fair - 1 + 1e-6, fair + 1 - 1e-6));
        loads.forEach((member, load) -> assertThat(primaries.getOrDefault(member, 0))
                .isBetween(load / cluster.factor(), Math.ceilDiv(load, cluster.factor())));
    }

    /** Returns each member's fair share of its zone's replicas. */
    private static Map<Integer, Double> fairLoads(Cluster cluster, Map<Integer, Integer> loads) {
        Map<Integer, Double> fair = new TreeMap<>();
        Map<String, List<Candidate>> zones = new TreeMap<>();
        cluster.candidates()
                .forEach(c ->
                        zones.computeIfAbsent(c.zone(), z -> new ArrayList<>()).add(c));
        zones.values().forEach(members -> {
            int total = members.stream()
                    .mapToInt(m -> loads.getOrDefault(m.index(), 0))
                    .sum();
            double low = 0;
            double high = cluster.partitions();
            for (int i = 0; i < 60; i++) {
                double level = (low + high) / 2;
                double sum = members.stream()
                        .mapToDouble(m -> Math.min(cluster.partitions(), level * m.weight()))
                        .sum();
                low = sum < total ? level : low;
                high = sum < total ? high : level;
            }
            double level = high;
            members.forEach(m -> fair.put(m.index(), Math.min(cluster.partitions(), level * m.weight())));
        });
        return fair;
    }

    /**
     * Compares with an exhaustive search, which computes the fewest moves for every load vector, one partition at a
     * time. The minimum is taken over the placements that keep the rules and have the same total per zone.
     */
    @Property(tries = 100)
    @Tag("tier2")
    void noPlacementThatKeepsTheRulesMovesFewer(long seed) {
        Random random = new Random(seed);
        Cluster before = random(random, 5, 8);
        Cluster after = changed(before, random);
        assumeTrue(after.candidates().size() <= 6);
        List<List<Integer>> current = before.placed();
        Placement.Placed placed = after.place(current);
        int fewest = fewestMoves(after, current, placed.target());

        assertThat(placed.moved()).as("%s -> %s", before, after).isEqualTo(fewest);
    }

    private static int fewestMoves(Cluster cluster, List<List<Integer>> current, List<List<Integer>> target) {
        List<Candidate> members = cluster.candidates();
        int[] sizes = zoneSizes(members);
        Map<String, Integer> fewest = Map.of(Arrays.toString(new int[members.size()]), 0);
        Map<String, int[]> vectors =
                new HashMap<>(Map.of(Arrays.toString(new int[members.size()]), new int[members.size()]));
        for (List<Integer> held : current) {
            Map<String, Integer> next = new HashMap<>();
            for (Map.Entry<String, Integer> state : fewest.entrySet()) {
                int[] loads = vectors.get(state.getKey());
                for (int set = 1; set < 1 << members.size(); set++) {
                    if (Integer.bitCount(set) != cluster.factor() || !isSpread(members, set, sizes)) {
                        continue;
                    }
                    int[] more = loads.clone();
                    for (int m = 0; m < more.length; m++) {
                        more[m] += set >> m & 1;
                    }
                    String key = Arrays.toString(more);
                    vectors.put(key, more);
                    int moves = state.getValue() + Integer.bitCount(set & ~mask(members, held));
                    next.merge(key, moves, Math::min);
                }
            }
            fewest = next;
        }
        Map<Integer, Integer> reached = new HashMap<>();
        target.forEach(replicas -> replicas.forEach(member -> reached.merge(member, 1, Integer::sum)));
        int best = Integer.MAX_VALUE;
        for (Map.Entry<String, Integer> state : fewest.entrySet()) {
            if (isAsFair(cluster, vectors.get(state.getKey()), reached)) {
                best = Math.min(best, state.getValue());
            }
        }
        return best;
    }

    private static int mask(List<Candidate> members, List<Integer> replicas) {
        int mask = 0;
        for (int m = 0; m < members.size(); m++) {
            mask |= replicas.contains(members.get(m).index()) ? 1 << m : 0;
        }
        return mask;
    }

    private static int[] zoneSizes(List<Candidate> members) {
        return members.stream()
                .mapToInt(m -> (int) members.stream()
                        .filter(other -> other.zone().equals(m.zone()))
                        .count())
                .toArray();
    }

    /** Returns whether no zone with an unused member has two replicas fewer than another zone. */
    private static boolean isSpread(List<Candidate> members, int set, int[] sizes) {
        int[] counts = new int[members.size()];
        for (int m = 0; m < members.size(); m++) {
            for (int other = 0; other < members.size(); other++) {
                boolean same = members.get(m).zone().equals(members.get(other).zone());
                counts[m] += same ? set >> other & 1 : 0;
            }
        }
        int most = Arrays.stream(counts).max().orElse(0);
        for (int m = 0; m < counts.length; m++) {
            if (counts[m] < sizes[m] && counts[m] < most - 1) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the totals per zone are the same and each member has its fair share, rounded down or up. */
    private static boolean isAsFair(Cluster cluster, int[] loads, Map<Integer, Integer> reached) {
        Map<String, Integer> totals = new HashMap<>();
        Map<Integer, Integer> byIndex = new HashMap<>();
        for (int m = 0; m < loads.length; m++) {
            Candidate member = cluster.candidates().get(m);
            totals.merge(member.zone(), loads[m] - reached.getOrDefault(member.index(), 0), Integer::sum);
            byIndex.put(member.index(), loads[m]);
        }
        return totals.values().stream().allMatch(difference -> difference == 0)
                && fairLoads(cluster, byIndex).entrySet().stream()
                        .allMatch(fair -> Math.abs(byIndex.get(fair.getKey()) - fair.getValue()) < 1 - 1e-6);
    }

    @Test
    void nothingMovesWhenNothingChanges() {
        Cluster cluster = random(new Random(7), 12, 64);
        List<List<Integer>> current = cluster.placed();

        assertThat(cluster.place(current).moved()).isZero();
        assertThat(cluster.place(current).target()).isEqualTo(current);
    }

    @Test
    void aNewMemberTakesItsShareAndNothingElseMoves() {
        Cluster before = new Cluster(members(3, 1), 3, 64);
        Cluster after = new Cluster(members(4, 1), 3, 64);

        assertThat(after.place(before.placed()).moved()).isEqualTo(48);
    }

    @Test
    void aReplacedMembersShareGoesToItsSuccessorAlone() {
        Cluster before = new Cluster(members(6, 3), 3, 64);
        List<Candidate> candidates = new ArrayList<>(before.candidates());
        candidates.set(2, new Candidate(77, candidates.get(2).zone(), 1));
        List<List<Integer>> current = before.placed();
        Placement.Placed placed = new Cluster(candidates, 3, 64).place(current);

        assertThat(placed.moved()).isEqualTo(32);
        assertThat(placed.distinctReplicaSets()).isEqualTo(2);
        for (int p = 0; p < 64; p++) {
            assertThat(placed.target().get(p))
                    .containsExactlyInAnyOrderElementsOf(current.get(p).stream()
                            .map(member -> member == 2 ? 77 : member)
                            .toList());
        }
    }

    @Test
    void theOrderOfTheInputDoesNotMatter() {
        Cluster before = new Cluster(members(7, 3), 3, 64);
        Cluster after = new Cluster(members(9, 3), 3, 64);

        assertThat(new Cluster(after.candidates().reversed(), 3, 64).place(before.placed()))
                .isEqualTo(after.place(before.placed()));
    }

    @Test
    void theLargestClusterIsPlacedToo() {
        Cluster before = new Cluster(members(57, 6), 7, 1024);
        Cluster after = new Cluster(members(60, 6), 7, 1024);
        Placement.Placed placed = after.place(before.placed());

        assertRules(after, placed);
        // Three of 60 members are new. With seven replicas in six zones, the zones' shares shift too.
        assertThat(placed.moved()).isLessThan(7 * 1024 / 10);
    }

    @Test
    void theNumberOfPartitionsIsFixed() {
        assertThat(Placement.place(members(3, 1), List.of(List.of(0)), 3, 8))
                .isEqualTo(
                        new Placement.Unplaceable(
                                "the ring has 1 partitions, but 8 were requested; the partition count is fixed when the cluster is created"));
    }

    private static List<Candidate> members(int count, int zones) {
        List<Candidate> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(new Candidate(i, "zone-" + i % zones, 1));
        }
        return members;
    }

    private static int moved(List<List<Integer>> current, List<List<Integer>> target) {
        int moved = 0;
        for (int p = 0; p < target.size(); p++) {
            List<Integer> copies = new ArrayList<>(target.get(p));
            copies.removeAll(current.get(p));
            moved += copies.size();
        }
        return moved;
    }
}
