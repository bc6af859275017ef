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
final class LoopBooks {

    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final int number;
    private final int loops;
    private final Loop loop;
    private final Log log;
    private final Worker readers;
    private final Map<Integer, PartitionBook> books = new HashMap<>();
    private final Map<Integer, Long> liveBytes = new HashMap<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean recovered;
    private boolean callingLog;

    /** @param loops total number of core loops */
    LoopBooks(int number, int loops, Loop loop, Log log, Worker readers) {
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

    PartitionBook book(int partition) {
        PartitionBook book = books.get(partition);
        if (book == null) {
            book = new PartitionBook(liveBytes);
            books.put(partition, book);
        }
        return book;
    }

    /**
     * Wakes the log writer after the tasks that are already queued on this loop, so that all appends of one event-loop
     * iteration share a commit batch and its fsync (ADR 20).
     */
    void callLog() {
        if (!callingLog) {
            callingLog = true;
            loop.post(() -> {
                callingLog = false;
                log.call();
            });
        }
    }

    /** Returns live bytes by segment, or empty during recovery. */
    Optional<Map<Integer, Long>> liveBytes() {
        return recovered ? Optional.of(Map.copyOf(liveBytes)) : Optional.empty();
    }

    // --- recovery and reads ---

    void recovered(FoundInLog found) {
        for (int partition : found.partitions()) {
            if (partition % loops == number) {
                found.enter(partition, book(partition));
            }
        }
        recovered = true;
        waiting.forEach(Runnable::run);
        waiting.clear();
    }

    <T> void kept(int partition, Function<byte[], @Nullable T> summarize, Consumer<RaftLog.Kept<T>> done) {
        Runnable again = () -> kept(partition, summarize, done);
        if (!recovered) {
            waiting.add(again);
            return;
        }
        PartitionBook book = book(partition);
        PartitionBook.Kept state = book.state();
        long first = book.first();
        List<@Nullable Location> places = book.places(first, Integer.MAX_VALUE);
        StoredGroupReader reader = new StoredGroupReader(log.reader(), partition);
        onReader(reader, () -> reader.kept(state == null ? null : state.at(), first, places, summarize), done, again);
    }

    void read(int partition, long first, int count, Consumer<List<byte[]>> done) {
        List<@Nullable Location> places = book(partition).places(first, count);
        StoredGroupReader reader = new StoredGroupReader(log.reader(), partition);
        onReader(
                reader,
                () -> reader.entries(first, places, bytes -> bytes),
                done,
                () -> read(partition, first, count, done));
    }

    /** @param again runs instead of {@code done} if the readers are busy or compaction moved an entry */
    private <T> void onReader(StoredGroupReader reader, Supplier<T> read, Consumer<T> done, Runnable again) {
        Runnable later = () -> loop.after(BUSY_NANOS, again);
        boolean accepted = readers.offer(() -> {
            T result = read.get();
            loop.post(reader.isOutdated() ? later : () -> done.accept(result));
        });
        if (!accepted) {
            later.run();
        }
    }
}
