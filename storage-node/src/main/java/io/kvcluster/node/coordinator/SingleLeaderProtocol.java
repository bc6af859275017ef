package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.ring.Ring;

/**
 * Serves a partition in single-leader mode. A follower refuses a write and names the leader, unless the request asks for forwarding or the
 * partition is moving or changing its mode. Reads below level quorum return what the local replica has applied.
 */
final class SingleLeaderProtocol implements Protocol {
    private final ReplicaSet.NodeServices node;
    private final GroupLeaders groups;
    private final Protocol quorums;

    SingleLeaderProtocol(ReplicaSet.NodeServices node, GroupLeaders groups, Protocol quorums) {
        this.node = node;
        this.groups = groups;
        this.quorums = quorums;
    }

    @Override
    public void serve(Execution execution, Ring ring) {
        boolean read = execution.command() instanceof Command.Get;
        if (read && !execution.isForLeader() && !execution.isOwned() && isWeak(execution.level())) {
            quorums.serve(execution, ring);
        } else {
            boolean settled = ring.hasSingleLeader(execution.partition()) && !ring.moves(execution.partition());
            boolean leaderOnly =
                    !read && settled && !execution.command().request().forwardToLeader();
            new LeaderRequest(execution, node, groups, leaderOnly).start();
        }
    }

    private static boolean isWeak(ConsistencyLevel level) {
        return switch (level) {
            case LOCAL, ONE, EVENTUAL -> true;
            case QUORUM, ALL, STRONG -> false;
        };
    }
}
