package io.kvcluster.node.rpc.resp;

import com.google.common.collect.Lists;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.RedisStats;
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
 * Runs the commands of one connection concurrently, and sends their replies in order.
 *
 * <p><b>Must</b>: commands that share a key take effect in request order. If one may be repeated or applied later, those
 * behind it that have already arrived fail, because they would overtake it.
 */
final class Pipeline {
    private static final int MAX_WINDOW = 256;

    /** The window shrinks so that the replies in flight have about this size. */
    private static final int WINDOW_BYTES = 4 << 20;

    private static final class Entry {
        final Step step;
        final Step.Order order;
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

        Entry(Step step, Step.Order order, MemoryLease memory, long offset) {
            this.step = step;
            this.order = order;
            this.memory = memory;
            this.offset = offset;
        }
    }

    private final RespServices services;
    private final Programs programs;
    private final ReplyQueue output;
    private final LongSupplier receivedBytes;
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
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Whether {@link #add} may be called. */
    boolean isOpen() {
        return entries.isEmpty() || (entries.size() < window && !isBarrier(entries.getLast()));
    }

    private static boolean isBarrier(Entry entry) {
        return entry.order == Step.Order.BARRIER || entry.order == Step.Order.CONNECTION;
    }

    /** The step starts at the next {@link #advance}, so that it can be merged with those that follow. */
    void add(Step step, MemoryLease memory, long offset) {
        boolean strict =
                step.order() == Step.Order.BY_KEY && services.settings().strictOrder();
        Entry entry = new Entry(step, strict ? Step.Order.BARRIER : step.order(), memory, offset);
        entries.add(entry);
        forgetPastFailures();
        if (isBarrier(entry)) {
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
            } else if (first != null && !first.running && (first.deferred ? output.isEmpty() : isBarrier(first))) {
                start(first);
            } else {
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
        if (batch.size() == 1) {
            entry.step.action().start(entry.memory, reply -> finish(batch, List.of(reply)));
        } else {
            startBatch(batch);
        }
    }

    private boolean wouldOvertake(Entry entry) {
        return entry.offset < failedUntil
                && switch (entry.order) {
                    case BY_KEY -> failedBarrier || !Collections.disjoint(failedKeys, entry.step.keys());
                    case BARRIER -> true;
                    case NONE, CONNECTION -> false;
                };
    }

    /** The entry, and the commands on only its key that directly follow it. */
    private List<Entry> batchOf(Entry entry) {
        ArrayDeque<Entry> queue = entry.order == Step.Order.BY_KEY && isMergeable(entry)
                ? byKey.get(entry.step.keys().iterator().next())
                : null;
        if (queue == null || queue.size() == 1) {
            return List.of(entry);
        }
        List<Entry> batch = new ArrayList<>();
        long bytes = 0;
        for (Entry next : queue) {
            bytes += isMergeable(next) ? mergeable(next).call().heapBytes() : 0;
            if (!isMergeable(next)
                    || batch.size() == entry.maxBatch
                    || (!batch.isEmpty() && bytes > Limits.VALUE_BYTES)) {
                break;
            }
            batch.add(next);
        }
        return batch;
    }

    private static boolean isMergeable(Entry entry) {
        return entry.step.mergeable() != null && entry.maxBatch > 1;
    }

    private static Step.Mergeable mergeable(Entry entry) {
        return Objects.requireNonNull(entry.step.mergeable());
    }

    /** A barrier precedes each change of the client, so all have the same. */
    private void startBatch(List<Entry> batch) {
        batch.forEach(each -> each.running = true);
        List<Invocation> calls =
                batch.stream().map(each -> mergeable(each).call()).toList();
        programs.run(mergeable(batch.getFirst()).client(), calls, List.of(), result -> {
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
        RedisStats.Result result = reply.result();
        services.stats().count(entry.step.name(), result);
        if (entry.order != Step.Order.NONE
                && (result == RedisStats.Result.NOT_APPLIED || result == RedisStats.Result.UNKNOWN)) {
            onFailure(entry);
        }
        if (isBarrier(entry)) {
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
        failedBarrier |= isBarrier(entry) || failedKeys.size() > 4 * MAX_WINDOW;
        if (failedBarrier) {
            failedKeys.clear();
        }
    }

    /** Drops the commands that have not started. */
    void close() {
        closed = true;
        entries.stream().filter(each -> !each.running).forEach(each -> each.memory.close());
        entries.clear();
        ready.clear();
        byKey.clear();
    }
}
