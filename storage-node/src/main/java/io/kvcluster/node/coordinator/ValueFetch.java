package io.kvcluster.node.coordinator;

import io.kvcluster.node.version.KeyRecord;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the values of large records, for which replicas return only a digest. Each distinct record is fetched from the nearest replica that has it, and from a second if the first is slow.
 */
final class ValueFetch {
    private final QuorumRead read;
    /** The read's responses, by replica. */
    private final QuorumRead.@Nullable ReplicaResponse[] responses;

    /** Bit mask of the replicas with a fetch in flight. */
    private int fetching;
    /** Bit mask of the slow fetches, which no longer count as in flight. */
    private int slow;

    ValueFetch(QuorumRead read, QuorumRead.@Nullable ReplicaResponse[] responses) {
        this.read = read;
        this.responses = responses;
    }

    /**
     * Returns true if too few responses have their values, and fetches the missing ones from as few replicas as
     * possible.
     */
    boolean fetchMissing(int needed) {
        int coming = 0;
        int whole = 0;
        for (int replica = 0; replica < responses.length; replica++) {
            QuorumRead.ReplicaResponse response = responses[replica];
            if (response == null) {
                continue;
            }
            KeyRecord same = response.lacksValues() ? valuesOf(response.digest()) : null;
            if (same != null) {
                responses[replica] = new QuorumRead.ReplicaResponse(response.digest(), response.ownership(), same);
            }
            boolean lacks = response.lacksValues() && same == null;
            whole += lacks ? 0 : 1;
            coming += lacks && !isInFlight(response.digest()) ? 0 : 1;
        }
        if (whole >= needed) {
            return false;
        }
        int remaining = (1 << responses.length) - 1;
        while (remaining != 0 && coming < needed) {
            int replica = read.replicaSet.preferred(remaining, 0);
            remaining &= ~(1 << replica);
            QuorumRead.ReplicaResponse response = responses[replica];
            if (response != null
                    && response.lacksValues()
                    && (fetching & 1 << replica) == 0
                    && !isInFlight(response.digest())) {
                coming += countWithDigest(response.digest());
                fetch(replica);
            }
        }
        return true;
    }

    private void fetch(int replica) {
        fetching |= 1 << replica;
        read.fetch(replica);
        long minimum = read.replicaSet.node().settings().retryAfterNanos();
        read.after(read.replicaSet.slowAfterNanos(1 << replica, minimum), () -> {
            if (!read.isFinished() && !read.isMerged() && (fetching & 1 << replica) != 0) {
                slow |= 1 << replica;
                read.fetchIsSlow();
            }
        });
    }

    /** The fetch from this replica succeeded or failed. */
    void ended(int replica) {
        fetching &= ~(1 << replica);
        slow &= ~(1 << replica);
    }

    /** Whether a fetch of the record with this digest is in flight. */
    private boolean isInFlight(long digest) {
        int soon = fetching & ~slow;
        for (int replica = 0; soon != 0 && replica < responses.length; replica++) {
            QuorumRead.ReplicaResponse response = responses[replica];
            if (response != null && response.digest() == digest && (soon & 1 << replica) != 0) {
                return true;
            }
        }
        return false;
    }

    private int countWithDigest(long digest) {
        int same = 0;
        for (QuorumRead.ReplicaResponse response : responses) {
            same += response != null && response.digest() == digest ? 1 : 0;
        }
        return same;
    }

    private @Nullable KeyRecord valuesOf(long digest) {
        for (QuorumRead.ReplicaResponse response : responses) {
            if (response != null && response.digest() == digest && response.record() != null) {
                return response.record();
            }
        }
        return null;
    }
}
