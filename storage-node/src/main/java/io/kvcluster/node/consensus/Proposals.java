package io.kvcluster.node.consensus;

import io.kvcluster.node.seams.Loop;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** This replica's undecided proposals. Confined to the partition's loop. */
final class Proposals {
    private record Proposed(RaftEntry entry, Proposal proposal) {}

    private final Loop loop;
    private final Map<Long, Proposed> waiting = new TreeMap<>();

    Proposals(Loop loop) {
        this.loop = loop;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void add(long index, RaftEntry entry, Proposal proposal) {
        waiting.put(index, new Proposed(entry, proposal));
    }

    boolean isWaiting(long index) {
        return waiting.containsKey(index);
    }

    /** Forgets proposals whose clients have stopped waiting: they hold the values in memory. */
    void dropAbandoned() {
        waiting.values().removeIf(proposed -> proposed.proposal().isAbandoned());
    }

    /** Removes a proposal that the core refused. */
    void withdraw(long index) {
        waiting.remove(index);
    }

    /** The index and term identify an entry, even if this replica truncated it and received it again. */
    void decided(long index, RaftEntry committed) {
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

    /** Reports an unknown outcome for the proposals up to the index, whose entries are no longer available. */
    void forget(long upTo) {
        for (Long index : List.copyOf(waiting.keySet())) {
            Proposed gone = index <= upTo ? waiting.remove(index) : null;
            if (gone != null) {
                loop.post(gone.proposal()::unknown);
            }
        }
    }
}
