package io.kvcluster.operator.moves;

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
public final class LedByOne {
    private LedByOne() {}

    /** Returns whether the pod has reported Raft support. */
    public static boolean isKnown(PodView pod) {
        return pod.report().filter(told -> told.moves().groups().isPresent()).isPresent();
    }

    static boolean isWanted(Observation world, Ring ring, List<Wait> waits) {
        if (!world.spec().ledByOne() || ring.table().getMode() == Mode.SINGLE_LEADER) {
            return world.spec().ledByOne();
        }
        Optional<Member> missing = ring.members().stream()
                .filter(member -> !member.getDiskGone())
                .filter(member ->
                        world.pod(member.getName()).filter(LedByOne::isKnown).isEmpty())
                .findFirst();
        missing.ifPresent(member -> waits.add(new Wait(
                Check.CHANGE_HELD,
                "KvCluster/" + world.key().name(),
                "the cluster stays leaderless until every member is up and supports mode SingleLeader; "
                        + member.getName() + " has not reported support",
                "set spec.image to a release that supports SingleLeader, and make sure that the pod is running")));
        return missing.isEmpty();
    }
}
