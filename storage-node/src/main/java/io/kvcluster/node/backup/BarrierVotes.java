package io.kvcluster.node.backup;

import io.kvcluster.proto.feed.BarrierResponse;
import io.kvcluster.proto.feed.ReplicaTerm;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The responses to the requests of one barrier, and what they prove (ADR 65). */
final class BarrierVotes {
    private static final Comparator<ReplicaTerm> TERM_ORDER = Comparator.comparingLong(ReplicaTerm::getRingEpoch)
            .thenComparingLong(ReplicaTerm::getElection)
            .thenComparing(ReplicaTerm::getLeads);

    private final Map<String, BarrierResponse> byStore = new HashMap<>();

    void add(String storeId, BarrierResponse response) {
        byStore.put(storeId, response);
    }

    /**
     * Whether no write that begins now can get a timestamp up to the barrier's time.
     *
     * <p><b>Must</b>: a majority of each partition has moved its clock, because every version query meets one of them.
     * So has each Raft leader, which issues timestamps without a version query.
     */
    boolean provesBarrier(Ring ring) {
        return byStore.values().stream().anyMatch(BarrierResponse::getComplete)
                || (hasMajorities(ring) && (!usesRaft() || hasLeaders(ring)));
    }

    /** A store with a newer ring does not count, because that ring may have other replicas. */
    boolean hasMajorities(Ring ring) {
        return IntStream.range(0, ring.partitions())
                .allMatch(partition -> isMajority(ring, ring.replicas(partition))
                        && (!ring.moves(partition) || isMajority(ring, ring.target(partition))));
    }

    private boolean isMajority(Ring ring, List<Member> replicas) {
        int count = 0;
        for (Member replica : replicas) {
            BarrierResponse response = byStore.get(replica.getStoreId());
            count += response != null && response.getRingEpoch() <= ring.epoch() ? 1 : 0;
        }
        return count > replicas.size() / 2;
    }

    /** <b>Must</b>: a leader counts only if a majority knows no later term. A later leader then gets a vote with the time. */
    private boolean hasLeaders(Ring ring) {
        Map<Integer, ReplicaTerm> latest = new HashMap<>();
        int[] known = new int[ring.partitions()];
        byStore.forEach((storeId, response) -> {
            for (ReplicaTerm term : response.getTermsList()) {
                int partition = term.getPartition();
                if (Integer.compareUnsigned(partition, known.length) < 0) {
                    latest.merge(partition, term, (one, other) -> TERM_ORDER.compare(one, other) < 0 ? other : one);
                    known[partition] += ring.isReplica(partition, storeId) ? 1 : 0;
                }
            }
        });
        return IntStream.range(0, known.length)
                .allMatch(partition -> known[partition] >= ring.majority(partition)
                        && latest.getOrDefault(partition, ReplicaTerm.getDefaultInstance())
                                .getLeads());
    }

    /** Whether enough replicas of the partition have responded for a later majority to include one. A single leader may write alone. */
    boolean reaches(Ring ring, int partition) {
        int needed = ring.isWrittenByLeader(partition)
                ? Math.min(ring.write(partition), ring.majority(partition))
                : ring.majority(partition);
        return ring.replicas(partition).stream()
                        .filter(replica -> byStore.containsKey(replica.getStoreId()))
                        .count()
                >= needed;
    }

    boolean usesRaft() {
        return byStore.values().stream().anyMatch(BarrierResponse::getUsesRaft);
    }

    long spoiledMillis() {
        return byStore.values().stream()
                .mapToLong(BarrierResponse::getSpoiledMillis)
                .max()
                .orElse(0);
    }
}
