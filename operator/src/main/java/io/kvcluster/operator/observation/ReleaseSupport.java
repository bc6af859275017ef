package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides whether a member runs a release with a given feature, even while the member is down. */
public final class ReleaseSupport {
    private ReleaseSupport() {}

    /**
     * The member's last report decides. Without one, there are two proofs: the ring, and the report of another pod with
     * the same image.
     *
     * @param requiredByRing whether releases without the feature reject the current ring
     */
    public static boolean isSupportedBy(
            Observation observation, Member member, Predicate<NodeReport> feature, boolean requiredByRing) {
        Optional<NodeReport> last = observation
                .pod(member.getName())
                .flatMap(PodView::state)
                .flatMap(WatchState::report)
                .filter(report -> report.hasStoreOf(member));
        if (last.isPresent()) {
            return feature.test(last.get());
        }
        if (requiredByRing) {
            return true;
        }
        List<String> images = imagesOf(observation, member.getName());
        return !images.isEmpty()
                && observation.pods().values().stream()
                        .filter(pod -> pod.report().filter(feature).isPresent())
                        .anyMatch(pod -> images(pod.pod().getSpec()).equals(images));
    }

    /** Returns the name of a member that may lack the feature. Replaced members are exempt, because they never write again. */
    public static Optional<String> firstWithout(Observation observation, Ring ring, Predicate<NodeReport> feature) {
        return ring.members().stream()
                .filter(member -> member.getState() != MemberState.REPLACED && !member.getDiskGone())
                .filter(member -> !isSupportedBy(observation, member, feature, false))
                .map(Member::getName)
                .findFirst();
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
