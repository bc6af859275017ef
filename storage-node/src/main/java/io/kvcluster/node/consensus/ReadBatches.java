package io.kvcluster.node.consensus;

import io.kvcluster.raft.Event;
import io.kvcluster.raft.Raft;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Confirms the leadership once for all reads that reach a log in one iteration of its loop. Confined to that loop. */
final class ReadBatches implements FastReadIndex.Reader {
    /**
     * @param wholeLog its index also covers all entries that were proposed before it
     * @param confirmed receives the index that must be applied before the read proceeds
     */
    record Read(boolean wholeLog, LongConsumer confirmed, Runnable failed) {}

    private final RaftContext context;
    private final int head;
    private final Raft core;
    private final TaskQueue tasks;
    private final Consumer<Event> step;
    private final Map<Long, Batch> unconfirmed = new HashMap<>();
    private List<Read> queued = new ArrayList<>();
    private long tokens;

    /** The reads that share one check. */
    private record Batch(List<Read> reads, long lastProposed) {
        void confirm(long index) {
            reads.forEach(read -> read.confirmed().accept(read.wholeLog() ? Math.max(index, lastProposed) : index));
        }
    }

    ReadBatches(RaftContext context, int head, Raft core, TaskQueue tasks, Consumer<Event> step) {
        this.context = context;
        this.head = head;
        this.core = core;
        this.tasks = tasks;
        this.step = step;
    }

    void add(Read read) {
        queued.add(read);
    }

    /** @param lastProposed the index that the latest proposal has, or will get */
    void flush(long lastProposed) {
        if (queued.isEmpty()) {
            return;
        }
        long token = ++tokens;
        unconfirmed.put(token, new Batch(queued, lastProposed));
        queued = new ArrayList<>();
        Set<String> confirmers = core.confirmers();
        if (confirmers == null) {
            step.accept(new Event.Read(token));
        } else {
            new FastReadIndex(this, core, token, confirmers.size()).start(context.confirmations(), head, confirmers);
        }
    }

    /** Fails the reads that wait for the next check, because the term in which they began has ended. */
    void failQueued() {
        List<Read> failed = queued;
        queued = new ArrayList<>();
        failed.forEach(read -> read.failed().run());
    }

    @Override
    public void mayRead(long token, long index) {
        take(token).confirm(index);
    }

    @Override
    public void fallBackToCore(long token, String silent) {
        tasks.run(() -> {
            step.accept(new Event.ConfirmFailed(silent));
            step.accept(new Event.Read(token));
        });
    }

    void fail(long token) {
        take(token).reads().forEach(read -> read.failed().run());
    }

    private Batch take(long token) {
        return Objects.requireNonNull(unconfirmed.remove(token), "a read was completed twice");
    }
}
