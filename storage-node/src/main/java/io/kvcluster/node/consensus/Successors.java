package io.kvcluster.node.consensus;

import io.kvcluster.raft.RaftMembers;
import java.util.List;
import java.util.Optional;

/** Chooses the targets of leadership transfers, round-robin. */
final class Successors {
    private final RaftContext context;
    private int attempts;

    Successors(RaftContext context) {
        this.context = context;
    }

    boolean hasAny(RaftMembers members) {
        return !of(members).isEmpty();
    }

    Optional<String> next(RaftMembers members) {
        List<String> others = of(members);
        return others.isEmpty() ? Optional.empty() : Optional.of(others.get(attempts++ % others.size()));
    }

    private List<String> of(RaftMembers members) {
        return members.sets().getLast().voters().stream()
                .filter(peer ->
                        !peer.equals(context.storeId()) && context.peers().isLinked(peer))
                .toList();
    }
}
