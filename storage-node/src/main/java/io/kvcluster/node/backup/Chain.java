package io.kvcluster.node.backup;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Extends one partition's chain with the output of a feed. */
final class Chain implements RecordFeed.Listener {
    /** A chunk whose records are not compressed yet. */
    record Sealed(RecordBuffer records, long floor, long lastBeginMillis, Function<Section, Chunk> header) {}

    private final ArchiverContext context;
    private final int partition;
    private final LongConsumer onBuffered;
    private String lastChunk;
    private String snapshotName;
    private Snapshot snapshot;
    private long logBytes;

    /** <b>Must</b>: taken when a round ends, so it covers only records that are sealed or in the buffer. */
    private RecordFeed.Position position;

    private RecordBuffer records = new RecordBuffer();
    private List<Chunk.Round> rounds = new ArrayList<>();
    private @Nullable RecordFeed feed;
    private boolean inRound;
    private long beginMillis;
    private long newestMillis;
    private boolean broken;

    /**
     * The end of a chain, from which any node can continue.
     *
     * @param lastChunk the log object with the newest chunk; empty if there is only the snapshot
     * @param lastBeginMillis when that chunk's last round began; 0 if it has none
     */
    record Head(
            String lastChunk,
            String snapshotName,
            Snapshot snapshot,
            long logBytes,
            RecordFeed.Position position,
            long newestMillis,
            long lastBeginMillis) {}

    /** @param onBuffered receives the size of each record */
    Chain(ArchiverContext context, Head head, LongConsumer onBuffered) {
        this.context = context;
        this.partition = head.snapshot().partition();
        this.onBuffered = onBuffered;
        this.lastChunk = head.lastChunk();
        this.snapshotName = head.snapshotName();
        this.snapshot = head.snapshot();
        this.logBytes = head.logBytes();
        this.position = head.position();
        this.newestMillis = head.newestMillis();
    }

    // --- rounds

    /** Starts a round unless one is running. */
    void startRound(Ring ring) {
        if (inRound || broken || !isReady() || context.millis() <= snapshot.endMillis()) {
            return;
        }
        inRound = true;
        beginMillis = context.millis();
        context.target().events().roundStarted(partition, beginMillis);
        if (feed == null) {
            feed = context.feeds().open(ring, partition, position.cursor(), this);
        } else {
            feed.startRound();
        }
    }

    @Override
    public boolean isReady() {
        return context.queue().hasRoom();
    }

    void resume() {
        if (feed != null) {
            feed.resume();
        }
    }

    @Override
    public void onRecord(Key key, KeyRecord record) {
        long added = records.add(key, record);
        context.queue().reserve(added);
        logBytes += added;
        newestMillis = Math.max(newestMillis, Hlc.millis(record.greatestHlc()));
        onBuffered.accept(added);
    }

    @Override
    public void onRoundCompleted() {
        inRound = false;
        position = Objects.requireNonNull(feed).position();
        long endMillis = Math.max(context.millis(), newestMillis);
        rounds.add(new Chunk.Round(beginMillis, endMillis, records.records()));
        context.target().events().roundCompleted(partition, endMillis);
    }

    /** <b>Must</b>: lost history ends the chain. It may lack a tombstone, and would restore the deleted value. */
    @Override
    public void onFailure(boolean historyLost) {
        feed = null;
        inRound = false;
        broken = historyLost;
    }

    boolean isBroken() {
        return broken;
    }

    void close() {
        if (feed != null) {
            feed.close();
        }
    }

    // --- chunks

    /** Ends the current chunk, which the caller must queue in the named log object. Empty if there is nothing new. */
    Optional<Sealed> seal(String object) {
        if (rounds.isEmpty() && records.records() == 0) {
            return Optional.empty();
        }
        String parent = lastChunk;
        String latestSnapshot = snapshotName;
        RecordFeed.Position covered = position;
        long bytes = logBytes;
        long newest = newestMillis;
        List<Chunk.Round> completed = rounds;
        Sealed sealed = new Sealed(
                records,
                covered.floor(),
                completed.isEmpty() ? 0 : completed.getLast().beginMillis(),
                data -> new Chunk(
                        partition,
                        parent,
                        latestSnapshot,
                        covered.cursor(),
                        covered.floor(),
                        bytes,
                        newest,
                        completed,
                        data));
        lastChunk = object;
        records = new RecordBuffer();
        rounds = new ArrayList<>();
        return Optional.of(sealed);
    }

    // --- further snapshots

    /** @param damagedBeforeMillis objects that were written earlier may be damaged */
    boolean needsSnapshot(Ring ring, long damagedBeforeMillis) {
        return !lastChunk.isEmpty()
                && (ArchiveLayout.millisOf(snapshotName) < damagedBeforeMillis
                        || logBytes
                                > Math.max(snapshot.bytes(), context.settings().minLogBytes())
                        || context.millis() - snapshot.endMillis()
                                > context.settings().snapshotInterval().toMillis()
                        || !snapshot.conflictResolution().equals(ring.defaults().getConflictResolution()));
    }

    SnapshotWriter startSnapshot(Ring ring, SnapshotWriter.Listener listener) {
        return new SnapshotWriter(context, ring, partition, lastChunk, snapshotName, listener);
    }

    void useSnapshot(String name, Snapshot newer) {
        snapshotName = name;
        snapshot = newer;
        logBytes = 0;
        newestMillis = Math.max(newestMillis, newer.endMillis());
    }
}
