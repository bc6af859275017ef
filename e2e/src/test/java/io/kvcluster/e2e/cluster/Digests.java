package io.kvcluster.e2e.cluster;

import static org.awaitility.Awaitility.await;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.Repairs;
import io.kvcluster.proto.repair.GetRepairResponse;
import io.kvcluster.proto.repair.PartitionRepair;
import io.kvcluster.proto.repair.RepairRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Compares whole partitions by the roots of their replicas' Merkle trees. The trees cover every key, tombstones and siblings
 * included, not only the keys that the clients of this run know.
 */
public final class Digests {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final int POLLS_PER_REPAIR = 60;

    private final Repairs repairs;
    private final List<String> storeIds;

    public Digests(KvClient client, List<String> storeIds) {
        this.repairs = new Repairs(client, REQUEST_TIMEOUT);
        this.storeIds = List.copyOf(storeIds);
    }

    /**
     * The result of comparing the replicas.
     *
     * @param partitions the number of partitions compared
     * @param differing the partitions for which a root is missing or the roots differ
     * @param hints the number of undelivered hints
     * @param dirtyPairs the number of replica pairs that may differ
     */
    public record Comparison(int partitions, Set<Integer> differing, long hints, long dirtyPairs) {
        public Comparison {
            differing = new TreeSet<>(differing);
        }

        public boolean isEqual() {
            return partitions > 0 && differing.isEmpty() && hints == 0 && dirtyPairs == 0;
        }
    }

    /**
     * Repairs on every node every 30 s, and waits until the replicas are equal or the limit expires. All writes must have
     * stopped.
     *
     * @param replicas the replication factor
     */
    public Comparison awaitEqual(int replicas, Duration limit) {
        AtomicInteger polls = new AtomicInteger();
        try {
            return await("roots equal")
                    .atMost(limit)
                    .pollInterval(Duration.ofMillis(500))
                    .until(
                            () -> {
                                // Replicas can collect an expired record at different times, until a repair aligns
                                // their watermarks.
                                if (polls.getAndIncrement() % POLLS_PER_REPAIR == 0) {
                                    requestFromAll(
                                            storeId -> repairs.start(storeId, RepairRequest.getDefaultInstance()));
                                }
                                return compare(replicas);
                            },
                            Comparison::isEqual);
        } catch (ConditionTimeoutException notEqual) {
            return compare(replicas);
        }
    }

    /** Returns the time until all roots are equal, without starting a repair. */
    public Duration untilEqual(int replicas, Duration limit) {
        long began = System.nanoTime();
        await("all replicas are equal")
                .atMost(limit)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> compare(replicas).differing().isEmpty());
        return Duration.ofNanos(System.nanoTime() - began);
    }

    /** Returns the number of keys that each store has, without tombstones and Raft entries that it has not stored yet. */
    public List<Long> storedKeys() {
        return requestFromAll(storeId -> repairs.look(storeId, true)).stream()
                .map(answer -> answer.getPartitionsList().stream()
                        .mapToLong(partition -> partition.getKeys() - partition.getTombstones())
                        .sum())
                .toList();
    }

    private Comparison compare(int replicas) {
        List<GetRepairResponse> answers = requestFromAll(storeId -> repairs.look(storeId, true));
        Map<Integer, List<Long>> roots = new HashMap<>();
        long hints = 0;
        long dirtyPairs = 0;
        for (GetRepairResponse answer : answers) {
            hints += answer.getRepair().getHints();
            dirtyPairs += answer.getRepair().getDirtyPairs();
            for (PartitionRepair partition : answer.getPartitionsList()) {
                List<Long> told = roots.computeIfAbsent(partition.getPartition(), _ -> new ArrayList<>());
                if (partition.getTree() && !partition.getSuspect()) {
                    told.add(partition.getRoot());
                }
            }
        }
        Set<Integer> differing = new HashSet<>();
        roots.forEach((partition, told) -> {
            if (told.size() != replicas || new HashSet<>(told).size() != 1) {
                differing.add(partition);
            }
        });
        return new Comparison(roots.size(), differing, hints, dirtyPairs);
    }

    private <R> List<R> requestFromAll(
            Function<String, java.util.concurrent.CompletableFuture<KvClient.Answer<R>>> ask) {
        return storeIds.stream().map(ask).toList().stream()
                .map(answer -> switch (answer.join()) {
                    case KvClient.Answer.Got(R response) -> response;
                    case KvClient.Answer.Failed<R> failed -> throw new IllegalStateException(failed.toString());
                })
                .toList();
    }
}
