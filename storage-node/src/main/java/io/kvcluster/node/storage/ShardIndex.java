package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.CleanMarker.IndexMark;
import io.kvcluster.node.storage.PartitionRuns.SortedRun;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.RecordStore.Scan;
import io.kvcluster.node.storage.index.Index;
import io.kvcluster.node.storage.index.IndexEntry;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.storage.log.Invariant;
import io.kvcluster.node.storage.log.Location;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the lifecycle and statistics of one shard's index. Confined to the shard's loop.
 *
 * <p>If the index throws, it is discarded and the shard requests a rebuild. The file is deleted first, because the new
 * index may need the space.
 */
final class ShardIndex {
    private static final Logger log = LoggerFactory.getLogger(ShardIndex.class);
    private static final int SLICE_KEYS = 1_000;
    private static final int PUTS_PER_GROWTH_CHECK = 1_000;

    private enum State {
        REBUILDING,
        DROPPING,
        AVAILABLE
    }

    private final Shard shard;
    private final Shard.Dependencies deps;
    private final Set<Integer> partitions;
    /** Indexed by partition. */
    private final State[] states;

    private final ShardUsage usage = new ShardUsage();
    private @Nullable Index index;
    private String file = "";
    private boolean closing;
    private int puts;
    private long rebuilds;

    ShardIndex(Shard shard, Shard.Dependencies deps, Set<Integer> partitions) {
        this.shard = shard;
        this.deps = deps;
        this.partitions = partitions;
        this.states = new State[deps.config().partitions()];
        Arrays.fill(states, State.REBUILDING);
    }

    private State state(int partition) {
        return states[partition];
    }

    boolean isAvailable(int partition) {
        return state(partition) == State.AVAILABLE;
    }

    int availableCount() {
        return (int) partitions.stream().filter(this::isAvailable).count();
    }

    static String unavailableReason(int partition) {
        return "the index of partition " + partition + " is being rebuilt";
    }

    ShardUsage usage() {
        return usage;
    }

    long rebuilds() {
        return rebuilds;
    }

    private Index index() {
        Index present = index;
        Invariant.check(present != null, "an available partition must have an index");
        return Objects.requireNonNull(present);
    }

    // --- entries ---

    Lookup lookup(int partition, Key key) {
        if (state(partition) != State.AVAILABLE) {
            return new Lookup.Unavailable(unavailableReason(partition));
        }
        try {
            IndexEntry entry = index().get(partition, key);
            return entry == null ? new Lookup.Absent() : new Lookup.Found(entry.meta(), entry.at(), entry.lsn());
        } catch (RuntimeException error) {
            discard(error);
            return new Lookup.Unavailable(unavailableReason(partition));
        }
    }

    Scan scan(int partition, Optional<Key> after, int limit) {
        if (state(partition) != State.AVAILABLE) {
            return new Scan.Unavailable(unavailableReason(partition));
        }
        try {
            List<IndexRow> rows = index().page(partition, after, limit + 1);
            boolean last = rows.size() <= limit;
            return new Scan.Page(last ? rows : rows.subList(0, limit), last);
        } catch (RuntimeException error) {
            discard(error);
            return new Scan.Unavailable(unavailableReason(partition));
        }
    }

    /**
     * Indexes a durable record. Returns the key's previous location, or null if it had none or the index is being
     * rebuilt.
     */
    @Nullable Location put(int partition, Key key, IndexEntry entry) {
        if (state(partition) == State.REBUILDING) {
            return null;
        }
        try {
            Location before = index().put(partition, key, entry);
            usage.recordPut(partition, before, entry.at());
            if (++puts % PUTS_PER_GROWTH_CHECK == 0) {
                index().preallocate(deps.indexWorker()::offer);
            }
            return before;
        } catch (RuntimeException error) {
            discard(error);
            return null;
        }
    }

    /**
     * Updates the location of a relocated record. Returns false, without effect, unless the index still points to
     * {@code from}.
     */
    boolean relocate(int partition, Key key, Location from, IndexEntry copy) {
        if (state(partition) == State.REBUILDING) {
            return false;
        }
        try {
            IndexEntry now = index().get(partition, key);
            if (now == null || !now.at().equals(from)) {
                return false;
            }
            usage.recordPut(partition, index().put(partition, key, copy), copy.at());
            return true;
        } catch (RuntimeException error) {
            discard(error);
            return false;
        }
    }

    boolean removeIfAt(int partition, Key key, Location at) {
        if (state(partition) != State.AVAILABLE) {
            return false;
        }
        try {
            IndexEntry entry = index().get(partition, key);
            if (entry == null || !entry.at().equals(at)) {
                return false;
            }
            index().remove(partition, key);
            usage.recordRemoval(partition, entry.at());
            return true;
        } catch (RuntimeException error) {
            discard(error);
            return false;
        }
    }

