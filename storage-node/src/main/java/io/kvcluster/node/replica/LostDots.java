package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keys for which this actor lost one of its own versions, with the highest lost dot (ADR 18). The context of its next
 * write would cover that dot and so delete any surviving copy, such as a hint. The actor therefore coordinates no write
 * of the key until another replica returns the dot, or until a restart creates a new actor.
 */
final class LostDots {
    static final int MAX_KEYS = 1_024;

    private final Actor self;
    private final Map<Key, Dot> keys = new HashMap<>();

    LostDots(Actor self) {
        this.self = self;
    }

    boolean has(Key key) {
        return keys.containsKey(key);
    }

    boolean isFull() {
        return keys.size() >= MAX_KEYS;
    }

    /** Returns true if the key has a lost dot of this actor. */
    boolean add(Key key, List<Dot> lost) {
        for (Dot dot : lost) {
            if (dot.actor().equals(self)) {
                keys.merge(key, dot, (one, other) -> one.compareTo(other) > 0 ? one : other);
            }
        }
        return keys.containsKey(key);
    }

    /** Undoes {@link #add} after the write that would have discarded the version failed. */
    void remove(Key key) {
        keys.remove(key);
    }

    /** Called when a record of the key becomes durable. */
    void seen(Key key, Context context) {
        Dot lost = keys.get(key);
        if (lost != null && context.covers(lost)) {
            keys.remove(key);
        }
    }
}
