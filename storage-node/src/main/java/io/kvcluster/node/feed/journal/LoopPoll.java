package io.kvcluster.node.feed.journal;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.feed.PartitionChanges;
import io.kvcluster.ring.Ring;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The part of a {@link ChangesPoll} that concerns one loop's partitions. Confined to that loop. */
final class LoopPoll {
    /** A poll with a refused partition is not woken by that partition's changes, so it waits only briefly. */
    private static final long MAX_WAIT_IF_REFUSED_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(Limits.MAX_DEADLINE_MILLIS);
    private static final long CONFIRMATION_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Unapplied entries have no positions and cannot be paged, so they may exceed the page size up to this limit. */
    private static final int MAX_UNAPPLIED_BYTES = 128 << 10;

    private static final PartitionChanges REFUSED = PartitionChanges.getDefaultInstance();
    private static final PartitionChanges INVALID = PartitionChanges.newBuilder()
            .setStatus(PartitionChanges.Status.INVALID_POSITION)
            .build();

    private final ChangesPoll poll;
    private final JournalService.Setup setup;
    private final LoopJournal journal;

    /** For each slot, its index in the request. */
    private final int[] indexes;

    /** For each slot, in ascending order. */
    private final int[] partitions;

    /** The slots that cannot report, with the result for each. */
    private final @Nullable PartitionChanges[] rejections;

    private final BitSet confirmedLeaders = new BitSet(0);

    /** No entry up to this position concerns the poll. A parked poll thus needs no journal read, however long it waited. */
    private long quietUpTo;

    private boolean parked;
    private boolean replacedPredecessor;
    private boolean collecting;
    private boolean finished;
    private long deadlineNanos;
    private long parkedEpoch;
    private int pendingConfirmations;
    private int bytes;

    LoopPoll(ChangesPoll poll, LoopJournal journal, int[] indexes) {
        this.poll = poll;
        this.setup = poll.setup();
        this.journal = journal;
        this.indexes = indexes;
        this.partitions = new int[indexes.length];
        Arrays.setAll(partitions, slot -> poll.request().getPartitions(indexes[slot]));
        this.rejections = new PartitionChanges[indexes.length];
    }

    Loop loop() {
        return journal.loop();
    }

    ParkedPolls.FeedId feedId() {
        return poll.feedId();
    }

    KeyRange range() {
        return poll.range();
    }

    // --- waiting

    /** Waits for a change, unless there is already something to report. */
    void park() {
        if (collecting) {
            return; // another loop has ended the wait
        }
        journal.markUsed();
        replacePredecessor();
        long oldest = checkPositions();
        long end = journal.entries().position();
        quietUpTo = journal.entries().read(oldest, end, range(), entry -> slotOf(entry) < 0);
        List<@Nullable PartitionChanges> rejected = Arrays.asList(rejections);
        if (quietUpTo < end || rejected.contains(INVALID) || journal.isClosed()) {
            poll.wake();
            return;
        }
        long waitNanos = Math.min(
                TimeUnit.MILLISECONDS.toNanos(
                        Integer.toUnsignedLong(poll.request().getWaitMillis())),
                rejected.contains(REFUSED) ? MAX_WAIT_IF_REFUSED_NANOS : MAX_WAIT_NANOS);
        deadlineNanos = setup.node().clock().nanos() + waitNanos;
        parkedEpoch = ringEpoch();
        parked = true;
        journal.parked().add(this);
    }

    /** Ends the feed's earlier poll. It does so only once, because a poll that is parked later is this one's successor. */
    private void replacePredecessor() {
        if (!replacedPredecessor) {
            replacedPredecessor = true;
            journal.parked().wake(feedId());
        }
    }

    /** A new ring ends the wait, because the feed may have to poll other replicas. */
    boolean isDue(long nowNanos, long ringEpoch) {
        return nowNanos - deadlineNanos >= 0 || ringEpoch != parkedEpoch;
    }

    void onChange(long position, int partition, Key key) {
        int slot = Arrays.binarySearch(partitions, partition);
        if (slot >= 0 && rejections[slot] == null && range().contains(key)) {
            unpark(position - 1);
            poll.wake();
        }
    }

    void wake() {
        unpark(journal.entries().position());
        poll.wake();
    }

    private void unpark(long lastQuietPosition) {
        if (parked) {
            parked = false;
            quietUpTo = lastQuietPosition;
            journal.parked().remove(this);
        }
    }

    // --- positions

    private long ringEpoch() {
        Ring ring = setup.node().rings().get();
        return ring == null ? 0 : ring.epoch();
    }

    private long startOf(int slot) {
        return Math.max(quietUpTo, poll.request().getPositions(indexes[slot]));
    }

