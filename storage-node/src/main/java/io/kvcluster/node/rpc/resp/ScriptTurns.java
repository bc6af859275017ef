package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Lets this node's scripts on a contended key run one at a time. Scripts that compute a key from a counter would otherwise
 * all discover the same one, and only one of them would get it. Thread-safe.
 */
final class ScriptTurns {
    /** By key: the script that has the turn, and then those that wait for it. Each change replaces the map. */
    private final AtomicReference<Map<Key, List<Runnable>>> queues = new AtomicReference<>(Map.of());

    boolean isTaken(Key key) {
        return Objects.requireNonNull(queues.get()).containsKey(key);
    }

    /** @param granted runs on any thread; {@link #release} must follow */
    void acquire(Key key, Runnable granted) {
        if (update(key, queue -> queue.add(granted)).size() == 1) {
            granted.run();
        }
    }

    void release(Key key) {
        update(key, List::removeFirst).stream().findFirst().ifPresent(Runnable::run);
    }

    /** Returns the changed queue. */
    private List<Runnable> update(Key key, Consumer<List<Runnable>> change) {
        return queues.updateAndGet(before -> {
                    List<Runnable> queue = new ArrayList<>(before.getOrDefault(key, List.of()));
                    change.accept(queue);
                    Map<Key, List<Runnable>> after = new HashMap<>(before);
                    after.compute(key, (_, _) -> queue.isEmpty() ? null : queue);
                    return after;
                })
                .getOrDefault(key, List.of());
    }
}
