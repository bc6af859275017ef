package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys of one partition whose records are corrupt on disk and await repair. Confined to the partition's loop. */
public final class CorruptKeys {
    /** Further corrupt keys are not recorded; a later read or scrub finds them again. */
    static final int MAX_KEYS = 1_024;

    private final Set<Key> waiting = new LinkedHashSet<>();
    /** Keys whose repair is in progress. */
    private int taken;

    /** Ignores the key if the set is full. */
    void add(Key key) {
        if (hasRoomFor(1)) {
            waiting.add(key);
        }
    }

    /** Takes a key to repair, or returns null. The caller must follow with {@link #restored} or {@link #requeue}. */
    public @Nullable Key take() {
        Iterator<Key> first = waiting.iterator();
        if (!first.hasNext()) {
            return null;
        }
        Key key = first.next();
        first.remove();
        taken++;
        return key;
    }

    /** A taken key was repaired. */
    public void restored() {
        taken--;
    }

    /** Returns a taken key whose repair failed. */
    public void requeue(Key key) {
        taken--;
        add(key);
    }

    /** Called when the replica is dropped. */
    void clear() {
        waiting.clear();
    }

    public boolean contains(Key key) {
        return waiting.contains(key);
    }

    public boolean hasRoomFor(int keys) {
        return size() + keys <= MAX_KEYS;
    }

    /** Includes keys whose repair is in progress. */
    public int size() {
        return waiting.size() + taken;
    }
}
