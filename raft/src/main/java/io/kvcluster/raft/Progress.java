package io.kvcluster.raft;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The leader's view of one other member. */
final class Progress {
    private static final int MOST_RETRIES = 5;

    private record Sent(long previous, long last, int bytes, long at) {}

    /** The last index that is known to be durable on the member. */
    private long match;
    /** The index of the next entry to send. */
    private long next;
    /** Only one append is in flight until the leader has found where the two logs match. */
    private boolean probing = true;

    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
    private int inFlightBytes;
    /** Consecutive retransmissions without a response. */
    private int retries;

    /** The highest commit index and ReadIndex round sent to the member. */
    private long toldCommit;

    private long toldRound;
    private long spokenAt;
    /** The ticks of the last two appends that carried entries. */
    private long entriesAt = Long.MIN_VALUE;

    private long entriesBefore = Long.MIN_VALUE;

    private long heardAt;
    private long confirmedRound;

    private Message.Replica replica = Message.Replica.SOUND;
    /** The match index at which an incomplete member is restored. */
    private long wholeFrom;
    /** The target of the state transfer in progress, if any. */
    private @Nullable Place copy;

    Progress(long next, long now) {
        this.next = next;
        this.heardAt = now;
    }

    long match() {
        return match;
    }

    long next() {
        return next;
    }

    long confirmedRound() {
        return confirmedRound;
    }

    @Nullable Place copy() {
        return copy;
    }

    void copyFrom(Place place) {
        copy = place;
    }

    long life() {
        return replica.life();
    }

    boolean isWhole() {
        return replica.whole();
    }

    /** The data generation to declare restored because the member has caught up; 0 for none. */
    long heals() {
        return !replica.whole() && match >= wholeFrom ? replica.life() : 0;
    }

    long heardAt() {
        return heardAt;
    }

    boolean wasHeardWithin(int ticks, long now) {
        return now - heardAt <= ticks;
    }

    // --- sending

    boolean mayTake(RaftConfig config) {
        return probing
                ? inFlight.isEmpty()
                : inFlight.size() < config.inFlightAppends() && inFlightBytes < config.inFlightBytes();
    }

    void sent(Message.Append append, int bytes, long now) {
        if (!append.entries().isEmpty()) {
            next = append.last() + 1;
            inFlight.add(new Sent(append.previous().index(), append.last(), bytes, now));
            inFlightBytes += bytes;
            entriesBefore = entriesAt;
            entriesAt = now;
        }
        told(append.commit(), append.round(), now);
    }

    void told(long commit, long round, long now) {
        toldCommit = Math.max(toldCommit, commit);
        toldRound = round;
        spokenAt = now;
    }

    /** Records a leadership check, which carries no commit index and does not count as a heartbeat. */
    void asked(long round) {
        toldRound = round;
    }

    long toldRound() {
        return toldRound;
    }

    /**
     * Whether to send a heartbeat. A new commit index waits for the next tick, and one tick longer under load, because
     * the next append usually carries it.
     */
    boolean isDue(long commit, int beat, long now) {
        boolean moreEntries = entriesBefore >= now - 1;
        return (toldCommit < commit && now > spokenAt && !moreEntries) || now - spokenAt >= beat;
    }

    // --- responses

    /** Records a response. Returns false if it predates the member's latest data loss. */
    boolean heard(Message.Replica its, long round, long lastIndex, long now) {
        if (its.life() < replica.life()) {
            return false;
        }
        if (its.life() > replica.life()) {
            match = 0;
            wholeFrom = lastIndex;
            again(next);
        }
        replica = its;
        heardAt = now;
        confirmedRound = Math.max(confirmedRound, round);
        return true;
    }

    void appended(long index) {
        match = Math.max(match, index);
        next = Math.max(next, match + 1);
        while (!inFlight.isEmpty() && inFlight.element().last() <= match) {
            inFlightBytes -= inFlight.remove().bytes();
            probing = false;
            retries = 0;
        }
        if (copy != null && match >= copy.index()) {
            copy = null;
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

    /** Resumes in probing mode from this index. */
    void again(long from) {
        next = Math.max(match + 1, from);
        probing = true;
        inFlight.clear();
        inFlightBytes = 0;
    }

    /** Resends immediately and resets the backoff. */
    void linkLost() {
        retries = 0;
        repeat();
    }

    /** Resends unacknowledged entries with exponential backoff, so that a busy member does not get more work. */
    void retry(int ticks, long now) {
        if (!inFlight.isEmpty() && now - inFlight.element().at() > (long) ticks << retries) {
            retries = Math.min(retries + 1, MOST_RETRIES);
            repeat();
        }
    }

    /**
     * Resumes from the oldest unacknowledged append. Resuming from {@link #match} would be wrong for a new leader,
     * where it is still 0 and would force a state transfer.
     */
    private void repeat() {
        again(inFlight.isEmpty() ? next : inFlight.element().previous() + 1);
    }
}
