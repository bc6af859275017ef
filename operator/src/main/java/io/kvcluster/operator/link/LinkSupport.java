package io.kvcluster.operator.link;

import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.ReleaseSupport;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.ring.Ring;
import java.util.Comparator;
import java.util.Optional;

/**
 * <b>Must</b>: earlier releases reject a ring that has a link or is read-only, and keep serving under the previous one.
 * Such a ring is therefore written only once every member is known to support it.
 */
public final class LinkSupport {
    private LinkSupport() {}

    /** Returns whether releases without links reject this ring. */
    public static boolean isRequiredBy(Ring ring) {
        return ring.link().exists() || ring.isReadOnly();
    }

    /** Returns a wait if a member may lack support. */
    static Optional<Wait> ofMembers(Observation observation, Ring ring, String field) {
        return ReleaseSupport.firstWithout(
                        observation, ring, report -> report.link().supported())
                .filter(_ -> !isRequiredBy(ring))
                .map(member -> missing(field, member));
    }

    /** Returns the name of a member that may reject a ring with a drain request. */
    static Optional<String> lacksDrainRequests(Observation observation, Ring ring) {
        return ReleaseSupport.firstWithout(
                observation, ring, report -> report.link().supportsDrainRequests());
    }

    /** Returns a wait if a pod of a new secondary lacks support. */
    public static Optional<Wait> ofFirstMembers(Observation observation) {
        return unsupportedPod(observation).map(pod -> missing("spec.link", pod));
    }

    /** The operator learns an image's release from the first pod that runs it. The rollout then stops at that pod. */
    static Optional<Wait> downgrade(Observation observation, Ring ring) {
        return unsupportedPod(observation)
                .filter(_ -> isRequiredBy(ring))
                .map(pod -> new Wait(
                        Check.CHANGE_HELD,
                        "spec.image",
                        pod
                                + " runs a release without support for links and read-only clusters, so it cannot serve in this cluster",
                        "revert spec.image; before a downgrade, remove spec.link and set spec.readOnly to false"));
    }

    private static Optional<String> unsupportedPod(Observation observation) {
        return observation.pods().values().stream()
                .filter(pod -> pod.report()
                        .filter(report -> report.hasStore() && !report.link().supported())
                        .isPresent())
                .map(PodView::name)
                .min(Comparator.naturalOrder());
    }

    private static Wait missing(String field, String pod) {
        return new Wait(
                Check.LINK_NOT_SUPPORTED,
                field,
                field + " is not in effect, because " + pod + " has not reported support for it",
                "set spec.image to a release that supports links, and make sure that the pod is running");
    }
}
