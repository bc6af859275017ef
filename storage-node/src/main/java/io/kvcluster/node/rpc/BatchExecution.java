package io.kvcluster.node.rpc;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.seams.memory.MemoryLease;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;

/**
 * Runs the operations of a batch, with a limited number in flight. Those on one key run one after another, in order.
 *
 * <p>Outcomes arrive on any thread, possibly before {@code handle} returns. To avoid recursion, further operations are
 * started in a loop that one thread runs at a time. Reads share the size limit that applies to the writes of a batch;
 * the client must fetch the keys beyond it separately.
 */
public final class BatchExecution {
    private static final Outcome READ_LIMIT_EXCEEDED = new Outcome.NotApplied(
            Reason.BATCH_TOO_LARGE,
            false,
            "the values read by this batch exceed " + Limits.BATCH_BYTES
                    + " bytes; read this key in a separate request");

    private final CommandHandler handler;
    private final List<Command> commands;
    private final MemoryLease memory;
    private final Consumer<List<Outcome>> done;
    private final AtomicReferenceArray<Outcome> outcomes;
    private final AtomicInteger remaining;
    private final AtomicLong readBytes = new AtomicLong();
    /** Unused permits to start an operation. The thread that raises the count from 0 runs the start loop. */
    private final AtomicInteger permits = new AtomicInteger();
    /** For each command, the index of the next one on its key, or 0. */
    private final int[] successors;
    /** The commands that wait for no other. */
    private final Queue<Integer> startable = new ConcurrentLinkedQueue<>();

    private BatchExecution(
            CommandHandler handler, List<Command> commands, MemoryLease memory, Consumer<List<Outcome>> done) {
        this.handler = handler;
        this.commands = commands;
        this.done = done;
        this.memory = memory;
        this.outcomes = new AtomicReferenceArray<>(commands.size());
        this.remaining = new AtomicInteger(commands.size());
        this.successors = new int[commands.size()];
        Map<Key, Integer> latest = HashMap.newHashMap(commands.size());
        for (int i = 0; i < commands.size(); i++) {
            Integer before = latest.put(commands.get(i).key(), i);
            if (before == null) {
                startable.add(i);
            } else {
                successors[before] = i;
            }
        }
    }

    /**
     * @param memory is charged with each value on arrival
     * @param done receives the outcomes in command order; called once, on any thread, and must not block
     */
    public static void start(
            CommandHandler handler, List<Command> commands, MemoryLease memory, Consumer<List<Outcome>> done) {
        if (commands.isEmpty()) {
            throw new IllegalArgumentException("a batch must have at least one command");
        }
        new BatchExecution(handler, commands, memory, done).addPermits(RpcLimits.BATCH_WINDOW);
    }

    private void addPermits(int starts) {
        if (permits.getAndAdd(starts) != 0) {
            return;
        }
        int claimed;
        do {
            claimed = permits.get();
            for (int i = 0; i < claimed && !startable.isEmpty(); i++) {
                int index = startable.remove();
                start(index, commands.get(index));
            }
        } while (permits.addAndGet(-claimed) != 0);
    }

    private void start(int index, Command command) {
        if (command instanceof Command.Get && readBytes.get() > Limits.BATCH_BYTES) {
            onCompleted(index, READ_LIMIT_EXCEEDED);
        } else {
            handler.handle(command, outcome -> onCompleted(index, enforceReadLimit(outcome)));
        }
    }

    private Outcome enforceReadLimit(Outcome outcome) {
        if (!(outcome instanceof Outcome.Read read)) {
            return outcome;
        }
        long size = read.contextToken().length;
        for (Outcome.Version sibling : read.siblings()) {
            size += sibling.length();
        }
        if (readBytes.addAndGet(size) > Limits.BATCH_BYTES) {
            return READ_LIMIT_EXCEEDED;
        }
        return memory.tryExtend(size) ? outcome : ResponseMemory.FULL;
    }

    private void onCompleted(int index, Outcome outcome) {
        outcomes.set(index, outcome);
        int completed = 1;
        if (outcome instanceof Outcome.Unknown unknown) {
            // The write may still be applied, and would then overwrite its successors.
            Outcome skipped = new Outcome.NotApplied(
                    unknown.reason(), false, "an earlier operation of this batch on the key has an unknown outcome");
            for (int next = successors[index]; next != 0; next = successors[next]) {
                outcomes.set(next, skipped);
                completed++;
            }
        } else if (successors[index] != 0) {
            startable.add(successors[index]);
        }
        if (remaining.addAndGet(-completed) == 0) {
            done.accept(orderedOutcomes());
        } else {
            addPermits(1);
        }
    }

    private List<Outcome> orderedOutcomes() {
        Outcome[] all = new Outcome[outcomes.length()];
        for (int i = 0; i < all.length; i++) {
            all[i] = outcomes.get(i);
        }
        return List.of(all);
    }
}
