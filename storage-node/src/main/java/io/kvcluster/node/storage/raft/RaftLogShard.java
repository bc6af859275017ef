package io.kvcluster.node.storage.raft;

import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.Log;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The Raft log indexes of one core loop's partitions, and the reads from those logs. Confined to that loop. */
final class RaftLogShard {

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final int number;
    private final int loops;
    private final Loop loop;
    private final Log log;
    private final Worker readers;
    private final Map<Integer, RaftLogIndex> indexes = new HashMap<>();
    private final Map<Integer, Long> liveBytes = new HashMap<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean recovered;
    private boolean wakeupScheduled;

    /** @param loops total number of core loops */
    RaftLogShard(int number, int loops, Loop loop, Log log, Worker readers) {
        this.number = number;
        this.loops = loops;
        this.loop = loop;
        this.log = log;
        this.readers = readers;
    }

    int number() {
        return number;
    }

    Loop loop() {
        return loop;
    }

    RaftLogIndex indexOf(int raftLog) {
        RaftLogIndex logIndex = indexes.get(raftLog);
        if (logIndex == null) {
            logIndex = new RaftLogIndex(liveBytes);
            indexes.put(raftLog, logIndex);
        }
        return logIndex;
    }

    /**
     * Wakes the log writer after the tasks that are already queued on this loop, so that all appends of one event-loop
     * iteration share a commit batch and its fsync (ADR 20).
     */
    void scheduleLogWakeup() {
        if (!wakeupScheduled) {
            wakeupScheduled = true;
            loop.post(() -> {
                wakeupScheduled = false;
                log.wakeWriter();
            });
        }
    }

    /** Returns live bytes by segment, or empty during recovery. */
    Optional<Map<Integer, Long>> liveBytes() {
        return recovered ? Optional.of(Map.copyOf(liveBytes)) : Optional.empty();
    }

    // --- recovery and reads ---

    void finishRecovery(RecoveredRaftEntries found) {
        for (int raftLog : found.logs()) {
            if (RaftLog.head(raftLog) % loops == number) {
                found.replayInto(raftLog, indexOf(raftLog));
            }
        }
        recovered = true;
        waiting.forEach(Runnable::run);
        waiting.clear();
    }

    <T> void load(int raftLog, Function<byte[], @Nullable T> summarize, Consumer<RaftLog.Recovered<T>> done) {
        Runnable retry = () -> load(raftLog, summarize, done);
        if (!recovered) {
            waiting.add(retry);
            return;
        }
        RaftLogIndex logIndex = indexOf(raftLog);
        RaftLogIndex.StoredAt state = logIndex.state();
        long first = logIndex.firstIndex();
        List<@Nullable Location> locations = logIndex.locations(first, Integer.MAX_VALUE);
        StoredGroupReader reader = new StoredGroupReader(log.reader(), RaftLog.head(raftLog));
        runOnReader(
                reader, () -> reader.load(state == null ? null : state.at(), first, locations, summarize), done, retry);
    }

    void read(int raftLog, long first, int count, Consumer<List<byte[]>> done) {
        List<@Nullable Location> locations = indexOf(raftLog).locations(first, count);
        StoredGroupReader reader = new StoredGroupReader(log.reader(), RaftLog.head(raftLog));
        runOnReader(
                reader,
                () -> reader.entries(first, locations, bytes -> bytes),
                done,
                () -> read(raftLog, first, count, done));
    }

    /** @param retry runs instead of {@code done} if the readers are busy or compaction moved an entry */
    private <T> void runOnReader(StoredGroupReader reader, Supplier<T> read, Consumer<T> done, Runnable retry) {
        Runnable later = () -> loop.schedule(RETRY_NANOS, retry);
        boolean accepted = readers.offer(() -> {
            T result = read.get();
            loop.post(reader.isOutdated() ? later : () -> done.accept(result));
        });
        if (!accepted) {
            later.run();
        }
    }
}
