package io.kvcluster.node.backup;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.feed.RecentFingerprints;
import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.replica.AppliedEntries;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.ring.Partitioner;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Extends one partition's chain with the output of a feed, including the replaced states that cuts need. If the cluster may
 * have transactions, it also adds the partition's Raft entries.
 */
final class Chain implements RecordFeed.Listener {
    /** A chunk whose records are not compressed yet. */
    record Sealed(
            RecordBuffer records,
            long floor,
            Chunk.Round lastRound,
            List<Chunk.Cut> cuts,
            Function<Section, Chunk> header) {}

    private final ArchiverContext context;
    private final int partition;
    private final LongConsumer onBuffered;
    private String lastChunk;

    /** The log object that a shortcut names as its parent. */
    private String anchor;

    /** The sealed records since the anchor. */
    private RecordBuffer sinceAnchor = new RecordBuffer();

    private boolean sealedRound;
    private long sealedMillis;
    private long linkLagMillis;
    private String snapshotName;
    private Snapshot snapshot;
    private long logBytes;

    /** <b>Must</b>: taken when a round ends, so it covers only records that are sealed or in the buffer. */
    private RecordFeed.Position position;

    private RecordBuffer records = new RecordBuffer();
    private List<Chunk.Round> rounds = new ArrayList<>();
    private List<Chunk.Cut> unsealedCuts = new ArrayList<>();
    private final Cuts cuts;

    /** The feed and the Raft entries deliver most versions twice. Null until the chain follows the entries. */
    private @Nullable RecentFingerprints recent;

    /** The chain has cuts of all keys. */
    private boolean exact;

    private final RecordFeed.History history = new ReplacedRecords();
    private boolean startsAfterGap;
    private boolean closed;
    private @Nullable RecordFeed feed;
    private boolean inRound;
    private long beginMillis;
    private long newestMillis;
    private boolean broken;

    /**
     * The end of a chain, from which any node can continue.
     *
     * @param lastChunk the log object with the newest chunk; empty if there is only the snapshot
     * @param lastRound of that chunk
     */
    record Head(
            String lastChunk,
            String snapshotName,
            Snapshot snapshot,
            long logBytes,
            RecordFeed.Position position,
            long newestMillis,
            Chunk.Round lastRound) {}

    /** @param onBuffered receives the size of each record */
    Chain(ArchiverContext context, Head head, LongConsumer onBuffered) {
        this.context = context;
        this.partition = head.snapshot().partition();
        this.onBuffered = onBuffered;
        this.cuts = new Cuts(context.settings());
        this.lastChunk = head.lastChunk();
        this.anchor = lastChunk;
        this.sealedMillis = context.millis();
        this.snapshotName = head.snapshotName();
        this.snapshot = head.snapshot();
        this.logBytes = head.logBytes();
        this.position = head.position();
        this.newestMillis = head.newestMillis();
    }

    // --- rounds

