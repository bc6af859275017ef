package io.kvcluster.node.consensus;

import io.kvcluster.node.seams.Loop;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What this replica proposed, until it is known what became of it. On the partition's loop. */
final class Proposals {
    private record Proposed(HeldEntry entry, Proposal proposal) {}

    private final Loop loop;
    private final Map<Long, Proposed> waiting = new TreeMap<>();

    Proposals(Loop loop) {
        this.loop = loop;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void add(long index, HeldEntry entry, Proposal proposal) {
        waiting.put(index, new Proposed(entry, proposal));
    }

    boolean isWaiting(long index) {
        return waiting.containsKey(index);
    }

    /** Forgets proposals whose clients have stopped waiting: they hold the values in memory. */
    void dropAbandoned() {
        waiting.values().removeIf(proposed -> proposed.proposal().isAbandoned());
    }

    /** The core refused it. */
    void withdraw(long index) {
        waiting.remove(index);
    }

    /** At one index and in one term there is one entry, also when this replica gave it up and got it again. */
    void decided(long index, HeldEntry committed) {
        Proposed own = waiting.remove(index);
        if (own == null) {
            return;
        }
        if (committed.entry.term().equals(own.entry().entry.term())) {
            own.proposal().committed();
        } else {
            own.proposal().lost();
        }
    }

    /** Those up to the index were committed, or not: the entries are not here any more. */
    void forget(long upTo) {
        for (Long index : List.copyOf(waiting.keySet())) {
            Proposed gone = index <= upTo ? waiting.remove(index) : null;
            if (gone != null) {
                loop.post(gone.proposal()::unknown);
            }
        }
    }
}
