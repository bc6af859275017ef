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
final class HintIndex implements EntryVisitor {
    private final Map<Long, TargetHints> byTarget = new TreeMap<>();
    private final Map<Integer, Long> liveBytes = new TreeMap<>();
    private long hints;
    private long bytes;

    /** A stored hint. */
    record StoredHint(int partition, long hlc, Location at) {
        int bytes() {
            return at.bytes();
        }
    }

    /** The hints of one target. The counters include appends in flight. */
    private static final class TargetHints {
        private final TreeMap<Long, StoredHint> stored = new TreeMap<>();
        private long acknowledgedUpTo;
        private long hints;
        private long bytes;
    }

    private TargetHints forTarget(long target) {
        return byTarget.computeIfAbsent(target, absent -> new TargetHints());
    }

    /**
     * Reserves quota for a hint that is about to be written. Returns the limit that it would exceed, or empty on
     * success.
     */
    Optional<String> reserve(long target, int size, HintBounds bounds) {
        TargetHints pending = forTarget(target);
        String full = pending.hints >= bounds.targetHints()
                ? "targetHints " + bounds.targetHints()
                : pending.bytes + size > bounds.targetBytes()
                        ? "targetBytes " + bounds.targetBytes()
                        : hints >= bounds.totalHints()
                                ? "totalHints " + bounds.totalHints()
                                : bytes + size > bounds.totalBytes() ? "totalBytes " + bounds.totalBytes() : "";
        if (full.isEmpty()) {
            count(pending, 1, size);
        }
        return full.isEmpty() ? Optional.empty() : Optional.of(full);
    }

    /** Releases the quota of a hint that was not written. */
    void release(long target, int size) {
        count(forTarget(target), -1, -size);
    }

    private void count(TargetHints pending, int number, int size) {
        pending.hints += number;
        pending.bytes += size;
        hints += number;
        bytes += size;
    }

    /** Adds a reserved hint that has become durable. */
    void addDurable(long target, long id, StoredHint hint) {
        forTarget(target).stored.put(id, hint);
        adjustLiveBytes(hint, 1);
    }

    private void adjustLiveBytes(StoredHint hint, int sign) {
        long bytes = (long) sign * hint.bytes();
        liveBytes.merge(hint.at.segment(), bytes, (held, change) -> held + change == 0 ? null : held + change);
    }

    @Override
    public void visit(IndexedEntry entry) {
        if (entry.type() == HintType.HINT) {
            addRecovered(HintType.target(entry), entry.partition(), entry.lsn(), HintType.number(entry), entry.at());
        } else if (entry.type() == HintType.HINT_DONE) {
            acknowledge(HintType.target(entry), HintType.number(entry), entry.lsn());
        }
    }

    private void addRecovered(long target, int partition, long lsn, long hlc, Location at) {
        TargetHints pending = forTarget(target);
        StoredHint hint = new StoredHint(partition, hlc, at);
        if (lsn > pending.acknowledgedUpTo && pending.stored.putIfAbsent(lsn, hint) == null) {
            count(pending, 1, hint.bytes());
            adjustLiveBytes(hint, 1);
        }
    }

    /** Removes the target's hints whose LSNs are at most {@code upTo} and below {@code lsn}. */
    void acknowledge(long target, long upTo, long lsn) {
        TargetHints pending = forTarget(target);
        long prefix = Math.min(upTo, lsn - 1);
        if (prefix <= pending.acknowledgedUpTo) {
            return;
        }
        pending.acknowledgedUpTo = prefix;
        NavigableMap<Long, StoredHint> done = pending.stored.headMap(prefix, true);
        for (StoredHint hint : done.values()) {
            count(pending, -1, -hint.bytes());
            adjustLiveBytes(hint, -1);
        }
        done.clear();
    }

    /** Merges the hints that recovery found in the log. */
    void add(HintIndex found) {
        found.byTarget.forEach((target, pending) -> {
            acknowledge(target, pending.acknowledgedUpTo, Long.MAX_VALUE);
            pending.stored.forEach((id, hint) -> addRecovered(target, hint.partition, id, hint.hlc, hint.at));
        });
    }

    /** Returns the target's hints with IDs above {@code after}, in order. */
    NavigableMap<Long, StoredHint> after(long target, long after) {
        TargetHints pending = byTarget.get(target);
        return pending == null ? new TreeMap<>() : pending.stored.tailMap(after, false);
    }

    /** Returns true if acknowledging this prefix would have no effect. */
    boolean isAcknowledged(long target, long upTo) {
        TargetHints pending = byTarget.get(target);
        return pending == null || (pending.hints == 0 && pending.stored.isEmpty()) || upTo <= pending.acknowledgedUpTo;
    }

    @Nullable StoredHint get(long target, long id) {
        TargetHints pending = byTarget.get(target);
        return pending == null ? null : pending.stored.get(id);
    }

    long acknowledgedUpTo(long target) {
        TargetHints pending = byTarget.get(target);
        return pending == null ? 0 : pending.acknowledgedUpTo;
    }

    /** Updates the location of a relocated hint, if it is still at {@code from}. */
    void relocate(long target, long id, Location from, Location to) {
        StoredHint hint = get(target, id);
        if (hint != null && hint.at.equals(from)) {
            StoredHint now = new StoredHint(hint.partition, hint.hlc, to);
            TargetHints pending = forTarget(target);
            pending.stored.put(id, now);
            count(pending, 0, now.bytes() - hint.bytes());
            adjustLiveBytes(hint, -1);
            adjustLiveBytes(now, 1);
        }
    }

    /** Returns the bytes of pending hints by segment. */
    Map<Integer, Long> liveBytes() {
        return Map.copyOf(liveBytes);
    }

    HintLog.Report report(boolean recovered) {
        Map<Long, HintLog.Target> targets = new TreeMap<>();
        byTarget.forEach((target, pending) -> {
            if (pending.hints > 0) {
                long oldest = pending.stored.isEmpty()
                        ? 0
                        : pending.stored.firstEntry().getValue().hlc;
                targets.put(target, new HintLog.Target(pending.hints, pending.bytes, oldest));
            }
        });
        return new HintLog.Report(recovered, targets);
    }
}
