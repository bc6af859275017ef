package io.kvcluster.node.storage.hints;

import io.kvcluster.node.storage.log.EntryVisitor;
import io.kvcluster.node.storage.log.IndexedEntry;
import io.kvcluster.node.storage.log.Location;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory index of pending hints and their locations. A hint's ID is its LSN.
 *
 * <p>Each target's hints are acknowledged as a prefix. The longest prefix in any log entry applies, so the log can be
 * read in any order. An instance has one owner: a worker during recovery, or the log loop.
 */
final class HintBook implements EntryVisitor {
    private final Map<Long, Shelf> shelves = new TreeMap<>();
    private final Map<Integer, Long> liveBytes = new TreeMap<>();
    private long hints;
    private long bytes;

    /** A stored hint. */
    record Kept(int partition, long hlc, Location at) {
        int bytes() {
            return at.bytes();
        }
    }

    /** The hints of one target. The counters include appends in flight. */
    private static final class Shelf {
        private final TreeMap<Long, Kept> kept = new TreeMap<>();
        private long doneUpTo;
        private long hints;
        private long bytes;
    }

    private Shelf of(long target) {
        return shelves.computeIfAbsent(target, absent -> new Shelf());
    }

    /**
     * Reserves quota for a hint that is about to be written. Returns the limit that it would exceed, or empty on
     * success.
     */
    Optional<String> reserve(long target, int size, HintBounds bounds) {
        Shelf shelf = of(target);
        String full = shelf.hints >= bounds.targetHints()
                ? "targetHints " + bounds.targetHints()
                : shelf.bytes + size > bounds.targetBytes()
                        ? "targetBytes " + bounds.targetBytes()
                        : hints >= bounds.totalHints()
                                ? "totalHints " + bounds.totalHints()
                                : bytes + size > bounds.totalBytes() ? "totalBytes " + bounds.totalBytes() : "";
        if (full.isEmpty()) {
            count(shelf, 1, size);
        }
        return full.isEmpty() ? Optional.empty() : Optional.of(full);
    }

    /** Releases the quota of a hint that was not written. */
    void release(long target, int size) {
        count(of(target), -1, -size);
    }

    private void count(Shelf shelf, int number, int size) {
        shelf.hints += number;
        shelf.bytes += size;
        hints += number;
        bytes += size;
    }

    /** Adds a reserved hint that has become durable. */
    void written(long target, long id, Kept hint) {
        of(target).kept.put(id, hint);
        live(hint, 1);
    }

    private void live(Kept hint, int sign) {
        long bytes = (long) sign * hint.bytes();
        liveBytes.merge(hint.at.segment(), bytes, (held, change) -> held + change == 0 ? null : held + change);
    }

    @Override
    public void visit(IndexedEntry entry) {
        if (entry.type() == HintType.HINT) {
            hint(HintType.target(entry), entry.partition(), entry.lsn(), HintType.number(entry), entry.at());
        } else if (entry.type() == HintType.HINT_DONE) {
            hintDone(HintType.target(entry), HintType.number(entry), entry.lsn());
        }
    }

    private void hint(long target, int partition, long lsn, long hlc, Location at) {
        Shelf shelf = of(target);
        Kept hint = new Kept(partition, hlc, at);
        if (lsn > shelf.doneUpTo && shelf.kept.putIfAbsent(lsn, hint) == null) {
            count(shelf, 1, hint.bytes());
            live(hint, 1);
        }
    }

    /** Removes the target's hints whose LSNs are at most {@code upTo} and below {@code lsn}. */
    void hintDone(long target, long upTo, long lsn) {
        Shelf shelf = of(target);
        long prefix = Math.min(upTo, lsn - 1);
        if (prefix <= shelf.doneUpTo) {
            return;
        }
        shelf.doneUpTo = prefix;
        NavigableMap<Long, Kept> done = shelf.kept.headMap(prefix, true);
        for (Kept hint : done.values()) {
            count(shelf, -1, -hint.bytes());
            live(hint, -1);
        }
        done.clear();
    }

    /** Merges the hints that recovery found in the log. */
    void add(HintBook found) {
        found.shelves.forEach((target, shelf) -> {
            hintDone(target, shelf.doneUpTo, Long.MAX_VALUE);
            shelf.kept.forEach((id, hint) -> hint(target, hint.partition, id, hint.hlc, hint.at));
        });
    }

    /** Returns the target's hints with IDs above {@code after}, in order. */
    NavigableMap<Long, Kept> after(long target, long after) {
        Shelf shelf = shelves.get(target);
        return shelf == null ? new TreeMap<>() : shelf.kept.tailMap(after, false);
    }

    /** Returns true if acknowledging this prefix would have no effect. */
    boolean isDone(long target, long upTo) {
        Shelf shelf = shelves.get(target);
        return shelf == null || (shelf.hints == 0 && shelf.kept.isEmpty()) || upTo <= shelf.doneUpTo;
    }

    @Nullable
    Kept get(long target, long id) {
        Shelf shelf = shelves.get(target);
        return shelf == null ? null : shelf.kept.get(id);
    }

    long doneUpTo(long target) {
        Shelf shelf = shelves.get(target);
        return shelf == null ? 0 : shelf.doneUpTo;
    }

    /** Updates the location of a relocated hint, if it is still at {@code from}. */
    void moved(long target, long id, Location from, Location to) {
        Kept hint = get(target, id);
        if (hint != null && hint.at.equals(from)) {
            Kept now = new Kept(hint.partition, hint.hlc, to);
            Shelf shelf = of(target);
            shelf.kept.put(id, now);
            count(shelf, 0, now.bytes() - hint.bytes());
            live(hint, -1);
            live(now, 1);
        }
    }

    /** Returns the bytes of pending hints by segment. */
    Map<Integer, Long> liveBytes() {
        return Map.copyOf(liveBytes);
    }

    HintLog.Report report(boolean recovered) {
        Map<Long, HintLog.Target> targets = new TreeMap<>();
        shelves.forEach((target, shelf) -> {
            if (shelf.hints > 0) {
                long oldest = shelf.kept.isEmpty() ? 0 : shelf.kept.firstEntry().getValue().hlc;
                targets.put(target, new HintLog.Target(shelf.hints, shelf.bytes, oldest));
            }
        });
        return new HintLog.Report(recovered, targets);
    }
}
