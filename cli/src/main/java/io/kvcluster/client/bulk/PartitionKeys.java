package io.kvcluster.client.bulk;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClient.Answer;
import io.kvcluster.client.ReplicaListings;
import io.kvcluster.proto.kv.ListKeysRequest;
import io.kvcluster.proto.kv.ListKeysResponse;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.ListingQuorum;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists the keys of a partition by merging the listings of its replicas. Each page comes from a {@link ListingQuorum},
 * so it includes every key that was acknowledged at level quorum. If a replica fails, the same page is requested from
 * another one.
 */
final class PartitionKeys {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    /** The time to wait for a replica before trying the next one. */
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(2);

    private final KvClient client;
    private final ReplicaListings listings;
    private final Duration timeout;
    /** Stores whose latest request failed. They are tried last. */
    private final Set<String> failing = new HashSet<>();

    /** @param keys in byte order; not empty unless this is the last page */
    record Page(List<ByteString> keys, boolean last) {}

    PartitionKeys(KvClient client, Duration timeout) {
        this.client = client;
        this.listings = new ReplicaListings(client);
        this.timeout = timeout;
    }

    /**
     * Returns the keys that follow {@code after}, up to the end of the shortest page.
     *
     * @throws IOException if too few replicas responded within the timeout
     */
    Page next(int partition, ByteString after) throws IOException, InterruptedException {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        TreeSet<ByteString> keys = new TreeSet<>(order);
        TreeSet<ByteString> ends = new TreeSet<>(order);
        for (ListKeysResponse page : quorumPages(partition, after)) {
            keys.addAll(page.getKeysList());
            if (!page.getLast()) {
                ends.add(page.getKeysList().getLast());
            }
        }
        return new Page(List.copyOf(ends.isEmpty() ? keys : keys.headSet(ends.first(), true)), ends.isEmpty());
    }

    private List<ListKeysResponse> quorumPages(int partition, ByteString after)
            throws IOException, InterruptedException {
        ListKeysRequest request = ListKeysRequest.newBuilder()
                .setPartition(partition)
                .setAfter(after)
                .build();
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            Ring ring = client.ring().orElseThrow();
            ListingQuorum quorum = new ListingQuorum(ring, partition);
            List<ListKeysResponse> pages = new ArrayList<>();
            List<String> failures = new ArrayList<>();
            for (Member replica : failingLast(quorum.members())) {
                switch (fetchPage(replica, request, ring)) {
                    case Answer.Got<ListKeysResponse>(ListKeysResponse page) -> {
                        pages.add(page);
                        quorum.add(replica.getStoreId(), page.getLeader());
                        failing.remove(replica.getStoreId());
                    }
                    case Answer.Failed<ListKeysResponse>(String reason, String message) -> {
                        if (reason.equals(Reason.FORBIDDEN.name()) || reason.equals(Reason.UNAUTHENTICATED.name())) {
                            throw new IOException("the keys cannot be listed: " + message + " [" + reason + "]");
                        }
                        failures.add(replica.getName() + ": " + reason + " (" + message + ")");
                        failing.add(replica.getStoreId());
                    }
                }
                if (quorum.isReached()) {
                    return pages;
                }
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("only " + pages.size() + " of the "
                        + quorum.members().size() + " replicas of partition " + partition
                        + " could list their keys, so acknowledged keys could be missing: "
                        + String.join("; ", failures)
                        + "\nIf the other replicas are lost, use --consistency local to export the surviving data");
            }
            Thread.sleep(RETRY_PAUSE);
        }
    }

    private List<Member> failingLast(List<Member> replicas) {
        return replicas.stream()
                .sorted(Comparator.comparing((Member replica) -> failing.contains(replica.getStoreId())))
                .toList();
    }

    /** A page counts only if its replica agrees on the partition's replicas and quorums. */
    private Answer<ListKeysResponse> fetchPage(Member replica, ListKeysRequest request, Ring ring) {
        Duration pageTimeout = timeout.compareTo(PAGE_TIMEOUT) < 0 ? timeout : PAGE_TIMEOUT;
        Answer<ListKeysResponse> response =
                listings.page(replica.getStoreId(), request, pageTimeout).join();
        if (response instanceof Answer.Got<ListKeysResponse>(ListKeysResponse page)
                && page.getChangedEpoch() != ring.changedEpoch(request.getPartition())) {
            return new Answer.Failed<>(
                    "WRONG_EPOCH", "it uses ring epoch " + page.getRingEpoch() + " instead of " + ring.epoch());
        }
        return response;
    }
}
