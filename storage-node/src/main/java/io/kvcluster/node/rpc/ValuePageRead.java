package io.kvcluster.node.rpc;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.wire.ResponseCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Reads one page of keys with their values: finds the keys, then reads them at quorum until the page is full.
 *
 * <p>The reads run in waves. A wave starts small and is sized by the largest value of the previous one, so that few values
 * are read beyond the end of the page. The last read of a wave to complete continues, so the fields need no lock.
 */
public final class ValuePageRead {
    /** The limit of a page with more than one item. */
    static final int PAGE_BYTES = 1024 * 1024;

    static final int MAX_WAVE = 32;
    private static final int FIRST_WAVE = 4;
    private static final long KEY_OVERHEAD_BYTES = 64;

    /** @param read has a live version */
    public record Item(Key key, Outcome.Read read) {}

    /** A page or an error. */
    public sealed interface Result {
        /**
         * @param items in byte order of the keys; may be short or empty even if more pages follow
         * @param next exclusive start key of the next page; empty on the last page
         * @param bytes the size of the items
         */
        record Page(List<Item> items, Optional<Key> next, long ringEpoch, long bytes) implements Result {}

        record Failed(Problem problem) implements Result {}
    }

    private final CommandHandler handler;
    private final RequestContext context;
    private final MemoryLease memory;
    private final KeyFinder.Result.Page found;
    private final Consumer<Result> done;
    private final List<Item> items = new ArrayList<>();
    private int nextIndex;
    private long bytes;

    private ValuePageRead(
            CommandHandler handler,
            RequestContext context,
            MemoryLease memory,
            KeyFinder.Result.Page found,
            Consumer<Result> done) {
        this.handler = handler;
        this.context = context;
        this.memory = memory;
        this.found = found;
        this.done = done;
    }

    /**
     * @param memory is charged with each value on arrival
     * @param done called once, on any thread; must not block
     */
    public static void start(
            KeyFinder finder,
            CommandHandler handler,
            KeyFinder.Query query,
            String requestId,
            MemoryLease memory,
            Consumer<Result> done) {
        RequestContext context =
                new RequestContext(ConsistencyLevel.QUORUM, query.deadlineNanos(), requestId, false, null);
        finder.find(query, result -> {
            switch (result) {
                case KeyFinder.Result.Page page
                when !memory.tryAdd(sizeOf(page.keys())) ->
                    done.accept(new Result.Failed(Problem.of(ResponseMemory.FULL)));
                case KeyFinder.Result.Page page ->
                    new ValuePageRead(handler, context, memory, page, done).readWave(FIRST_WAVE);
                case KeyFinder.Result.Refused refused -> done.accept(new Result.Failed(Problem.of(refused.error())));
            }
        });
    }

    /** Returns the heap that a page of keys takes. */
    public static long sizeOf(List<Key> keys) {
        return keys.stream()
                .mapToLong(key -> KEY_OVERHEAD_BYTES + key.bytes().length)
                .sum();
    }

    private void readWave(int size) {
        List<Key> keys = found.keys()
                .subList(nextIndex, Math.min(nextIndex + size, found.keys().size()));
        if (keys.isEmpty()) {
            complete(found.next());
            return;
        }
        Outcome[] outcomes = new Outcome[keys.size()];
        AtomicInteger remaining = new AtomicInteger(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            int index = i;
            Key key = keys.get(i);
            handler.handle(new Command.Get(key, context), outcome -> {
                boolean fits =
                        !(outcome instanceof Outcome.Read read) || reserve(ResponseMemory.size(key, read), index > 0);
                outcomes[index] = fits ? outcome : ResponseMemory.FULL;
                if (remaining.decrementAndGet() == 0) {
                    onWaveRead(outcomes);
                }
            });
        }
    }

    /** The values that were read ahead must not keep the page from getting its next one. */
    private boolean reserve(long size, boolean ahead) {
        return ahead ? memory.tryAdd(size) : memory.tryExtend(size);
    }

    private void onWaveRead(Outcome[] outcomes) {
        long largest = 1;
        for (Outcome outcome : outcomes) {
            if (nextIndex > 0
                    && outcome instanceof Outcome.NotApplied refused
                    && refused.reason() == Reason.OVERLOADED) {
                complete(Optional.of(found.keys().get(nextIndex - 1)));
                return;
            }
            if (!(outcome instanceof Outcome.Read read)) {
                done.accept(new Result.Failed(problem(outcome)));
                return;
            }
            if (ResponseCodec.newestLiveVersion(read).isPresent()) {
                Key key = found.keys().get(nextIndex);
                long size = ResponseMemory.size(key, read);
                if (!items.isEmpty() && bytes + size > PAGE_BYTES) {
                    complete(Optional.of(found.keys().get(nextIndex - 1)));
                    return;
                }
                items.add(new Item(key, read));
                bytes += size;
                largest = Math.max(largest, size);
            }
            nextIndex++;
        }
        readWave(Math.clamp((PAGE_BYTES - bytes) / largest, 1, Math.min(2 * outcomes.length, MAX_WAVE)));
    }

    private void complete(Optional<Key> next) {
        done.accept(new Result.Page(items, next, found.ringEpoch(), bytes));
    }

    private static Problem problem(Outcome outcome) {
        return switch (outcome) {
            case Outcome.NotApplied refused -> Problem.of(refused);
            case Outcome.Unknown unknown -> Problem.of(unknown, false);
            case Outcome.Applied _, Outcome.Committed _, Outcome.Read _ -> Problem.internal(false);
        };
    }
}