    /** Starts a round unless one is running. */
    void startRound(Ring ring) {
        if (!exact && context.barrier().isInUse(ring)) {
            exact = true;
            cuts.onGap();
        }
        if (recent == null && context.mayHaveTransactions().getAsBoolean()) {
            recent = new RecentFingerprints(context.fingerprints());
            context.replicas()
                    .get(partition)
                    .follow(new EntryCollector(
                            new Entries(), context.feeds().loop(), context.entries(), context.settings()));
            // The round counts for a cut only if it starts after the collector.
            startsAfterGap = true;
            cuts.onGap();
            return;
        }
        if (startsAfterGap || inRound || broken || !isReady() || context.millis() <= snapshot.endMillis()) {
            return;
        }
        inRound = true;
        cuts.onRoundStarted();
        beginMillis = context.millis();
        linkLagMillis =
                Math.max(0, beginMillis - context.origin().importedMillis().applyAsLong(ring, partition));
        context.target().events().roundStarted(partition, beginMillis);
        if (feed == null) {
            feed = context.feeds().open(ring, partition, position.cursor(), this);
        } else {
            feed.startRound(false);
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
        if (recent != null) {
            long fingerprint = Partitioner.hash(key.bytes()) ^ record.digest();
            if (recent.contains(fingerprint)) {
                return;
            }
            recent.add(fingerprint);
        }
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
        // Must: read after the records. A node learns of transactions before it can receive one of their writes.
        boolean mayBePartial =
                exact || recent != null || context.mayHaveTransactions().getAsBoolean();
        rounds.add(new Chunk.Round(beginMillis, endMillis, records.records(), linkLagMillis, mayBePartial));
        cuts.onRoundCompleted(rounds.getLast(), position.floor());
        context.target().events().roundCompleted(partition, endMillis);
        closeCuts();
    }

    /** Adds the cuts for which the last evidence has arrived. */
    void closeCuts() {
        Ring ring = context.node().rings().get();
        if (broken || ring == null) {
            return;
        }
        unsealedCuts.addAll(
                exact
                        ? cuts.closeExact(
                                context.barrier().certificate(),
                                recent != null,
                                ring.link().isSecondary(),
                                context.millis(),
                                records.records())
                        : cuts.closeForRaft(context.millis(), records.records()));
    }

    @Override
    public RecordFeed.@Nullable History history() {
        return exact ? history : null;
    }

    private final class ReplacedRecords implements RecordFeed.History {
        @Override
        public long intervalOf(long hlc) {
            return context.settings().intervalOf(hlc);
        }

        @Override
        public void onReplaced(Key key, KeyRecord record) {
            onRecord(key, record);
        }

        @Override
        public void onMissed() {
            cuts.onGap();
        }
    }

    /** <b>Must</b>: lost history ends the chain. It may lack a tombstone, and would restore the deleted value. */
    @Override
    public void onFailure(boolean historyLost) {
        feed = null;
        inRound = false;
        broken = historyLost;
    }

    private final class Entries implements AppliedEntries {
        @Override
        public void onGap() {
            cuts.onGap();
            Ring ring = context.node().rings().get();
            if (startsAfterGap && !closed && ring != null) {
                startsAfterGap = false;
                startRound(ring);
            }
        }

        @Override
        public void onRecord(Key key, KeyRecord record) {
            if (!closed && isReady()) {
                Chain.this.onRecord(key, record);
            } else {
                cuts.onGap();
            }
        }

        @Override
        public void onClosed(long hlc) {
            cuts.onMarker(hlc);
            closeCuts();
        }
    }

    boolean isBroken() {
        return broken;
    }

    /** Whether the chain's first recovery point on this node awaits its upload. */
    boolean hasFirstRound() {
        return !sealedRound && !Chunk.lastRound(rounds, unsealedCuts).equals(Chunk.Round.NONE);
    }

    /** <b>Must</b>: such a chain is not continued. Another node may have moved on, and retention then deletes this branch's snapshot. */
    boolean isStale() {
        return context.millis() - sealedMillis > Retention.MAX_CHUNK_GAP.toMillis();
    }

    String snapshotName() {
        return snapshotName;
    }

    void close() {
        closed = true;
        if (recent != null) {
            recent.close();
            context.replicas().get(partition).follow(null);
        }
        moveAnchor();
        context.queue().release(records.bytes());
        records = new RecordBuffer();
        if (feed != null) {
            feed.close();
        }
    }

    // --- chunks

    /** Ends the current chunk, which the caller must queue in the named log object. Empty if there is nothing new.
     *
     * @param shortcut repeats the records since the anchor, so that a restore skips their chunks
     */
    Optional<Sealed> seal(String object, boolean shortcut) {
        if (rounds.isEmpty() && unsealedCuts.isEmpty() && records.records() == 0) {
            return Optional.empty();
        }
        RecordBuffer contents = new RecordBuffer();
        if (shortcut) {
            contents.addAll(sinceAnchor);
        }
        int repeated = contents.records();
        contents.addAll(records);
        sinceAnchor.addAll(records);
        context.queue().reserve(contents.bytes());
        sealedRound |= hasFirstRound();
        sealedMillis = context.millis();
        String parent = shortcut ? anchor : lastChunk;
        String latestSnapshot = snapshotName;
        RecordFeed.Position covered = position;
        long bytes = logBytes;
        long newest = newestMillis;
        List<Chunk.Round> completed = rounds.stream()
                .map(round -> new Chunk.Round(
                        round.beginMillis(),
                        round.endMillis(),
                        repeated + round.records(),
                        round.linkLagMillis(),
                        round.mayBePartial()))
                .toList();
        List<Chunk.Cut> closedTimes = unsealedCuts.stream()
                .map(cut -> new Chunk.Cut(
                        cut.millis(),
                        cut.beginMillis(),
                        repeated + cut.records(),
                        cut.linkLagMillis(),
                        cut.floor(),
                        cut.exact()))
                .toList();
        Sealed sealed = new Sealed(
                contents,
                covered.floor(),
                Chunk.lastRound(completed, closedTimes),
                closedTimes,
                data -> new Chunk(
                        partition,
                        parent,
                        latestSnapshot,
                        covered.cursor(),
                        covered.floor(),
                        bytes,
                        newest,
                        completed,
                        data,
                        closedTimes));
        lastChunk = object;
        records = new RecordBuffer();
        rounds = new ArrayList<>();
        unsealedCuts = new ArrayList<>();
        return Optional.of(sealed);
    }

    long bytesSinceAnchor() {
        return sinceAnchor.bytes();
    }

    /** Makes every later recovery point of this chain read the last chunk. */
    void moveAnchor() {
        anchor = lastChunk;
        context.queue().release(sinceAnchor.bytes());
        sinceAnchor = new RecordBuffer();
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
        // Must: a restore stops at this chunk, so no shortcut may skip it.
        moveAnchor();
        return new SnapshotWriter(context, ring, partition, lastChunk, snapshotName, listener);
    }

    void useSnapshot(String name, Snapshot newer) {
        snapshotName = name;
        snapshot = newer;
        logBytes = 0;
        newestMillis = Math.max(newestMillis, newer.endMillis());
    }
}
