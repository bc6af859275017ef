package io.kvcluster.node.feed;

import io.kvcluster.node.feed.journal.FeedMessages;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.feed.ChangesRequest;
import io.kvcluster.proto.feed.ChangesResponse;
import io.kvcluster.proto.feed.PartitionChanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Follows one member's journal for all partitions in which a feed has a position there, with one long poll at a time. */
final class MemberPoller {
    /** The minimum interval between polls. Under load, it makes changes arrive in batches. */
    private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Each reported key lengthens the interval, up to the maximum. Larger batches cost less per key. */
    private static final long PACE_PER_KEY_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final long MAX_PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** After this time, the next poll leaves out the partitions whose reads are still pending. */
    private static final long SLOW_READ_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_DOUBLINGS = 4;

    /** The wait of a poll while a requested round is incomplete. */
    private static final int SHORT_WAIT_MILLIS = 100;

    /** @param cursors in request order, each with its count of invalidations at that time */
    private record Poll(
            long number,
            ChangesRequest request,
            long epoch,
            int round,
            long sentNanos,
            List<ReplicaCursor> cursors,
            int[] invalidations) {}

    private final Feed feed;
    private final LoopFeeds host;
    private final String storeId;

    /** In ascending order of their partitions. */
    private final List<ReplicaCursor> cursors = new ArrayList<>();

    private long journalId;
    private long pollsSent;
    private @Nullable Poll outstanding;

    /** A cursor has changed since the outstanding poll was sent. */
    private boolean changed;

    private Loop.@Nullable Timer timer;
    private long timerNanos;
    private long notBeforeNanos;
    private int failures;
    private int pendingBatches;
    private long pendingBytes;

    /** Since when reported keys have been awaiting delivery without interruption. */
    private OptionalLong behindSinceNanos = OptionalLong.empty();

    /** The latest response was partial, or one of its reads failed. */
    private boolean hasBacklog;

    private boolean closed;

    MemberPoller(Feed feed, String storeId) {
        this.feed = feed;
        this.host = feed.host();
        this.storeId = storeId;
        this.notBeforeNanos = host.services().nanos();
    }

    String storeId() {
        return storeId;
    }

    long journalId() {
        return journalId;
    }

    long pollsSent() {
        return pollsSent;
    }

    /** The caller keeps the order. */
    List<ReplicaCursor> cursors() {
        return cursors;
    }

    boolean isReachable() {
        return host.client().canReach(storeId);
    }

    long lagNanos(long now) {
        return now - behindSinceNanos.orElse(now);
    }

    /** A different journal means that the member has restarted, which invalidates all positions. */
    void useJournal(long id) {
        if (id != journalId) {
            journalId = id;
            cursors.forEach(ReplicaCursor::invalidate);
            feed.scans().onGap();
        }
    }

    // --- sending

    /** Sends a new poll soon, replacing one that is waiting. Call after a cursor became usable or urgent. */
    void wake() {
        changed = true;
        pollAfter(0);
    }

    private void pollAfter(long delayNanos) {
        long now = host.services().nanos();
        long delay = Math.max(delayNanos, notBeforeNanos - now);
        if (closed || (timer != null && timerNanos - now <= delay)) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        timerNanos = now + delay;
        timer = host.loop().schedule(delay, this::poll);
    }

    private void poll() {
        timer = null;
        boolean awaitsResponse =
                outstanding != null && (!changed || outstanding.request().getWaitMillis() == 0);
        if (awaitsResponse || pendingBytes >= feed.pageBytes() || !feed.followRing() || closed) {
            return;
        }
        List<ReplicaCursor> polled = new ArrayList<>(cursors.size());
        for (ReplicaCursor cursor : cursors) {
            if (cursor.hasPosition() && !cursor.busy) {
                polled.add(cursor);
            }
        }
        if (polled.isEmpty()
                || (!feed.policy().continuous()
                        && !feed.rounds().isUrgent()
                        && polled.stream().noneMatch(cursor -> cursor.urgent))) {
            return;
        }
        int[] invalidations = new int[polled.size()];
        Arrays.setAll(invalidations, i -> polled.get(i).invalidations);
        long now = host.services().nanos();
        Poll poll = new Poll(
                ++pollsSent, request(polled), feed.ring().epoch(), feed.rounds().current(), now, polled, invalidations);
        outstanding = poll;
        changed = false;
        notBeforeNanos = now + PACE_NANOS;
        host.client().poll(storeId, poll.epoch(), poll.request(), response -> onResponse(poll, response));
    }

    private ChangesRequest request(List<ReplicaCursor> polled) {
        Rounds rounds = feed.rounds();
        ChangesRequest.Builder request = ChangesRequest.newBuilder()
                .setFeedId(feed.id())
                .setRange(feed.encodedRange())
                .setJournalId(journalId)
                .setLocalCoverage(feed.policy().holdsWatermark())
                .setMaxBytes(feed.pageBytes());
        boolean urgent = false;
        boolean countsForRound = false;
        for (ReplicaCursor cursor : polled) {
            request.addPartitions(cursor.partition.number()).addPositions(cursor.position);
            urgent |= cursor.urgent;
            countsForRound |= !rounds.isComplete(cursor.partition);
            cursor.urgent = false;
        }
        boolean hurry = countsForRound && rounds.isUrgent();
        int waitMillis = hurry
                ? SHORT_WAIT_MILLIS
                : (int) host.services().settings().pollWait().toMillis();
        return request.setWaitMillis(urgent ? 0 : waitMillis)
                .setIncludeUnapplied(countsForRound)
                .setConfirmLeadership(hurry)
                .build();
    }

