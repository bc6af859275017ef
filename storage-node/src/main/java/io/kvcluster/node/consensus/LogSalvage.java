package io.kvcluster.node.consensus;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Applies the intact entries of a damaged Raft log before the log is discarded. Only one entry is in memory at a time
 * for all groups of a core loop. Confined to that loop.
 *
 * <p><b>Must</b>: used only for the sole voter of a group, whose durable entries are all committed.
 */
final class LogSalvage {
    private static final long RETRY_NANOS = 50_000_000;

    private record Request(LogLayout log, long first, long last, Runnable done) {}

    private final RaftContext context;
    private final List<Loop> loops;

    /** The first request is in progress. */
    private final Queue<Request> requests = new ArrayDeque<>();

    LogSalvage(RaftContext context, List<Loop> loops) {
        this.context = context;
        this.loops = loops;
    }

    /** @param done runs when the records of the intact entries from {@code first} to {@code last} are durable */
    void apply(LogLayout log, long first, long last, Runnable done) {
        Request request = new Request(log, first, last, done);
        requests.add(request);
        if (requests.size() == 1) {
            read(request, first);
        }
    }

    private void read(Request request, long index) {
        if (index <= request.last()) {
            context.loader().load(request.log().number(), index, 1, () -> true, found -> decode(request, index, found));
            return;
        }
        requests.remove();
        Request next = requests.peek();
        if (next != null) {
            context.loop().postAfterIo(() -> read(next, next.first()));
        }
        request.done().run();
    }

    private void decode(Request request, long index, List<byte[]> found) {
        RaftEntry entry =
                found.isEmpty() ? null : RaftEntry.decodeOrNull(UnsafeByteOperations.unsafeWrap(found.getFirst()));
        List<RaftEntry.Content> records = entry == null ? List.of() : entry.records();
        AtomicInteger unfinished = new AtomicInteger(records.size() + 1);
        Runnable finished = () -> {
            if (unfinished.decrementAndGet() == 0) {
                context.loop().post(() -> read(request, index + 1));
            }
        };
        for (RaftEntry.Content record : records) {
            int partition = request.log().partitionOf(record.key());
            loops.get(partition % loops.size()).post(() -> write(partition, record, finished));
        }
        finished.run();
    }

    /** Runs on the partition's loop. */
    private void write(int partition, RaftEntry.Content content, Runnable done) {
        RaftStateMachine copy = context.stateMachines().apply(partition);
        KeyRecord record = Objects.requireNonNull(content.record());
        if (content.isRelease() || isSuperseded(copy, content.key(), record)) {
            done.run();
        } else {
            copy.store(
                    content.key(),
                    record,
                    content.encoded().toByteArray(),
                    WriteListener.of(
                            done,
                            _ -> loops.get(partition % loops.size())
                                    .schedule(RETRY_NANOS, () -> write(partition, content, done))));
        }
    }

    /** Also true for a key that the group released and a quorum has written since. */
    private static boolean isSuperseded(RaftStateMachine copy, Key key, KeyRecord record) {
        RecordView held = copy.lookup(key);
        RecordMeta stored = held == null ? null : held.meta();
        return stored != null && stored.greatestHlc() > record.meta().greatestHlc();
    }
}
