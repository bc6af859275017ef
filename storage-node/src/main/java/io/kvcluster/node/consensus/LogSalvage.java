package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Applies the intact entries of a damaged Raft log before the log is discarded. Only one entry is in memory at a time
 * for all groups of a core loop. Confined to that loop.
 *
 * <p><b>Must</b>: used only for the sole voter of a group, whose durable entries are all committed.
 */
final class LogSalvage {
    private static final long RETRY_NANOS = 50_000_000;

    private record Request(int partition, RaftStateMachine copy, long first, long last, Runnable done) {}

    private final RaftContext context;
    /** The first request is in progress. */
    private final Queue<Request> requests = new ArrayDeque<>();

    LogSalvage(RaftContext context) {
        this.context = context;
    }

    /** @param done runs when the records of the intact entries from {@code first} to {@code last} are durable */
    void apply(int partition, RaftStateMachine copy, long first, long last, Runnable done) {
        Request request = new Request(partition, copy, first, last, done);
        requests.add(request);
        if (requests.size() == 1) {
            read(request, first);
        }
    }

    private void read(Request request, long index) {
        if (index <= request.last()) {
            context.loader().load(request.partition(), index, 1, () -> true, found -> decode(request, index, found));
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
        RaftEntry entry = found.isEmpty() ? null : RaftEntry.decodeOrNull(found.getFirst());
        write(request, index, entry == null ? List.of() : entry.records);
    }

    private void write(Request request, long index, List<LoggedRecord> remaining) {
        if (remaining.isEmpty()) {
            read(request, index + 1);
            return;
        }
        LoggedRecord first = remaining.getFirst();
        Runnable next = () -> write(request, index, remaining.subList(1, remaining.size()));
        if (first.record == null || first.isRelease || isSuperseded(request.copy(), first.key, first.record)) {
            next.run();
        } else {
            request.copy()
                    .store(
                            first.key,
                            first.record,
                            first.encoded(),
                            WriteListener.of(
                                    next, _ -> context.loop().schedule(RETRY_NANOS, () -> read(request, index))));
        }
    }

    /** Also true for a key that the group released and a quorum has written since. */
    private static boolean isSuperseded(RaftStateMachine copy, Key key, KeyRecord record) {
        RecordView held = copy.lookup(key);
        RecordMeta stored = held == null ? null : held.meta();
        return stored != null && stored.greatestHlc() > record.meta().greatestHlc();
    }
}
