package io.kvcluster.node.storage.raft;

import io.kvcluster.node.storage.log.Location;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Where the state and the entries of one partition's group lie. What comes later in the log decides what of the earlier still counts. */
final class PartitionBook {
    /** @param lsn under which it was first written */
    record Kept(long lsn, Location at) {}

    private final Map<Integer, Long> liveBytes;
    /** From index {@link #first} on. Null while the log is read after a start, where compaction has removed what a later entry makes void. */
    private final List<@Nullable Kept> entries = new ArrayList<>();

    private long first = 1;
    private @Nullable Kept state;

    /** @param liveBytes by segment, of all partitions of the loop */
    PartitionBook(Map<Integer, Long> liveBytes) {
        this.liveBytes = liveBytes;
    }

    @Nullable Kept state() {
        return state;
    }

    /** Index of the first entry. */
    long first() {
        return first;
    }

    /** Of up to {@code count} entries from an index on; null for one that is missing. Empty if the log does not hold that index. */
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

    /** Entries after {@code start}, and up to {@code last}. */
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
            for (Kept kept : some) { // most lie in one segment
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

    /** Whether the log needs what lies there. @param index of an entry; null for a state */
    boolean needs(@Nullable Long index, Location at) {
        Kept kept = kept(index);
        return kept != null && kept.at().equals(at);
    }

    /** Compaction wrote it again. Nothing happens when it is not needed any more. */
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
