package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.RecordStore.Scan;
import io.kvcluster.node.storage.index.Index;
import io.kvcluster.node.storage.index.IndexEntry;
import io.kvcluster.node.storage.index.IndexReport;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.storage.index.RunSet;
import io.kvcluster.node.storage.log.Invariant;
import io.kvcluster.node.storage.log.Location;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the lifecycle and statistics of one shard's index. Confined to the shard's loop.
 *
 * <p>If the index throws, it is discarded and the shard requests a rebuild.
 */
final class ShardIndex {
    private static final Logger log = LoggerFactory.getLogger(ShardIndex.class);
    private static final int SLICE_KEYS = 1_000;
    private static final long FULL_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The content of the index at one moment. The receiver must release the runs. */
    record Snapshot(RunSet runs, Checkpoint.ShardState state) {}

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

    /** The drops in progress, by partition. */
    private final Map<Integer, Integer> drops = new HashMap<>();

    private ShardUsage usage = new ShardUsage();
    private @Nullable Index index;
    private boolean closing;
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

    /** See {@link Index#isFull}. */
    boolean isFull() {
        return index != null && index.isFull();
    }

    /** See {@link Index#reserveBytes}. */
    long reserveBytes() {
        return index == null ? 0 : index.reserveBytes();
    }

    IndexReport report() {
        return index == null ? IndexReport.EMPTY : index.report();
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

    Scan scan(int partition, KeyRange range, Optional<Key> after, int limit) {
        if (state(partition) != State.AVAILABLE) {
            return new Scan.Unavailable(unavailableReason(partition));
        }
        try {
            List<IndexRow> rows = index().page(partition, range, after, limit + 1);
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
        if (state(partition) != State.AVAILABLE || isFull()) {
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
        if (state(partition) == State.REBUILDING) {
            done.run();
            return;
        }
        states[partition] = State.DROPPING;
        drops.merge(partition, 1, Integer::sum);
        dropSlice(partition, lsn, Optional.empty(), done);
    }

    private void dropSlice(int partition, long lsn, Optional<Key> after, Runnable done) {
        if (isFull() && closing) {
            // Waiting for space would block the shutdown. The next start replays the drop.
            close();
        } else if (isFull()) {
            shard.loop().schedule(FULL_PAUSE_NANOS, () -> dropSlice(partition, lsn, after, done));
            return;
        }
        if (state(partition) == State.DROPPING) {
            try {
                Optional<Key> next = PartitionDrops.removeSlice(index(), usage, partition, lsn, after);
                if (next.isPresent()) {
                    shard.loop().postAfterIo(() -> dropSlice(partition, lsn, next, done));
                    return;
                }
            } catch (RuntimeException error) {
                discard(error);
            }
        }
        if (drops.compute(partition, (_, count) -> count == null || count == 1 ? null : count - 1) == null
                && state(partition) == State.DROPPING) {
            states[partition] = State.AVAILABLE;
        }
        done.run();
    }

    /**
     * Writes the current content for a checkpoint. The result is empty while a partition is loaded or dropped, because
     * the index then corresponds to no position in the log.
     */
    void snapshot(Consumer<Optional<Snapshot>> done) {
        if (index == null || availableCount() < partitions.size()) {
            done.accept(Optional.empty());
            return;
        }
        Map<Integer, Long> keys = usage.keysByPartition();
        Map<Integer, Long> liveBytes = usage.liveBytes();
        index.snapshot(written -> done.accept(
                written.map(runs -> new Snapshot(runs, new Checkpoint.ShardState(runs.files(), keys, liveBytes)))));
    }

    // --- lifecycle ---

    /** Uses an index that was recovered from a checkpoint. */
    void adopt(Index opened, ShardUsage counted) {
        if (closing) {
            opened.close();
            return;
        }
        index = opened;
        usage = counted;
        opened.start();
        partitions.forEach(this::markAvailable);
    }

    /** Uses an empty index, which {@link #load} fills. */
    void startRebuild(Index empty) {
        rebuilds++;
        usage = new ShardUsage();
        index = empty;
        empty.start();
    }

    /** Loads one partition, one slice per loop task. */
    void load(int partition, SortedRun run, Runnable done) {
        if (index == null || closing) {
            done.run();
            return;
        }
        if (isFull()) {
            shard.loop().schedule(FULL_PAUSE_NANOS, () -> load(partition, run, done));
            return;
        }
        try {
            boolean more = run.feed(SLICE_KEYS, (key, entry) -> {
                index().insert(partition, key, entry);
                usage.recordPut(partition, null, entry.at());
            });
            if (more) {
                shard.loop().postAfterIo(() -> load(partition, run, done));
                return;
            }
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
        if (index != null) {
            log.error("The index of loop {} failed; rebuilding it from the log", shard.number(), error);
            close();
            shard.publishReport();
            shard.scheduleIndexRebuild();
        }
    }

    /** Stops loading partitions. */
    void stop() {
        closing = true;
    }

    void close() {
        Arrays.fill(states, State.REBUILDING);
        if (index != null) {
            index.close();
            index = null;
        }
    }
}
