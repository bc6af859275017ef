package io.kvcluster.node.rpc;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;

/**
 * Runs the independent operations of a batch, in no guaranteed order, with a limited number in flight.
 *
 * <p>Outcomes arrive on any thread, possibly before {@code handle} returns. To avoid recursion, further operations are
 * started in a loop that one thread runs at a time. Reads share the size limit that applies to the writes of a batch;
 * the client must fetch the keys beyond it separately.
 */
public final class BatchRun {
    private static final Outcome READS_TOO_MUCH = new Outcome.NotApplied(
            Reason.BATCH_TOO_LARGE,
            false,
            "the values read by this batch exceed " + Limits.BATCH_BYTES
                    + " bytes; read this key in a separate request");

    private final CommandHandler handler;
    private final List<Command> commands;
    private final Consumer<List<Outcome>> done;
    private final AtomicReferenceArray<Outcome> outcomes;
    private final AtomicInteger waiting;
    private final AtomicLong readBytes = new AtomicLong();
    /** Unused permits to start an operation. The thread that raises the count from 0 runs the start loop. */
    private final AtomicInteger granted = new AtomicInteger();
    /** Written only by the thread that runs the start loop. */
    private int next;

    private BatchRun(CommandHandler handler, List<Command> commands, Consumer<List<Outcome>> done) {
        this.handler = handler;
        this.commands = commands;
        this.done = done;
        this.outcomes = new AtomicReferenceArray<>(commands.size());
        this.waiting = new AtomicInteger(commands.size());
    }

    /** @param done receives the outcomes in command order; called once, on any thread, and must not block */
    public static void start(CommandHandler handler, List<Command> commands, Consumer<List<Outcome>> done) {
        if (commands.isEmpty()) {
            throw new IllegalArgumentException("a batch must have at least one command");
        }
        new BatchRun(handler, commands, done).grant(RpcLimits.BATCH_WINDOW);
    }

    private void grant(int starts) {
        if (granted.getAndAdd(starts) != 0) {
            return;
        }
        int made;
        do {
            made = granted.get();
            for (int i = 0; i < made && next < commands.size(); i++) {
                int index = next++;
                start(index, commands.get(index));
            }
        } while (granted.addAndGet(-made) != 0);
    }

    private void start(int index, Command command) {
        if (command instanceof Command.Get && readBytes.get() > Limits.BATCH_BYTES) {
            ended(index, READS_TOO_MUCH);
        } else {
            handler.handle(command, outcome -> ended(index, bounded(outcome)));
        }
    }

    private Outcome bounded(Outcome outcome) {
        if (!(outcome instanceof Outcome.Read read)) {
            return outcome;
        }
        long size = read.contextToken().length;
        for (Outcome.Version sibling : read.siblings()) {
            size += sibling.bytes();
        }
        return readBytes.addAndGet(size) > Limits.BATCH_BYTES ? READS_TOO_MUCH : outcome;
    }

    private void ended(int index, Outcome outcome) {
        outcomes.set(index, outcome);
        if (waiting.decrementAndGet() == 0) {
            done.accept(inOrder());
        } else {
            grant(1);
        }
    }

    private List<Outcome> inOrder() {
        Outcome[] all = new Outcome[outcomes.length()];
        for (int i = 0; i < all.length; i++) {
            all[i] = outcomes.get(i);
        }
        return List.of(all);
    }
}
