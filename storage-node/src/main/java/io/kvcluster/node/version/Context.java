package io.kvcluster.node.version;

import java.util.ArrayList;
import java.util.List;

/**
 * A version vector: for each actor, the highest timestamp seen on the key. One timestamp per actor suffices because
 * records are replicated whole, so a replica that has seen a dot has also seen or superseded the actor's earlier dots.
 * Immutable; entries are sorted by actor.
 */
public final class Context {
    /**
     * There is one entry per store incarnation that ever wrote the key. A merge must never fail, so the limit is far
     * above any real count.
     */
    public static final int MAX_ENTRIES = 32_768;

    public static final Context EMPTY = new Context(List.of());

    private final List<Entry> entries;

    /** All dots of the actor up to and including {@code hlc}. */
    public record Entry(Actor actor, long hlc) {
        public Entry {
            if (hlc <= 0) {
                throw new IllegalArgumentException("HLC of a context entry is " + hlc + ", but must be greater than 0");
            }
        }

        Dot dot() {
            return new Dot(hlc, actor);
        }
    }

    private Context(List<Entry> entries) {
        this.entries = entries;
    }

    /**
     * @throws IllegalArgumentException unless the actors are strictly ascending and number at most {@link #MAX_ENTRIES}
     */
    public static Context of(List<Entry> entries) {
        if (entries.size() > MAX_ENTRIES) {
            throw new IllegalArgumentException(
                    "context has " + entries.size() + " entries, at most " + MAX_ENTRIES + " are allowed");
        }
        for (int i = 1; i < entries.size(); i++) {
            if (entries.get(i - 1).actor().compareTo(entries.get(i).actor()) >= 0) {
                throw new IllegalArgumentException(
                        "actors of a context must ascend, but " + entries.get(i).actor() + " follows "
                                + entries.get(i - 1).actor());
            }
        }
        return new Context(List.copyOf(entries));
    }

    /** The smallest context that covers the dot. */
    public static Context of(Dot dot) {
        return new Context(List.of(new Entry(dot.actor(), dot.hlc())));
    }

    /** Sorted by actor, without duplicates. */
    public List<Entry> entries() {
        return entries;
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Whether the dot, or a later one of its actor, was seen. */
    public boolean covers(Dot dot) {
        return highestOf(dot.actor()) >= dot.hlc();
    }

    /** Whether this context covers every dot that the other covers. */
    public boolean covers(Context other) {
        for (int i = 0; i < other.entries.size(); i++) { // hot path: avoid allocating an iterator
            Entry entry = other.entries.get(i);
            if (highestOf(entry.actor()) < entry.hlc()) {
                return false;
            }
        }
        return true;
    }

    /** The actor's highest timestamp; 0 for none. */
    public long highestOf(Actor actor) {
        int at = indexOf(actor);
        return at < 0 ? 0 : entries.get(at).hlc();
    }

    /** The position of the actor's entry; negative if there is none. */
    int indexOf(Actor actor) {
        int low = 0;
        int high = entries.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = entries.get(middle).actor().compareTo(actor);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1;
    }

    /** The highest timestamp of any actor; 0 if the context is empty. */
    public long greatestHlc() {
        long greatest = 0;
        for (int i = 0; i < entries.size(); i++) {
            greatest = Math.max(greatest, entries.get(i).hlc());
        }
        return greatest;
    }

    /** The union of both contexts: the higher timestamp for each actor. */
    public Context merge(Context other) {
        if (covers(other)) {
            return this;
        }
        if (other.covers(this)) {
            return other;
        }
        List<Entry> merged = new ArrayList<>(entries.size() + other.entries.size());
        int mine = 0;
        int theirs = 0;
        while (mine < entries.size() && theirs < other.entries.size()) {
            Entry left = entries.get(mine);
            Entry right = other.entries.get(theirs);
            int order = left.actor().compareTo(right.actor());
            if (order == 0) {
                merged.add(left.hlc() >= right.hlc() ? left : right);
            } else {
                merged.add(order < 0 ? left : right);
            }
            mine += order <= 0 ? 1 : 0;
            theirs += order >= 0 ? 1 : 0;
        }
        merged.addAll(entries.subList(mine, entries.size()));
        merged.addAll(other.entries.subList(theirs, other.entries.size()));
        return of(merged);
    }

    public Context with(Dot dot) {
        return isEmpty() ? of(dot) : merge(of(dot));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Context context && entries.equals(context.entries);
    }

    @Override
    public int hashCode() {
        return entries.hashCode();
    }

    @Override
    public String toString() {
        return entries.stream().map(Entry::dot).toList().toString();
    }
}
