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
    private static final int MOST_UNDER_WAY = 2;

    private record Round(long number, long index, long begunAt, List<Long> tokens) {}

    private final ArrayDeque<Round> underWay = new ArrayDeque<>();
    private List<Long> gathering = new ArrayList<>();
    private long latest;

    void add(long token) {
        gathering.add(token);
    }

    /** Adds to the round that was begun last, which no read may do. */
    void joinLatest(long token) {
        if (underWay.isEmpty()) {
            add(token);
        } else {
            underWay.getLast().tokens().add(token);
        }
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
        if (!gathering.isEmpty() && underWay.size() < MOST_UNDER_WAY) {
            underWay.add(new Round(++latest, index, now, gathering));
            gathering = new ArrayList<>();
        }
    }

    /**
     * Whether a round has waited for a full tick. Under load, some round has always started just before the current
     * tick.
     */
    boolean isLate(long now) {
        return !underWay.isEmpty() && underWay.element().begunAt() < now - 1;
    }

    /** Releases the reads of confirmed rounds. */
    void answer(LongPredicate confirmed, Group group) {
        while (!underWay.isEmpty() && confirmed.test(underWay.element().number())) {
            Round round = underWay.remove();
            group.ask(new Effect.Readable(round.index(), round.tokens()));
        }
    }

    List<Long> all() {
        List<Long> all = new ArrayList<>();
        underWay.forEach(round -> all.addAll(round.tokens()));
        all.addAll(gathering);
        return all;
    }
}
