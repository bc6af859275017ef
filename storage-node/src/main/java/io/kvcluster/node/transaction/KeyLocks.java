package io.kvcluster.node.transaction;

import io.kvcluster.node.command.Key;
import io.kvcluster.ring.Partitioner;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The FIFO queues of the keys that transactions hold or wait for on one leader. Keys are identified by their hashes. A
 * ticket joins all its queues at once, so tickets of one partition never wait for each other in a cycle. Confined to the
 * partition's loop.
 */
final class KeyLocks {
    /** A place in the queues of some keys. */
    final class Ticket {
        private final List<Long> hashes;

        /** Null once it has run, so that a ticket that is held for long keeps no request in memory. */
        private @Nullable Runnable granted;

        /** The queues in which it is not the first. */
        private int blocked;

        private boolean released;

        private Ticket(List<Long> hashes, Runnable granted) {
            this.hashes = hashes;
            this.granted = granted;
        }

        private void grantIfFirst() {
            if (blocked == 0) {
                executor.accept(() -> {
                    Runnable task = granted;
                    granted = null;
                    if (!released && task != null) {
                        task.run();
                    }
                });
            }
        }

        /** Leaves all queues, whether or not it was granted. Idempotent. */
        void release() {
            if (released) {
                return;
            }
            released = true;
            for (Long hash : hashes) {
                ArrayDeque<Ticket> queue = Objects.requireNonNull(queues.get(hash));
                boolean wasFirst = equals(queue.getFirst());
                queue.remove(this);
                if (queue.isEmpty()) {
                    queues.remove(hash);
                } else if (wasFirst) {
                    queue.getFirst().blocked--;
                    queue.getFirst().grantIfFirst();
                }
            }
        }
    }

    private final Map<Long, ArrayDeque<Ticket>> queues = new HashMap<>();
    private final Consumer<Runnable> executor;

    /** @param executor runs a task after the current one; all calls are made from such tasks */
    KeyLocks(Consumer<Runnable> executor) {
        this.executor = executor;
    }

    static long hash(Key key) {
        return Partitioner.hash(key.bytes());
    }

    /** Without duplicates. */
    static List<Long> hashes(Collection<Key> keys) {
        if (keys.size() == 1) {
            return List.of(hash(keys.iterator().next()));
        }
        Set<Long> hashes = LinkedHashSet.newLinkedHashSet(keys.size());
        keys.forEach(key -> hashes.add(hash(key)));
        return List.copyOf(hashes);
    }

    boolean isFree(Key key) {
        return queues.isEmpty() || !queues.containsKey(hash(key));
    }

    boolean areFree(List<Long> hashes) {
        return queues.isEmpty() || Collections.disjoint(queues.keySet(), hashes);
    }

    /**
     * @param hashes without duplicates
     * @param granted runs when the ticket is first in all its queues, unless it was released
     */
    Ticket enqueue(List<Long> hashes, Runnable granted) {
        Ticket ticket = new Ticket(hashes, granted);
        for (Long hash : hashes) {
            ArrayDeque<Ticket> queue = queues.computeIfAbsent(hash, _ -> new ArrayDeque<>(2));
            ticket.blocked += queue.isEmpty() ? 0 : 1;
            queue.add(ticket);
        }
        ticket.grantIfFirst();
        return ticket;
    }
}
