package io.kvcluster.node.storage.raft;

import io.kvcluster.node.storage.log.Location;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The log locations of the state and entries of one partition's Raft group. Each write determines which of the earlier
 * entries remain valid.
 */
final class PartitionBook {
    /** @param lsn the LSN under which the entry was first written */
    record Kept(long lsn, Location at) {}

    private final Map<Integer, Long> liveBytes;
    /**
     * The entries from Raft index {@link #first} on. During recovery, an element is null if compaction removed an entry
     * that a later write invalidates.
     */
    private final List<@Nullable Kept> entries = new ArrayList<>();

    private long first = 1;
    private @Nullable Kept state;

    /** @param liveBytes live bytes by segment, shared by all partitions of the core loop */
    PartitionBook(Map<Integer, Long> liveBytes) {
        this.liveBytes = liveBytes;
    }

    @Nullable
    Kept state() {
        return state;
    }

    /** Returns the Raft index of the first entry. */
    long first() {
        return first;
    }

    /**
     * Returns the locations of up to {@code count} entries starting at Raft index {@code from}, with null for a missing
     * entry. The list is empty if the log does not hold that index.
     */
    List<@Nullable Location> places(long from, int count) {
        long offset = from - first;
        if (offset < 0 || offset >= entries.size()) {
            return List.of();
        }
        List<@Nullable Location> places = new ArrayList<>();
        for (Kept kept : entries.subList((int) offset, (int) Math.min(entries.size(), offset + count))) {
            places.add(kept == null ? null : kept.at());
        }
        return places;
    }

    void state(Kept written, long start, long last) {
        live(state, -1);
        state = written;
        live(written, 1);
        keep(start, last);
    }

    void entry(Kept written, long index, long start) {
        keep(start, index - 1);
        if (entries.isEmpty()) {
            first = index;
        }
        int missing = (int) (index - first) - entries.size();
        if (missing > 0) {
            entries.addAll(Collections.nCopies(missing, null));
        }
        entries.add(written);
        live(written, 1);
    }

    /** Retains only the entries after the compacted index, up to and including the last index. */
    private void keep(long start, long last) {
        remove(Math.max(0, last + 1 - first), entries.size());
        long before = Math.min(start + 1 - first, entries.size());
        if (before > 0) {
            remove(0, before);
            first += before;
        }
    }

    private void remove(long from, long to) {
        if (from < to) {
            List<@Nullable Kept> some = entries.subList((int) from, (int) to);
            int segment = 0;
            long bytes = 0;
            for (Kept kept : some) { // Most entries share a segment, so update its counter once per run.
                if (kept != null && kept.at().segment() != segment) {
                    live(segment, -bytes);
                    segment = kept.at().segment();
                    bytes = 0;
                }
                bytes += kept == null ? 0 : kept.at().bytes();
            }
            live(segment, -bytes);
            some.clear();
        }
    }

    private @Nullable Kept kept(@Nullable Long index) {
        if (index == null) {
            return state;
        }
        long position = index - first;
        return position < 0 || position >= entries.size() ? null : entries.get((int) position);
    }

    /**
     * Returns true if the entry or state at this location is live.
     *
     * @param index the entry's Raft index, or null for the state
     */
    boolean needs(@Nullable Long index, Location at) {
        Kept kept = kept(index);
        return kept != null && kept.at().equals(at);
    }

    /** Updates the location of a relocated entry or state, if it is still live. */
    void moved(@Nullable Long index, Location from, Location to) {
        Kept kept = kept(index);
        if (kept != null && kept.at().equals(from)) {
            Kept now = new Kept(kept.lsn(), to);
            live(kept, -1);
            live(now, 1);
            if (index == null) {
                state = now;
            } else {
                entries.set((int) (index - first), now);
            }
        }
    }

    private void live(@Nullable Kept kept, int sign) {
        if (kept != null) {
            live(kept.at().segment(), (long) sign * kept.at().bytes());
        }
    }

    private void live(int segment, long change) {
        if (change != 0) {
            liveBytes.merge(segment, change, (held, more) -> held + more == 0 ? null : held + more);
        }
    }
}
