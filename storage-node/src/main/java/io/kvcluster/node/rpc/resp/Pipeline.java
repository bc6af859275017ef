package io.kvcluster.node.rpc.resp;

import com.google.common.collect.Lists;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.seams.memory.MemoryLease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of one connection, and sends their replies in order. Under the strict order, one batch of consecutive
 * commands runs at a time. Otherwise commands run concurrently unless they share a key.
 *
 * <p><b>Must</b>: if a command may be repeated or applied later, those that have to follow it and have already arrived fail,
 * because they would overtake it.
 */
final class Pipeline {
    private static final int MAX_WINDOW = 256;

    /** The window shrinks so that the replies in flight have about this size. */
    private static final int WINDOW_BYTES = 4 << 20;

    private static final class Entry {
        final Step step;
        final MemoryLease memory;

        /** Where the command starts in the connection's input. */
        final long offset;

        /** The keys on which an earlier command is unfinished. */
        int blockedKeys;

        boolean running;

        /** The most commands in a batch that starts with it. */
        int maxBatch = MAX_WINDOW;

        /** A read whose reply found no memory. It runs again when all earlier replies are sent. */
        boolean deferred;

        @Nullable Response reply;

        Entry(Step step, MemoryLease memory, long offset) {
            this.step = step;
            this.memory = memory;
            this.offset = offset;
        }
    }

    private final RespServices services;
    private final Programs programs;
    private final ReplyQueue output;
    private final LongSupplier receivedBytes;
    private final boolean strict;
    private final StrictBatches batches;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>(1);
    private final ArrayDeque<Entry> ready = new ArrayDeque<>(1);
    private final Map<Key, ArrayDeque<Entry>> byKey = new HashMap<>();
    private final Set<Key> failedKeys = new HashSet<>();
    private boolean failedBarrier;

    /** The failures affect the commands that start before this offset. */
    private long failedUntil;

    private int window = MAX_WINDOW;
    private boolean closed;

