package io.kvcluster.node.consensus;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.raft.Term;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** One share's undecided proposals. Confined to the share's loop. */
final class Proposals {
    private record Proposed(EntryPart entry, Proposal proposal) {}

    private final Loop loop;

    /** Those that the log has not appended yet, in order. */
    private final Queue<Proposed> pending = new ArrayDeque<>();

    private final Map<Long, Proposed> waiting = new LinkedHashMap<>();

    Proposals(Loop loop) {
        this.loop = loop;
    }

    boolean isEmpty() {
        return waiting.isEmpty() && pending.isEmpty();
    }

    void add(EntryPart entry, Proposal proposal) {
        pending.add(new Proposed(entry, proposal));
    }

    /** The log has appended an entry, which may be the oldest pending proposal. */
    void appended(EntryPart entry) {
        if (!pending.isEmpty() && pending.element().entry() == entry) {
            waiting.put(entry.index, pending.remove());
        }
    }

    boolean isWaiting(long index) {
        return waiting.containsKey(index);
    }

    /** Forgets proposals whose clients have stopped waiting: they hold the values in memory. */
    void dropAbandoned() {
        waiting.values().removeIf(proposed -> proposed.proposal().isAbandoned());
    }

    /** The term has ended, so the log will never append the pending proposals. */
    void losePending() {
        for (Proposed lost = pending.poll(); lost != null; lost = pending.poll()) {
            lost.proposal().lost();
        }
    }

    /** The index and term identify an entry, even if this replica truncated it and received it again. */
    void decided(long index, Term committed) {
        Proposed own = waiting.isEmpty() ? null : waiting.remove(index);
        if (own == null) {
            return;
        }
        if (committed.equals(own.entry().entry.term())) {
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

    /** Reports an unknown outcome for the pending proposals, whose share has closed. */
    void forgetPending() {
        pending.forEach(gone -> loop.post(gone.proposal()::unknown));
        pending.clear();
    }
}
