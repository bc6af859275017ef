package io.kvcluster.node.consensus;

import io.kvcluster.node.storage.raft.RaftLog;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Reads evicted entries back from the log, one request at a time for all groups of a core loop. Confined to that loop.
 */
final class EntryLoader {
    /** A request that is no longer wanted when it reaches the head of the queue is dropped without a callback. */
    private record Request(int number, long first, int count, BooleanSupplier wanted, Consumer<List<byte[]>> done) {}

    private final RaftLog log;
    private final RaftMemory memory;
    private final Queue<Request> waiting = new ArrayDeque<>();
    private boolean reading;

    EntryLoader(RaftLog log, RaftMemory memory) {
        this.log = log;
        this.memory = memory;
    }

    /** @param done as for {@link RaftLog#read} */
    void load(int number, long first, int count, BooleanSupplier wanted, Consumer<List<byte[]>> done) {
        waiting.add(new Request(number, first, count, wanted, done));
        resume();
    }

    /** Starts the next read if there is memory for it. */
    void resume() {
        while (!reading && !waiting.isEmpty() && memory.admitsReads()) {
            Request next = waiting.remove();
            if (next.wanted().getAsBoolean()) {
                reading = true;
                log.read(next.number(), next.first(), next.count(), entries -> {
                    reading = false;
                    next.done().accept(entries);
                    resume();
                });
            }
        }
    }
}