    /**
     * Removes the keys that a durable partition drop shadows, one slice per loop task, then runs {@code done}. Records
     * appended after the drop stay. Completes immediately if there is no index, because the rebuild applies the drop.
     */
    void drop(int partition, long lsn, Runnable done) {
        if (state(partition) == State.AVAILABLE) {
            states[partition] = State.DROPPING;
            dropSlice(partition, lsn, Optional.empty(), done);
        } else {
            done.run();
        }
    }

    private void dropSlice(int partition, long lsn, Optional<Key> after, Runnable done) {
        Optional<Key> next = Optional.empty();
        if (state(partition) == State.DROPPING) {
            try {
                List<IndexRow> rows = index().page(partition, after, SLICE_KEYS);
                for (IndexRow row : rows) {
                    if (row.lsn() < lsn) {
                        index().remove(partition, row.key());
                        usage.recordRemoval(partition, row.at());
                    }
                }
                next = rows.size() < SLICE_KEYS
                        ? next
                        : Optional.of(rows.getLast().key());
            } catch (RuntimeException error) {
                discard(error);
            }
        }
        Optional<Key> cursor = next;
        if (cursor.isPresent()) {
            shard.loop().post(() -> dropSlice(partition, lsn, cursor, done));
            return;
        }
        if (state(partition) == State.DROPPING) {
            states[partition] = State.AVAILABLE;
        }
        done.run();
    }

    // --- lifecycle ---

    /** Uses an index from the last graceful shutdown. */
    void adopt(String name, Index opened, IndexMark mark) {
        index = opened;
        file = name;
        usage.restore(mark.partitions(), mark.liveBytes());
        partitions.forEach(this::markAvailable);
    }

    /** Creates an empty index for {@link #load} to fill. */
    void createEmpty(String name, Supplier<Index> create) {
        rebuilds++;
        usage.clear();
        file = name;
        try {
            index = create.get();
        } catch (RuntimeException error) {
            log.error("Failed to create the index of loop {}; retrying", shard.number(), error);
            removeFile();
        }
    }

    /** Loads one partition from sorted entries, one slice per loop task. */
    void load(int partition, SortedRun run, Runnable done) {
        try {
            loadSlice(partition, run, index().load(partition), done);
        } catch (RuntimeException error) {
            discard(error);
            done.run();
        }
    }

    private void loadSlice(int partition, SortedRun run, Index.Load load, Runnable done) {
        if (index == null || closing) {
            done.run();
            return;
        }
        try {
            boolean more = run.feed(SLICE_KEYS, (key, entry) -> {
                load.put(key, entry);
                usage.recordPut(partition, null, entry.at());
            });
            if (more) {
                shard.loop().post(() -> loadSlice(partition, run, load, done));
                return;
            }
            load.finish();
            markAvailable(partition);
        } catch (RuntimeException error) {
            discard(error);
        }
        done.run();
    }

    private void markAvailable(int partition) {
        states[partition] = State.AVAILABLE;
        deps.listener().partitionAvailable(partition);
        shard.publishReport();
    }

    void discard(RuntimeException error) {
        Index discarded = index;
        if (discarded == null) {
            return;
        }
        log.error("The index of loop {} failed; rebuilding it from the log", shard.number(), error);
        index = null;
        Arrays.fill(states, State.REBUILDING);
        shard.publishReport();
        try {
            discarded.abandon();
        } catch (RuntimeException unusable) {
            log.debug("Failed to close the discarded index", unusable);
        }
        removeFile();
    }

    /** Deletes the file on the worker that also extends it, so that the deletion follows any pending growth. */
    private void removeFile() {
        String name = file;
        boolean accepted = deps.indexWorker().offer(() -> {
            try {
                IndexFiles.remove(deps.disk(), name);
            } catch (IOException failed) {
                log.warn(
                        "Failed to delete discarded index file {}; it will be deleted at the next start", name, failed);
            }
            shard.loop().post(shard::scheduleIndexRebuild);
        });
        if (!accepted) {
            shard.scheduleIndexRebuild();
        }
    }

    /** Stops loading partitions. */
    void stop() {
        closing = true;
    }

    /**
     * Closes the index. Returns its mark, still without length and checksum, or empty if closing failed or a partition
     * was unavailable.
     */
    Optional<IndexMark> close() {
        Index present = index;
        index = null;
        boolean whole = availableCount() == partitions.size();
        Arrays.fill(states, State.REBUILDING);
        if (present == null) {
            return Optional.empty();
        }
        try {
            present.close();
        } catch (RuntimeException error) {
            log.error(
                    "Failed to close the index of loop {}; it will be rebuilt at the next start",
                    shard.number(),
                    error);
            return Optional.empty();
        }
        return whole
                ? Optional.of(new IndexMark(file, 0, 0, usage.partitionMarks(partitions), usage.segmentMarks()))
                : Optional.empty();
    }
}