    Pipeline(RespServices services, Programs programs, ReplyQueue output, LongSupplier receivedBytes) {
        this.services = services;
        this.programs = programs;
        this.output = output;
        this.receivedBytes = receivedBytes;
        this.strict = services.settings().strictOrder();
        this.batches = new StrictBatches(services.pipelinedWriters(), services.cluster());
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Whether {@link #add} may be called. */
    boolean isOpen() {
        return entries.isEmpty() || (entries.size() < window && !isBarrier(entries.getLast()));
    }

    private static boolean isBarrier(Entry entry) {
        return entry.step.order() == Step.Order.BARRIER || entry.step.order() == Step.Order.CONNECTION;
    }

    private boolean followsAll(Entry entry) {
        return strict || isBarrier(entry);
    }

    /** The step starts at the next {@link #advance}, so that it can be merged with those that follow. */
    void add(Step step, MemoryLease memory, long offset) {
        Entry entry = new Entry(step, memory, offset);
        entries.add(entry);
        forgetPastFailures();
        if (followsAll(entry)) {
            return;
        }
        for (Key key : step.keys()) {
            ArrayDeque<Entry> queue = byKey.computeIfAbsent(key, _ -> new ArrayDeque<>(1));
            entry.blockedKeys += queue.isEmpty() ? 0 : 1;
            queue.add(entry);
        }
        if (entry.blockedKeys == 0) {
            ready.add(entry);
        }
    }

    private void forgetPastFailures() {
        if (entries.getFirst().offset >= failedUntil) {
            failedKeys.clear();
            failedBarrier = false;
        }
    }

    /** Starts the commands that may run, and sends the replies that are due. */
    void advance() {
        while (!closed) {
            Entry first = entries.peekFirst();
            if (!ready.isEmpty()) {
                start(ready.removeFirst());
            } else if (first != null && first.reply != null) {
                output.send(Objects.requireNonNull(entries.removeFirst().reply).bytes());
            } else if (first != null && !first.running && (first.deferred ? output.isEmpty() : followsAll(first))) {
                start(first);
            } else {
                if (first == null) {
                    batches.onIdle();
                }
                return;
            }
        }
    }

    private void start(Entry entry) {
        entry.running = true;
        if (wouldOvertake(entry)) {
            finish(List.of(entry), List.of(Errors.OVERTAKING));
            return;
        }
        List<Entry> batch = batchOf(entry);
        if (strict && batch.size() > 1) {
            StrictBatches.Batch chosen = batches.choose(Lists.transform(batch, each -> each.step));
            batch = batch.subList(0, chosen.size());
            if (chosen.asReads()) {
                startReads(batch);
                return;
            }
        }
        if (batch.size() == 1) {
            entry.step.action().start(entry.memory, reply -> finish(List.of(entry), List.of(reply)));
        } else {
            startBatch(batch);
        }
    }

    private boolean wouldOvertake(Entry entry) {
        return entry.offset < failedUntil
                && switch (entry.step.order()) {
                    case BY_KEY -> failedBarrier || !Collections.disjoint(failedKeys, entry.step.keys());
                    case BARRIER -> true;
                    case NONE, CONNECTION -> false;
                };
    }

    /** The entry, and the commands that directly follow it and can run with it. Without the strict order, they have only its key. */
    private List<Entry> batchOf(Entry entry) {
        if (!isMergeable(entry)) {
            return List.of(entry);
        }
        ArrayDeque<Entry> queue =
                strict ? entries : byKey.get(entry.step.keys().iterator().next());
        if (queue == null || queue.size() == 1) {
            return List.of(entry);
        }
        List<Entry> batch = new ArrayList<>();
        long bytes = 0;
        for (Entry next : queue) {
            bytes += isMergeable(next) ? next.step.call().heapBytes() : 0;
            if (!isMergeable(next)
                    || batch.size() == entry.maxBatch
                    || (!batch.isEmpty() && bytes > Limits.VALUE_BYTES)) {
                break;
            }
            batch.add(next);
        }
        return batch;
    }

    private boolean isMergeable(Entry entry) {
        return entry.step.mergeable() != null
                && entry.maxBatch > 1
                && (strict || entry.step.keys().size() == 1);
    }

    /** A barrier precedes each change of the client, so all have the same. */
    private static Client clientOf(List<Entry> batch) {
        return Objects.requireNonNull(batch.getFirst().step.mergeable()).client();
    }

    private static List<Invocation> callsOf(List<Entry> batch) {
        return batch.stream().map(each -> each.step.call()).toList();
    }

    private void startReads(List<Entry> batch) {
        programs.readInOrder(clientOf(batch), callsOf(batch), replies -> {
            batches.onReads(batch.size(), replies.size());
            finish(batch.subList(0, replies.size()), replies);
        });
    }

    private void startBatch(List<Entry> batch) {
        batch.forEach(each -> each.running = true);
        programs.run(clientOf(batch), callsOf(batch), List.of(), result -> {
            switch (result) {
                case Programs.Replies replies -> finish(batch, Lists.transform(replies.each(), Response::of));
                case Programs.Failed failed
                when concernsOnlySome(failed) && !closed -> {
                    separate(batch, failed.is(Reason.TXN_TOO_LARGE) ? batch.size() / 2 : 1);
                    ready.add(batch.getFirst());
                }
                case Programs.Failed failed ->
                    finish(batch, Collections.nCopies(batch.size(), Errors.encode(failed.failure())));
            }
        });
    }

    /** Whether some commands of a batch might succeed alone. */
    private static boolean concernsOnlySome(Programs.Failed failed) {
        return failed.failure() instanceof Outcome.NotApplied refused
                && (!refused.retryable() || failed.is(Reason.DISK_FULL) || failed.is(Reason.NOT_BUILT));
    }

    private static void separate(List<Entry> batch, int maxBatch) {
        for (Entry each : batch) {
            each.running = false;
            each.maxBatch = maxBatch;
        }
    }

    private void finish(List<Entry> batch, List<Response> replies) {
        if (closed) {
            batch.forEach(each -> each.memory.close());
            return;
        }
        Entry head = batch.getFirst();
        long bytes = 0;
        boolean reads = true;
        for (int i = 0; i < batch.size(); i++) {
            bytes += ReplyQueue.cost(replies.get(i).bytes());
            reads &= batch.get(i).step.isRead();
        }
        window = Math.clamp(WINDOW_BYTES * (long) batch.size() / bytes, 1, Math.min(window + batch.size(), MAX_WINDOW));
        boolean due = head.equals(entries.peekFirst()) && output.isEmpty();
        List<Response> sent = replies;
        if (!output.tryReserve(bytes, reads && !due)) {
            if (reads && (!due || batch.size() > 1)) {
                separate(batch, 1);
                head.deferred = true;
                return;
            }
            sent = Collections.nCopies(batch.size(), Errors.encode(ResponseMemory.insteadOfTransaction(!reads)));
            sent.forEach(each -> output.forceReserve(each.bytes()));
        }
        for (int i = 0; i < batch.size(); i++) {
            complete(batch.get(i), sent.get(i));
        }
    }

    private void complete(Entry entry, Response reply) {
        entry.reply = reply;
        entry.memory.close();
        services.stats().count(entry.step.name(), reply.result());
        if (entry.step.usesKeys()) {
            services.stats().countRequest(entry.step.isRead(), reply.result());
        }
        if (entry.step.order() != Step.Order.NONE && reply.stopsLaterCommands()) {
            onFailure(entry);
        }
        if (followsAll(entry)) {
            return;
        }
        for (Key key : entry.step.keys()) {
            ArrayDeque<Entry> queue = Objects.requireNonNull(byKey.get(key));
            queue.removeFirst();
            Entry next = queue.peekFirst();
            if (next == null) {
                byKey.remove(key);
            } else if (--next.blockedKeys == 0 && !next.running) {
                ready.add(next);
            }
        }
    }

    /** A failure that is only a consequence does not extend the range, or a busy connection would never recover. */
    private void onFailure(Entry entry) {
        if (!Errors.OVERTAKING.equals(entry.reply)) {
            forgetPastFailures();
            failedUntil = receivedBytes.getAsLong();
        }
        failedKeys.addAll(entry.step.keys());
        failedBarrier |= followsAll(entry) || failedKeys.size() > 4 * MAX_WINDOW;
        if (failedBarrier) {
            failedKeys.clear();
        }
    }

    /** Drops the commands that have not started. */
    void close() {
        closed = true;
        batches.onIdle();
        entries.stream().filter(each -> !each.running).forEach(each -> each.memory.close());
        entries.clear();
        ready.clear();
        byKey.clear();
    }
}