    /** Rejects the slots that cannot report, for the rest of this poll. Returns the oldest start among the others. */
    private long checkPositions() {
        boolean hasRing = ringEpoch() >= poll.epoch();
        long oldest = Long.MAX_VALUE;
        for (int slot = 0; slot < partitions.length; slot++) {
            if (rejections[slot] != null) {
                continue;
            }
            long position = poll.request().getPositions(indexes[slot]);
            if (!journal.isContinuousSince(partitions[slot], poll.request().getJournalId(), position)
                    || !journal.entries().reachesBackTo(startOf(slot))) {
                rejections[slot] = INVALID;
            } else if (!hasRing || !journal.canReport(partitions[slot], poll.epoch())) {
                rejections[slot] = REFUSED;
            } else {
                oldest = Math.min(oldest, startOf(slot));
            }
        }
        return oldest;
    }

    /** Negative if the poll does not request the entry. */
    private int slotOf(ChangeJournal.Entry entry) {
        int slot = Arrays.binarySearch(partitions, entry.partition());
        return slot >= 0 && rejections[slot] == null && entry.position() > startOf(slot) ? slot : -1;
    }

    // --- responding

    /** Confirms the leaderships, if requested, and then reads the journal. */
    void collect() {
        collecting = true;
        journal.markUsed();
        unpark(journal.entries().position());
        replacePredecessor();
        Ring ring = setup.node().rings().get();
        pendingConfirmations = 1;
        if (ring != null && poll.request().getConfirmLeadership()) {
            for (int slot = 0; slot < partitions.length; slot++) {
                if (ring.isWrittenByLeader(partitions[slot])
                        && setup.node().storeId().equals(setup.groups().leader(partitions[slot]))) {
                    confirmLeadership(slot);
                }
            }
        }
        onConfirmationEnded();
        if (!finished) {
            loop().schedule(CONFIRMATION_TIMEOUT_NANOS, this::finish);
        }
    }

    private void confirmLeadership(int slot) {
        pendingConfirmations++;
        setup.groups().confirmLeadership(partitions[slot], confirmed -> {
            confirmedLeaders.set(slot, confirmed);
            loop().post(this::onConfirmationEnded);
        });
    }

    private void onConfirmationEnded() {
        if (--pendingConfirmations == 0) {
            finish();
        }
    }

    /** Runs as one task, so that the positions, the coverage and the keys describe the same moment. */
    private void finish() {
        if (finished) {
            return;
        }
        finished = true;
        long oldest = checkPositions();
        long end = journal.entries().position();
        PartitionChanges.@Nullable Builder[] changes = new PartitionChanges.Builder[partitions.length];
        PartitionChanges.Builder unchanged = PartitionChanges.newBuilder();
        long upTo = journal.entries().read(oldest, end, range(), entry -> add(entry, changes));
        for (int slot = 0; slot < partitions.length; slot++) {
            PartitionChanges rejection = rejections[slot];
            PartitionChanges.Builder keys = changes[slot];
            poll.setResult(
                    indexes[slot],
                    rejection != null
                            ? rejection
                            : result(slot, keys != null ? keys : unchanged.clear(), upTo, upTo == end));
        }
        poll.onPartFinished();
    }

    private boolean add(ChangeJournal.Entry entry, PartitionChanges.@Nullable Builder[] changes) {
        int slot = slotOf(entry);
        if (slot < 0) {
            return true;
        }
        if (bytes > 0 && bytes >= poll.maxBytesPerPart()) {
            return false;
        }
        bytes += FeedMessages.reportBytes(entry.keyBytes());
        PartitionChanges.Builder keys = changes[slot];
        changes[slot] = (keys != null ? keys : PartitionChanges.newBuilder()).addKeys(entry.toReport());
        return true;
    }

    private PartitionChanges result(int slot, PartitionChanges.Builder changes, long upTo, boolean journalEnded) {
        boolean complete = journalEnded && (!poll.request().getIncludeUnapplied() || addUnapplied(slot, changes));
        return changes.setStatus(complete ? PartitionChanges.Status.COMPLETE : PartitionChanges.Status.PARTIAL)
                .setPosition(Math.max(startOf(slot), upTo))
                .setCoverage(
                        setup.coverage().of(partitions[slot], poll.request().getLocalCoverage()))
                .setLeader(confirmedLeaders.get(slot))
                .build();
    }

    /**
     * Returns false if the keys do not fit.
     *
     * <p><b>Must</b>: a response that counts for a round names these keys. A leader can acknowledge a write and fail before
     * any follower learns of the commit.
     */
    private boolean addUnapplied(int slot, PartitionChanges.Builder changes) {
        Map<Key, RecordMeta> latest = new LinkedHashMap<>();

        journal.replica(partitions[slot]).forEachUnapplied((key, record) -> {
            // A release is no write, and reading its key would promote it again.
            if (range().contains(key) && record.ownership() != KeyOwnership.RELEASED) {
                latest.put(key, record);
            }
        });
        for (Map.Entry<Key, RecordMeta> each : latest.entrySet()) {
            bytes += FeedMessages.reportBytes(each.getKey().bytes().length);
            if (bytes > poll.maxBytesPerPart() + MAX_UNAPPLIED_BYTES) {
                return false;
            }
            changes.addKeys(FeedMessages.changed(each.getKey(), each.getValue(), true));
        }
        return true;
    }
}
