package io.kvcluster.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Batches reads for ReadIndex. Each round is one leadership check with a quorum. A read joins the next round, never one
 * in flight, because the responses to that round may predate the read.
 */
final class ReadRounds {
    private static final int MAX_IN_FLIGHT = 2;

    private record Round(long number, long index, long begunAt, List<Long> tokens) {}

    private final ArrayDeque<Round> inFlight = new ArrayDeque<>();
    private List<Long> nextRound = new ArrayList<>();
    private long latest;

    void add(long token) {
        nextRound.add(token);
    }

    long latest() {
        return latest;
    }

    /**
     * Starts a round for the waiting reads, unless the limit of rounds in flight is reached.
     *
     * @param index the read index of the round
     */
    void begin(long index, long now) {
        if (!nextRound.isEmpty() && inFlight.size() < MAX_IN_FLIGHT) {
            inFlight.add(new Round(++latest, index, now, nextRound));
            nextRound = new ArrayList<>();
        }
    }

    /**
     * Whether a round has waited for a full tick. Under load, some round has always started just before the current
     * tick.
     */
    boolean isLate(long now) {
        return !inFlight.isEmpty() && inFlight.element().begunAt() < now - 1;
    }

    /** Releases the reads of confirmed rounds. */
    void releaseConfirmed(LongPredicate confirmed, RaftState state) {
        while (!inFlight.isEmpty() && confirmed.test(inFlight.element().number())) {
            Round round = inFlight.remove();
            state.emit(new Effect.Readable(round.index(), round.tokens()));
        }
    }

    List<Long> all() {
        List<Long> all = new ArrayList<>();
        inFlight.forEach(round -> all.addAll(round.tokens()));
        all.addAll(nextRound);
        return all;
    }
}
