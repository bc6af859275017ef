package io.kvcluster.operator.cluster;

import io.kvcluster.operator.moves.RecoveryRequest;
import io.kvcluster.operator.moves.ReplacedStores;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.util.List;

/**
 * Reports pods that restarted with a different store on the same PVC. The fate of the old store is unknown, so the new
 * store does not count and replaces the old one only after an administrator confirms the loss.
 */
final class LostStores {
    private LostStores() {}

    static void plan(Observation observation, List<Wait> waits) {
        for (Ring ring : observation.ring().stream().toList()) {
            for (Member member : ring.members()) {
                if (member.getState() != MemberState.REPLACED
                        && observation.hasLostStore(member)
                        && !ReplacedStores.isReplaceable(observation, member)) {
                    waits.add(new Wait(
                            Check.STORE_LOST,
                            "Pod/" + member.getName(),
                            why(observation, ring, member),
                            remedy(observation, member) + "; " + RecoveryRequest.hint(observation)));
                }
            }
        }
    }

    private static String why(Observation observation, Ring ring, Member member) {
        String found = observation
                .pod(member.getName())
                .flatMap(PodView::report)
                .map(NodeReport::storeId)
                .orElse("another store");
        return member.getName() + " restarted with store " + found + ", but the ring expects store "
                + member.getStoreId() + ": its data is missing. Its "
                + ring.partitionsOf(member.getStoreId()).size()
                + " partitions each have one live replica fewer, because the empty store does not count";
    }

    private static String remedy(Observation observation, Member member) {
        return "reattach the volume of store " + member.getStoreId() + " to " + member.getName()
                + "; or, if the data is permanently lost, replace the member: "
                + ReplacedStores.replaceCommand(observation, member);
    }
}
