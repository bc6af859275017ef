package io.kvcluster.node.coordinator;

import io.kvcluster.node.version.KeyRecord;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the values of large records, for which replicas return only a digest. Each distinct record is fetched from
 * one replica, and from a second if the first is slow.
 */
final class ValueFetch {
    private final QuorumRead read;
    /** The read's responses, by replica. */
    private final QuorumRead.@Nullable Copy[] copies;

    /** Bit mask of the replicas with a fetch in flight. */
    private int fetched;
    /** Bit mask of the slow fetches, which no longer count as in flight. */
    private int late;

    ValueFetch(QuorumRead read, QuorumRead.@Nullable Copy[] copies) {
        this.read = read;
        this.copies = copies;
    }

    /**
     * Returns true if too few responses have their values, and fetches the missing ones from as few replicas as
     * possible.
     */
    boolean isLacking(int needed) {
        int coming = 0;
        int whole = 0;
        for (int replica = 0; replica < copies.length; replica++) {
            QuorumRead.Copy copy = copies[replica];
            if (copy == null) {
                continue;
            }
            KeyRecord same = copy.lacksValues() ? valuesOf(copy.digest()) : null;
            if (same != null) {
                copies[replica] = new QuorumRead.Copy(copy.digest(), copy.ownership(), same);
            }
            boolean lacks = copy.lacksValues() && same == null;
            whole += lacks ? 0 : 1;
            coming += lacks && !isComing(copy.digest()) ? 0 : 1;
        }
        if (whole >= needed) {
            return false;
        }
        for (int replica = 0; replica < copies.length && coming < needed; replica++) {
            QuorumRead.Copy copy = copies[replica];
            if (copy != null && copy.lacksValues() && (fetched & 1 << replica) == 0 && !isComing(copy.digest())) {
                coming += copiesOf(copy.digest());
                fetch(replica);
            }
        }
        return true;
    }

    private void fetch(int replica) {
        fetched |= 1 << replica;
        read.fetch(replica);
        read.after(read.replication.node().settings().retryAfter(), () -> {
            if (!read.isOver() && !read.isMerged() && (fetched & 1 << replica) != 0) {
                late |= 1 << replica;
                read.fetchIsSlow();
            }
        });
    }

    /** The fetch from this replica succeeded or failed. */
    void ended(int replica) {
        fetched &= ~(1 << replica);
        late &= ~(1 << replica);
    }

    /** Whether a fetch of the record with this digest is in flight. */
    private boolean isComing(long digest) {
        int soon = fetched & ~late;
        for (int replica = 0; soon != 0 && replica < copies.length; replica++) {
            QuorumRead.Copy copy = copies[replica];
            if (copy != null && copy.digest() == digest && (soon & 1 << replica) != 0) {
                return true;
            }
        }
        return false;
    }

    private int copiesOf(long digest) {
        int same = 0;
        for (QuorumRead.Copy copy : copies) {
            same += copy != null && copy.digest() == digest ? 1 : 0;
        }
        return same;
    }

    private @Nullable KeyRecord valuesOf(long digest) {
        for (QuorumRead.Copy copy : copies) {
            if (copy != null && copy.digest() == digest && copy.record() != null) {
                return copy.record();
            }
        }
        return null;
    }
}
