package io.kvcluster.ring.placement;

import io.kvcluster.ring.Partitioner;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Assigns partitions to members. The result is deterministic and independent of the order of the candidates. */
public final class Placement {
    public static final int MAX_REPLICATION_FACTOR = 7;
    public static final int MAX_CANDIDATES = 256;

    private Placement() {}

    /** A placement, or the reason why none exists. */
    public sealed interface Result {}

    /**
     * A valid placement.
     *
     * @param target member indexes per partition, primary first
     * @param moved number of replicas to copy; 0 for a first placement
     * @param distinctReplicaSets number of distinct replica sets
     */
    public record Placed(List<List<Integer>> target, int moved, int distinctReplicaSets) implements Result {
        public Placed {
            target = target.stream().map(List::copyOf).toList();
        }
    }

    /** No valid placement exists, so the current one stays in use. */
    public record Unplaceable(String reason) implements Result {}

    /**
     * Places every partition on {@code replicationFactor} distinct candidates.
     *
     * <p>Replicas go to distinct zones if there are enough, and are otherwise spread as evenly as the zone sizes allow.
     * Each member's load is within one replica of its fair share of its zone's load, and primaries are balanced. A
     * first placement uses few distinct replica sets; a later one copies the fewest replicas that these rules allow.
     * Placing 1,024 partitions on 60 members takes well under a second.
     *
     * @param candidates the eligible members, in any order
     * @param current the current member indexes per partition, primary first, including ineligible members; empty for
     *     the first placement
     * @param replicationFactor 1..{@value #MAX_REPLICATION_FACTOR}
     * @param partitions a power of two, 8..1024
     */
    public static Result place(
            List<Candidate> candidates, List<List<Integer>> current, int replicationFactor, int partitions) {
        Optional<String> obstacle = validate(candidates, current, replicationFactor, partitions);
        if (obstacle.isPresent()) {
            return new Unplaceable(obstacle.get());
        }
        List<ZoneShares> zones = ZoneShares.of(candidates, replicationFactor, partitions, loads(current));
        List<List<Integer>> sets = current.isEmpty()
                ? WrapAround.place(zones, partitions)
                : LeastMoves.place(zones, current, replicationFactor, partitions);
        List<Integer> primaries = current.stream()
                .map(replicas -> replicas.isEmpty() ? -1 : replicas.getFirst())
                .toList();
        List<List<Integer>> target = Primaries.choose(sets, replicationFactor, primaries);
        return new Placed(
                target, current.isEmpty() ? 0 : LeastMoves.countCopies(current, target), countDistinctSets(target));
    }

    private static Map<Integer, Integer> loads(List<List<Integer>> placement) {
        Map<Integer, Integer> loads = new HashMap<>();
        placement.forEach(replicas -> replicas.forEach(member -> loads.merge(member, 1, Integer::sum)));
        return loads;
    }

    private static Optional<String> validate(
            List<Candidate> candidates, List<List<Integer>> current, int replicationFactor, int partitions) {
        if (replicationFactor < 1 || replicationFactor > MAX_REPLICATION_FACTOR) {
            return Optional.of(
                    "replicationFactor is " + replicationFactor + ", but must be in 1.." + MAX_REPLICATION_FACTOR);
        }
        if (!Partitioner.isPartitionCount(partitions)) {
            return Optional.of("partitions is " + partitions + ", but must be a power of two in "
                    + Partitioner.MIN_PARTITIONS + ".." + Partitioner.MAX_PARTITIONS);
        }
        if (candidates.size() < replicationFactor || candidates.size() > MAX_CANDIDATES) {
            return Optional.of(candidates.size() + " members can hold partitions, but replication factor "
                    + replicationFactor + " needs " + replicationFactor + " to " + MAX_CANDIDATES + " members");
        }
        if (!current.isEmpty() && current.size() != partitions) {
            return Optional.of("the ring has " + current.size() + " partitions, but " + partitions
                    + " were requested; the partition count is fixed when the cluster is created");
        }
        Set<Integer> seen = new HashSet<>();
        for (Candidate candidate : candidates) {
            if (candidate.index() < 0 || !seen.add(candidate.index())) {
                return Optional.of("member index " + candidate.index() + " is negative or duplicated");
            }
            if (candidate.weight() < 1 || candidate.weight() > Candidate.MAX_WEIGHT) {
                return Optional.of("weight of member " + candidate.index() + " is " + candidate.weight()
                        + ", but must be in 1.." + Candidate.MAX_WEIGHT);
            }
        }
        return Optional.empty();
    }

    private static int countDistinctSets(List<List<Integer>> target) {
        Set<Set<Integer>> sets = new HashSet<>();
        target.forEach(replicas -> sets.add(new TreeSet<>(replicas)));
        return sets.size();
    }
}
