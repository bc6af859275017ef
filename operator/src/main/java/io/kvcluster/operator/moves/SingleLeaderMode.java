package io.kvcluster.operator.moves;

import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the ring should use single-leader mode. <b>Must</b>: releases without Raft reject such a ring and
 * keep accepting quorum writes, so the mode starts only after every member has reported Raft support.
 */
public final class SingleLeaderMode {
    private SingleLeaderMode() {}

    /** Returns whether the pod has reported Raft support. */
    public static boolean isSupportedBy(PodView pod) {
        return pod.report()
                .filter(nodeReport -> nodeReport.moves().groups().isPresent())
                .isPresent();
    }

    /** <b>Must</b>: a restore runs leaderless, because a leader trusts its own replica, which the import may not have reached. */
    static boolean isRequested(KvClusterSpec spec, Ring ring) {
        return spec.ledByOne() && !ring.isLoading();
    }

    static boolean isWanted(Observation observation, Ring ring, List<Wait> waits) {
        boolean requested = isRequested(observation.spec(), ring);
        if (!requested || ring.table().getMode() == Mode.SINGLE_LEADER) {
            return requested;
        }
        Optional<Member> missing = ring.members().stream()
                .filter(member -> !member.getDiskGone())
                .filter(member -> observation
                        .pod(member.getName())
                        .filter(SingleLeaderMode::isSupportedBy)
                        .isEmpty())
                .findFirst();
        missing.ifPresent(member -> waits.add(new Wait(
                Check.CHANGE_HELD,
                "KvCluster/" + observation.key().name(),
                "the cluster stays leaderless until every member is up and supports mode SingleLeader; "
                        + member.getName() + " has not reported support",
                "set spec.image to a release that supports SingleLeader, and make sure that the pod is running")));
        return missing.isEmpty();
    }
}
