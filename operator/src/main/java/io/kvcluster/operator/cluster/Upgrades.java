package io.kvcluster.operator.cluster;

import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.rollout.Rollout;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.Ring;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares the releases of the pods with the ring's protocol level (ADR 63). */
record Upgrades(Observation observation) {
    /**
     * Returns a wait if the cluster is older than the previous release. <b>Must</b>: it can then only be stopped, because
     * a pod that got the new template could not link with the others.
     */
    Optional<Wait> olderCluster() {
        return unsupported()
                .filter(report -> report.ringEpoch() > 0 && mayBeOlder())
                .findFirst()
                .map(report -> new Wait(
                        Check.UNSUPPORTED_RELEASE,
                        "Pod/" + report.name(),
                        report.name() + " runs a build before " + ProtocolLevel.OLDEST_RELEASE + " (peer protocol "
                                + report.protocolMax() + "), so this operator changes no pod of the cluster",
                        ProtocolLevel.UPGRADE_ROUTES));
    }

    /** Returns a wait while the pods that serve could belong to such a cluster. Their template must stay until then. */
    Optional<Wait> unknownRelease() {
        return Optional.of(new Wait(
                        Check.RELEASE_UNKNOWN,
                        "KvCluster/" + observation.key().name(),
                        "the pod template stays until a pod has reported its release",
                        "make sure that the operator can reach the pods. If they run a build before "
                                + ProtocolLevel.OLDEST_RELEASE + ", " + ProtocolLevel.UPGRADE_ROUTES))
                .filter(_ -> observation.ring().isPresent()
                        && mayBeOlder()
                        && !observation.spec().stopped()
                        && lastReports().findAny().isEmpty()
                        && observation.pods().values().stream().anyMatch(PodView::isReady));
    }

    /** Returns a wait if a pod cannot be a member. Its rollout stops there, and can be reverted. */
    Optional<Wait> outdatedPod() {
        return unsupported()
                .findFirst()
                .map(
                        report -> new Wait(
                                Check.UNSUPPORTED_RELEASE,
                                "Pod/" + report.name(),
                                report.name() + " supports peer protocol " + report.protocolMax()
                                        + ", but the cluster needs " + level().version(),
                                "set spec.image to a current release; to return to an earlier one, restore a backup into a new cluster"));
    }

    /** Returns the level to record once a rollout has finished. A member that is down could still run the previous release. */
    Optional<ProtocolLevel> raisedLevel(Ring ring) {
        List<Optional<NodeReport>> reports = ring.members().stream()
                .filter(member -> !member.getDiskGone())
                .map(observation::report)
                .toList();
        return Optional.of(ProtocolLevel.commonTo(reports.stream()
                        .mapToInt(report -> report.map(NodeReport::protocolMax).orElse(0))))
                .filter(common -> common.version() > ring.level().version()
                        && !reports.isEmpty()
                        && reportsBelow(common).findAny().isEmpty()
                        && Rollout.next(observation) instanceof Rollout.UpToDate);
    }

    private Stream<NodeReport> reportsBelow(ProtocolLevel level) {
        return lastReports().filter(report -> report.hasStore() && !level.admits(report.protocolMax()));
    }

    private Stream<NodeReport> unsupported() {
        return reportsBelow(level());
    }

    private ProtocolLevel level() {
        return observation.ring().map(Ring::level).orElse(ProtocolLevel.OLDEST);
    }

    private boolean mayBeOlder() {
        return level().equals(ProtocolLevel.OLDEST);
    }

    private Stream<NodeReport> lastReports() {
        return observation.pods().values().stream()
                .sorted(Comparator.comparing(PodView::name))
                .flatMap(pod -> pod.state().flatMap(WatchState::report).stream());
    }
}
