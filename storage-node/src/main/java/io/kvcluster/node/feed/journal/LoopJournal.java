package io.kvcluster.node.feed.journal;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.FeedReplica;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.ring.Ring;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One loop's journal, with the rules for the validity of its positions. It starts recording with the first request, and
 * frees its memory after an hour without one. Confined to its loop.
 */
final class LoopJournal {
    /** Polls expire on this interval, so that many of them share one thread wake-up and one frame. */
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MAX_IDLE_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long UNKNOWN_GENERATION = -1;

    private final JournalService.Setup setup;
    private final long journalId;
    private final int loopIndex;
    private final Loop loop;
    private final ChangeJournal journal;
    private final ParkedPolls parked = new ParkedPolls();

    /** By partition: positions below this one are invalid, because the replica has lost data or changes since. */
    private final long[] validFrom;

    /** By partition: the replica's data generation when {@link #validFrom} was set. */
    private final long[] generations;

    private boolean recording;
    private boolean closed;
    private long lastUsedNanos;
    private volatile long allocatedBytes;

    LoopJournal(JournalService.Setup setup, long journalId, int loopIndex, ChangeJournal journal) {
        this.setup = setup;
        this.journalId = journalId;
        this.loopIndex = loopIndex;
        this.loop = setup.node().loops().get(loopIndex);
        this.journal = journal;
        this.validFrom = new long[setup.replicas().size()];
        this.generations = new long[setup.replicas().size()];
        Arrays.fill(generations, UNKNOWN_GENERATION);
    }

    long id() {
        return journalId;
    }

    Loop loop() {
        return loop;
    }

    ChangeJournal entries() {
        return journal;
    }

    ParkedPolls parked() {
        return parked;
    }

    boolean isClosed() {
        return closed;
    }

    /** As of the last tick. Thread-safe. */
    long allocatedBytes() {
        return allocatedBytes;
    }

    FeedReplica replica(int partition) {
        return setup.replicas().get(partition);
    }

    // --- recording

    /** Call before each request. */
    void markUsed() {
        lastUsedNanos = setup.node().clock().nanos();
        if (!recording) {
            recording = true;
            forEachPartition(
                    partition -> replica(partition).attach((key, record, at) -> record(partition, key, record, at)));
            loop.schedule(TICK_NANOS, this::tick);
        }
    }

    private void forEachPartition(IntConsumer action) {
        for (int partition = loopIndex;
                partition < validFrom.length;
                partition += setup.node().loops().size()) {
            action.accept(partition);
        }
    }

    /** A suspect replica records nothing, because restoring it would overflow the journal. */
    private void record(int partition, Key key, @Nullable RecordMeta record, FeedReplica.@Nullable Place at) {
        if (replica(partition).isSuspect()) {
            generations[partition] = UNKNOWN_GENERATION;
            return;
        }
        parked.onChange(append(partition, key, record, at), partition, key);
    }

    /** The records of Raft-owned keys need no location, because the archive takes them from the Raft log. */
    private long append(int partition, Key key, @Nullable RecordMeta record, FeedReplica.@Nullable Place at) {
        if (record == null) {
            return journal.append(partition, key, 0, 0);
        }
        long digest = record.versionsDigest();
        int valueBytes = (int) record.valueBytes();
        if (!setup.archived()) {
            return journal.append(partition, key, digest, valueBytes);
        }
        boolean owned = record.ownership() == KeyOwnership.OWNED || record.ownership() == KeyOwnership.RELEASED;
        return journal.append(partition, key, digest, valueBytes, record.greatestHlc(), owned ? null : at);
    }

    private void tick() {
        long now = setup.node().clock().nanos();
        Ring ring = setup.node().rings().get();
        long epoch = ring == null ? 0 : ring.epoch();
        parked.wakeIf(poll -> poll.isDue(now, epoch));
        if (parked.isEmpty() && now - lastUsedNanos > MAX_IDLE_NANOS) {
            recording = false;
            forEachPartition(partition -> replica(partition).attach(null));
            Arrays.fill(generations, UNKNOWN_GENERATION);
            journal.clear();
        } else {
            loop.schedule(TICK_NANOS, this::tick);
        }
        allocatedBytes = journal.allocatedBytes();
    }

    /** Ends the parked polls and parks no more, so that they do not delay a graceful shutdown. */
    void close() {
        closed = true;
        parked.wakeIf(_ -> true);
    }

    // --- positions

    /**
     * Whether the replica may report to a feed whose ring has this epoch.
     *
     * <p><b>Must</b>: false until the Raft log is loaded. It may hold an acknowledged write whose leader has failed.
     */
    boolean canReport(int partition, long epoch) {
        FeedReplica replica = replica(partition);
        return !replica.isSuspect()
                && replica.checkEpoch(epoch) == null
                && setup.groups().hasWholeLog(partition);
    }

    /** The position after all of the partition's changes so far. */
    long currentPosition(int partition) {
        noticeDataLoss(partition);
        return journal.position();
    }

    /** Whether the replica has kept its data, and recorded every change, since the position. The entries may be evicted. */
    boolean isContinuousSince(int partition, long fromJournal, long position) {
        noticeDataLoss(partition);
        return fromJournal == journalId && position >= validFrom[partition] && position <= journal.position();
    }

    private void noticeDataLoss(int partition) {
        FeedReplica replica = replica(partition);
        boolean suspect = replica.isSuspect();
        if (suspect || replica.generation() != generations[partition]) {
            validFrom[partition] = journal.advance();
            generations[partition] = suspect ? UNKNOWN_GENERATION : replica.generation();
        }
    }
}
