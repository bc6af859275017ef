package io.kvcluster.node.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * For each Raft group, the machines that may have acknowledged a write alone: its latest leader, and the candidates since then. A voter
 * cannot know whether a candidate that has since lost its data won the election.
 */
final class PossibleLeaders {
    private final Map<Integer, Set<String>> byPartition = new HashMap<>();
    private boolean forgets = true;

    void elected(String machine, int partition) {
        if (forgets) {
            byPartition.remove(partition);
        }
        askedForVotes(machine, partition);
    }

    void askedForVotes(String machine, int partition) {
        byPartition.computeIfAbsent(partition, _ -> new HashSet<>()).add(machine);
    }

    /** After a loss of data, a new leader need not have the writes of the earlier ones. */
    void stopForgetting() {
        forgets = false;
    }

    boolean includes(String machine, int partition) {
        return byPartition.getOrDefault(partition, Set.of()).contains(machine);
    }
}
