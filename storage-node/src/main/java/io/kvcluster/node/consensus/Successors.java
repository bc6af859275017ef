package io.kvcluster.node.consensus;

import io.kvcluster.raft.RaftMembers;
import java.util.List;
import java.util.Optional;

/** Chooses the targets of leadership transfers, round-robin. Members that warm up are the last resort. */
final class Successors {
    private static final int ATTEMPTS_WITH_WARM_MEMBERS = 4;

    private final RaftContext context;
    private int attempts;

    Successors(RaftContext context) {
        this.context = context;
    }

    boolean hasAny(RaftMembers members) {
        return !of(members).isEmpty();
    }

    Optional<String> next(RaftMembers members) {
        List<String> all = of(members);
        List<String> warm =
                all.stream().filter(peer -> !context.peers().isWarmingUp(peer)).toList();
        List<String> others = warm.isEmpty() || attempts >= ATTEMPTS_WITH_WARM_MEMBERS ? all : warm;
        return others.isEmpty() ? Optional.empty() : Optional.of(others.get(attempts++ % others.size()));
    }

    private List<String> of(RaftMembers members) {
        return members.sets().getLast().voters().stream()
                .filter(peer ->
                        !peer.equals(context.storeId()) && context.peers().isLinked(peer))
                .toList();
    }
}
