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
final class RaftLogIndex {
    /** @param lsn the LSN under which the entry was first written */
    record StoredAt(long lsn, Location at) {}

    private final Map<Integer, Long> liveBytes;
    /**
     * The entries from Raft index {@link #firstIndex} on. During recovery, an element is null if compaction removed an entry
     * that a later write invalidates.
     */
    private final List<@Nullable StoredAt> entries = new ArrayList<>();

    private long firstIndex = 1;
    private @Nullable StoredAt state;

    /** @param liveBytes live bytes by segment, shared by all partitions of the core loop */
    RaftLogIndex(Map<Integer, Long> liveBytes) {
        this.liveBytes = liveBytes;
    }

    @Nullable StoredAt state() {
        return state;
    }

    /** Returns the Raft index of the first entry. */
    long firstIndex() {
        return firstIndex;
    }

    /**
     * Returns the locations of up to {@code count} entries starting at Raft index {@code from}, with null for a missing
     * entry. The list is empty if the log does not hold that index.
     */
    List<@Nullable Location> locations(long from, int count) {
        long offset = from - firstIndex;
        if (offset < 0 || offset >= entries.size()) {
            return List.of();
        }
        List<@Nullable Location> locations = new ArrayList<>();
        for (StoredAt stored : entries.subList((int) offset, (int) Math.min(entries.size(), offset + count))) {
            locations.add(stored == null ? null : stored.at());
        }
        return locations;
    }

    void recordState(StoredAt written, long compactedIndex, long lastIndex) {
        adjustLiveBytes(state, -1);
        state = written;
        adjustLiveBytes(written, 1);
        retainRange(compactedIndex, lastIndex);
    }

    void recordEntry(StoredAt written, long index, long compactedIndex) {
        retainRange(compactedIndex, index - 1);
        if (entries.isEmpty()) {
            firstIndex = index;
        }
        int missing = (int) (index - firstIndex) - entries.size();
        if (missing > 0) {
            entries.addAll(Collections.nCopies(missing, null));
        }
        entries.add(written);
        adjustLiveBytes(written, 1);
    }

    /** Retains only the entries after the compacted index, up to and including the last index. */
    private void retainRange(long compactedIndex, long lastIndex) {
        remove(Math.max(0, lastIndex + 1 - firstIndex), entries.size());
        long before = Math.min(compactedIndex + 1 - firstIndex, entries.size());
        if (before > 0) {
            remove(0, before);
            firstIndex += before;
        }
    }

    private void remove(long from, long to) {
        if (from < to) {
            List<@Nullable StoredAt> some = entries.subList((int) from, (int) to);
            int segment = 0;
            long bytes = 0;
            for (StoredAt stored : some) { // Most entries share a segment, so update its counter once per run.
                if (stored != null && stored.at().segment() != segment) {
                    adjustLiveBytes(segment, -bytes);
                    segment = stored.at().segment();
                    bytes = 0;
                }
                bytes += stored == null ? 0 : stored.at().bytes();
            }
            adjustLiveBytes(segment, -bytes);
            some.clear();
        }
    }

    private @Nullable StoredAt find(@Nullable Long index) {
        if (index == null) {
            return state;
        }
        long position = index - firstIndex;
        return position < 0 || position >= entries.size() ? null : entries.get((int) position);
    }

    /**
     * Returns true if the entry or state at this location is live.
     *
     * @param index the entry's Raft index, or null for the state
     */
    boolean isLive(@Nullable Long index, Location at) {
        StoredAt stored = find(index);
        return stored != null && stored.at().equals(at);
    }

    /** Updates the location of a relocated entry or state, if it is still live. */
    void relocate(@Nullable Long index, Location from, Location to) {
        StoredAt stored = find(index);
        if (stored != null && stored.at().equals(from)) {
            StoredAt now = new StoredAt(stored.lsn(), to);
            adjustLiveBytes(stored, -1);
            adjustLiveBytes(now, 1);
            if (index == null) {
                state = now;
            } else {
                entries.set((int) (index - firstIndex), now);
            }
        }
    }

    private void adjustLiveBytes(@Nullable StoredAt stored, int sign) {
        if (stored != null) {
            adjustLiveBytes(stored.at().segment(), (long) sign * stored.at().bytes());
        }
    }

    private void adjustLiveBytes(int segment, long change) {
        if (change != 0) {
            liveBytes.merge(segment, change, (held, more) -> held + more == 0 ? null : held + more);
        }
    }
}