    private void backOff() {
        notBeforeNanos = host.services().nanos() + (RETRY_NANOS << Math.min(failures++, MAX_DOUBLINGS));
    }

    // --- responses

    @SuppressWarnings("ReferenceEquality") // a replaced poll may equal its successor
    private void onResponse(Poll poll, @Nullable ChangesResponse response) {
        if (closed || outstanding != poll) {
            return;
        }
        outstanding = null;
        if (response == null || response.getPartitionsCount() != poll.cursors().size()) {
            behindSinceNanos = pendingBatches == 0 ? OptionalLong.empty() : behindSinceNanos;
            poll.cursors().forEach(cursor -> cursor.urgent = true);
            backOff();
            pollAfter(0);
            return;
        }
        long now = host.services().nanos();
        boolean informative = poll.request().getWaitMillis() == 0 || now - poll.sentNanos() >= RETRY_NANOS;
        hasBacklog = false;
        pendingBatches++; // keeps the next poll back until all partitions are handled
        for (int i = 0; i < poll.cursors().size() && !closed; i++) {
            ReplicaCursor cursor = poll.cursors().get(i);
            if (cursor.invalidations == poll.invalidations()[i]) {
                informative |= handle(poll, cursor, response.getPartitions(i));
            }
        }
        if (informative) {
            failures = 0;
            notBeforeNanos = poll.sentNanos() + paceAfter(response);
        } else {
            backOff(); // the member cannot let polls wait at the moment
        }
        feed.reads().startReads();
        onBatchEnded();
        if (pendingBatches > 0) {
            behindSinceNanos = OptionalLong.of(behindSinceNanos.orElse(now));
            pollAfter(SLOW_READ_NANOS);
        }
    }

    private long paceAfter(ChangesResponse response) {
        long pace = PACE_NANOS;
        for (int i = 0; i < response.getPartitionsCount() && !hasBacklog; i++) {
            pace += PACE_PER_KEY_NANOS * response.getPartitions(i).getKeysCount();
        }
        return Math.min(pace, MAX_PACE_NANOS);
    }

    /** Returns true if the partition had something to report. */
    private boolean handle(Poll poll, ReplicaCursor cursor, PartitionChanges changes) {
        PartitionChanges.Status status = changes.getStatus();
        if (status == PartitionChanges.Status.INVALID_POSITION) {
            cursor.invalidate();
            feed.scans().onPositionLost(cursor.partition);
            return true;
        }
        boolean partial = status == PartitionChanges.Status.PARTIAL;
        cursor.refused = !partial && status != PartitionChanges.Status.COMPLETE;
        if (cursor.refused) {
            return false;
        }
        hasBacklog |= partial;
        if (changes.getKeysCount() == 0) {
            advance(poll, cursor, changes);
            return partial;
        }
        deliver(poll, cursor, changes);
        return true;
    }

    /** <b>Must</b>: the cursor advances only after delivery. Otherwise a token skips changes. */
    private void deliver(Poll poll, ReplicaCursor cursor, PartitionChanges changes) {
        int invalidations = cursor.invalidations;
        long bytes = changes.getSerializedSize() + (long) FeedMessages.reportBytes(0) * changes.getKeysCount();
        cursor.busy = true;
        pendingBatches++;
        pendingBytes += bytes;
        ReportBatch.Reporter reporter = new ReportBatch.Reporter(storeId, journalId, changes.getPosition());
        ReportBatch batch = new ReportBatch(cursor.partition.number(), reporter, false, delivered -> {
            pendingBytes -= bytes;
            if (cursor.invalidations == invalidations && delivered) {
                cursor.busy = false;
                changed = true;
                advance(poll, cursor, changes);
                feed.consumer().onCursorAdvanced();
            } else if (cursor.invalidations == invalidations) {
                hasBacklog = true;
                host.loop().schedule(RETRY_NANOS, () -> retry(cursor, invalidations));
            }
            onBatchEnded();
        });
        if (host.hasRoomForReports()) {
            changes.getKeysList().forEach(key -> feed.reads().add(batch, key));
        } else {
            batch.fail();
        }
        batch.seal();
    }

    private void retry(ReplicaCursor cursor, int invalidations) {
        if (cursor.invalidations == invalidations) {
            cursor.busy = false;
            cursor.urgent = true;
            wake();
        }
    }

    private void advance(Poll poll, ReplicaCursor cursor, PartitionChanges changes) {
        boolean moved = changes.getPosition() > cursor.position;
        cursor.position = changes.getPosition();
        PartitionCursor partition = cursor.partition;
        if (changes.getStatus() == PartitionChanges.Status.PARTIAL) {
            cursor.urgent = true;
            if (moved) {
                feed.rounds().excuseDelay();
            }
        } else {
            partition.raiseFloor(changes.getCoverage());
            if (poll.request().getIncludeUnapplied() && poll.epoch() >= partition.changedEpoch) {
                feed.rounds().onDelivered(cursor, poll.round(), changes.getLeader());
            }
            if (partition.scan != null) {
                partition.scan.onDelivered(cursor, poll.number());
            }
        }
    }

    private void onBatchEnded() {
        if (--pendingBatches > 0) {
            pollAfter(SLOW_READ_NANOS);
            return;
        }
        if (!hasBacklog) {
            behindSinceNanos = OptionalLong.empty();
        }
        pollAfter(0);
    }

    void close() {
        closed = true;
        if (timer != null) {
            timer.cancel();
        }
        if (outstanding != null) {
            host.client().cancelPoll(storeId, feed.id());
        }
    }
}
