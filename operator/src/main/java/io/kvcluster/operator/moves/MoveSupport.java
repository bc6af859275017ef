package io.kvcluster.operator.moves;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether a member runs a release that supports partition moves, even while the member is down. */
final class MoveSupport {
    private MoveSupport() {}

    /**
     * The member's last report decides. Without one, there are two proofs. A release without moves rejects a ring in single-leader mode
     * or with a recovery record, so it cannot take part in such a cluster. And a pod behaves like any other pod with the same image.
     */
    static boolean isSupportedBy(Observation observation, Ring ring, Member member) {
        Optional<NodeReport> last = observation
                .pod(member.getName())
                .flatMap(PodView::state)
                .flatMap(WatchState::report)
                .filter(report -> report.hasStoreOf(member));
        if (last.isPresent()) {
            return last.get().moves().supported();
        }
        if (ring.table().getMode() == Mode.SINGLE_LEADER || ring.recoveryEpoch() > 0) {
            return true;
        }
        List<String> images = imagesOf(observation, member.getName());
        return !images.isEmpty()
                && observation.pods().values().stream()
                        .filter(pod -> pod.report()
                                .filter(report -> report.moves().supported())
                                .isPresent())
                        .anyMatch(pod -> images(pod.pod().getSpec()).equals(images));
    }

    /** A deleted pod is recreated from its StatefulSet's template. */
    private static List<String> imagesOf(Observation observation, String name) {
        return observation
                .pod(name)
                .map(pod -> images(pod.pod().getSpec()))
                .orElseGet(() -> observation.statefulSets().stream()
                        .filter(set -> Names.isPodOf(name, set.getMetadata().getName()))
                        .findFirst()
                        .map(set -> images(set.getSpec().getTemplate().getSpec()))
                        .orElse(List.of()));
    }

    /** Only the node's container: admission may add sidecars to pods. */
    private static List<String> images(@Nullable PodSpec spec) {
        return spec == null
                ? List.of()
                : spec.getContainers().stream()
                        .filter(container -> container.getName().equals(Names.CONTAINER))
                        .map(Container::getImage)
                        .toList();
    }
}
