package io.kvcluster.raft;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The leader's view of one other member. */
final class Progress {
    private static final int MAX_RETRIES = 5;
    private static final int LARGE_BYTES = 256 << 10;

    /** The transport may delay messages of about this size in favour of smaller ones. */
    private static final int CONGESTION_BYTES = 60 << 10;

    private record Sent(long previous, long last, int bytes, long at) {}

    /** The last index that is known to be durable on the member. */
    private long matchIndex;

    /** As {@link #matchIndex}, from the responses of a member that was not restoring. */
    private long gaplessIndex;
    /** The index of the next entry to send. */
    private long nextIndex;
    /** Only one append is in flight until the leader has found where the two logs match. */
    private boolean probing = true;

    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
    private int inFlightBytes;
    /** Consecutive retransmissions without a response. */
    private int retries;
    /** The member has rejected a heartbeat that followed the appends in flight, so they are lost and not just slow. */
    private boolean dropped;

    /** The highest commit index and ReadIndex round sent to the member. */
    private long sentCommit;

    private long sentRound;
    private long lastSentAt;
    /** The ticks of the last two appends that carried entries. */
    private long entriesAt = Long.MIN_VALUE;

    private long entriesBefore = Long.MIN_VALUE;

    private long lastResponseAt;
    private long confirmedRound;

    private Message.ReplicaState replica = Message.ReplicaState.INITIAL;
    /** The match index at which an incomplete member is restored. */
    private long restoredAtIndex;
    /** The target of the state transfer in progress, if any. */
    private @Nullable LogPosition transferTarget;

    Progress(long nextIndex, long now) {
        this.nextIndex = nextIndex;
        this.lastResponseAt = now;
    }

    long matchIndex() {
        return matchIndex;
    }

    long gaplessIndex() {
        return gaplessIndex;
    }

    boolean isRestoring() {
        return replica.restoring();
    }

    long nextIndex() {
        return nextIndex;
    }

    long confirmedRound() {
        return confirmedRound;
    }

    @Nullable LogPosition transferTarget() {
        return transferTarget;
    }

    void startStateTransfer(LogPosition position) {
        transferTarget = position;
    }

    long generation() {
        return replica.generation();
    }

    boolean isComplete() {
        return replica.complete();
    }

    /** The data generation to declare restored because the member has caught up; 0 for none. */
    long restoredGeneration() {
        return !replica.complete() && matchIndex >= restoredAtIndex ? replica.generation() : 0;
    }

    long lastResponseAt() {
        return lastResponseAt;
    }

    boolean respondedWithin(int ticks, long now) {
        return now - lastResponseAt <= ticks;
    }

    // --- sending

    boolean canSend(RaftConfig config) {
        return probing
                ? inFlight.isEmpty()
                : inFlight.size() < config.maxInFlightAppends() && inFlightBytes < config.maxInFlightBytes();
    }

    boolean hasAppendsInFlight() {
        return !inFlight.isEmpty();
    }

    /** Whether the member may be silent only because its heartbeats wait behind large entries. */
    boolean isCongested(long now) {
        return inFlightBytes > CONGESTION_BYTES && !respondedWithin(1, now);
    }

    void sent(Message.Append append, int bytes, long now) {
        if (!append.entries().isEmpty()) {
            nextIndex = append.last() + 1;
            inFlight.add(new Sent(append.previous().index(), append.last(), bytes, now));
            inFlightBytes += bytes;
            entriesBefore = entriesAt;
            entriesAt = now;
        }
        recordSent(append.commit(), append.round(), now);
    }

    void recordSent(long commit, long round, long now) {
        sentCommit = Math.max(sentCommit, commit);
        sentRound = round;
        lastSentAt = now;
    }

    /** Records a leadership check, which carries no commit index and does not count as a heartbeat. */
    void recordConfirmSent(long round) {
        sentRound = round;
    }

    long sentRound() {
        return sentRound;
    }

    /**
     * Whether to send a heartbeat. A new commit index waits for the next tick, and one tick longer under load, because
     * the next append usually carries it.
     */
    boolean isHeartbeatDue(long commit, int heartbeatTicks, long now) {
        boolean moreEntries = entriesBefore >= now - 1;
        return (sentCommit < commit && now > lastSentAt && !moreEntries) || now - lastSentAt >= heartbeatTicks;
    }

    // --- responses

    /** Records a response. Returns false if it predates the member's latest data loss. */
    boolean recordResponse(Message.ReplicaState reported, long round, long lastIndex, long now) {
        if (reported.generation() < replica.generation()) {
            return false;
        }
        if (reported.generation() > replica.generation()) {
            matchIndex = 0;
            gaplessIndex = 0;
            restoredAtIndex = lastIndex;
            probeFrom(nextIndex);
        }
        replica = reported;
        lastResponseAt = now;
        confirmedRound = Math.max(confirmedRound, round);
        return true;
    }

    void appended(long index, boolean restoring) {
        gaplessIndex = restoring ? gaplessIndex : Math.max(gaplessIndex, index);
        matchIndex = Math.max(matchIndex, index);
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        while (!inFlight.isEmpty() && inFlight.element().last() <= matchIndex) {
            inFlightBytes -= inFlight.remove().bytes();
            probing = false;
            retries = 0;
            dropped = false;
        }
        if (transferTarget != null && matchIndex >= transferTarget.index()) {
            transferTarget = null;
        }
    }

    /**
     * Whether a rejection refers to an append that is still in flight. Earlier appends are rejected too, and acting on
     * each of those would resend the same entries repeatedly.
     */
    boolean awaits(long rejected) {
        if (inFlight.isEmpty()) {
            return true;
        }
        for (Sent sent : inFlight) {
            if (sent.previous() == rejected) {
                return true;
            }
        }
        return false;
    }

    /** Records a rejection that no append in flight {@link #awaits}. */
    void rejectedOtherMessage(long previous) {
        dropped |= !inFlight.isEmpty() && inFlight.getLast().last() == previous;
    }

    boolean hasDroppedAppends() {
        return dropped;
    }

    /** Resumes in probing mode from this index. */
    void probeFrom(long from) {
        nextIndex = Math.max(matchIndex + 1, from);
        probing = true;
        dropped = false;
        inFlight.clear();
        inFlightBytes = 0;
    }

    /** Resends immediately and resets the backoff. */
    void linkLost() {
        retries = 0;
        resend();
    }

    /** Resends unacknowledged entries with exponential backoff, so that a busy member does not get more work. */
    void retry(int ticks, long now) {
        // Large entries are more often slow than lost, and a second copy would slow the link further.
        int doublings = Math.max(retries, inFlightBytes > LARGE_BYTES && !dropped ? 2 : 0);
        if (!inFlight.isEmpty() && now - inFlight.element().at() > (long) ticks << doublings) {
            retries = Math.min(retries + 1, MAX_RETRIES);
            resend();
        }
    }

    /**
     * Resumes from the oldest unacknowledged append. Resuming from {@link #matchIndex} would be wrong for a new leader,
     * where it is still 0 and would force a state transfer.
     */
    private void resend() {
        probeFrom(inFlight.isEmpty() ? nextIndex : inFlight.element().previous() + 1);
    }
}
