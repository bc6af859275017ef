package io.kvcluster.node.consensus;

import io.kvcluster.raft.Members;
import java.util.List;
import java.util.Optional;

/** Chooses the targets of leadership transfers, round-robin. */
final class Successors {
    private final GroupTies ties;
    private int asked;

    Successors(GroupTies ties) {
        this.ties = ties;
    }

    boolean hasAny(Members members) {
        return !of(members).isEmpty();
    }

    Optional<String> next(Members members) {
        List<String> others = of(members);
        return others.isEmpty() ? Optional.empty() : Optional.of(others.get(asked++ % others.size()));
    }

    private List<String> of(Members members) {
        return members.sets().getLast().voters().stream()
                .filter(peer -> !peer.equals(ties.storeId()) && ties.peers().isLinked(peer))
                .toList();
    }
}
