package io.kvcluster.operator.security;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.SecurityReport;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.ResourceReader;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.PodSecurity;
import io.kvcluster.proto.security.SecurityStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The StatefulSets, PVCs and pods of a cluster, and the security state that each pod has reported. */
record Pods(List<StatefulSet> statefulSets, List<PersistentVolumeClaim> claims, List<PodView> views) {
    /** @param states by pod UID */
    static Pods of(ResourceReader resources, Map<String, WatchState> states) {
        return new Pods(
                resources.all(StatefulSet.class),
                resources.all(PersistentVolumeClaim.class),
                resources.all(Pod.class).stream()
                        .filter(pod ->
                                Labels.NODE.equals(pod.getMetadata().getLabels().get(Labels.COMPONENT)))
                        .map(pod -> new PodView(
                                pod,
                                Optional.ofNullable(states.get(pod.getMetadata().getUid()))))
                        .sorted(Comparator.comparing(PodView::name))
                        .toList());
    }

    boolean isEmpty() {
        return statefulSets.isEmpty() && views.isEmpty();
    }

    /** Returns whether the cluster has ever had its Secrets. */
    boolean anyMounts() {
        return views.stream().anyMatch(Pods::mounts)
                || statefulSets.stream()
                        .anyMatch(set -> PodSecurity.isMountedIn(
                                set.getSpec().getTemplate().getSpec()));
    }

    /** Returns the names of the pods that exist or should exist. */
    SortedSet<String> expected() {
        SortedSet<String> names = new TreeSet<>();
        views.forEach(pod -> names.add(pod.name()));
        for (StatefulSet set : statefulSets) {
            IntStream.range(0, set.getSpec().getReplicas())
                    .forEach(ordinal -> names.add(Names.pod(set.getMetadata().getName(), ordinal)));
        }
        return names;
    }

    /** Returns the expected pods that do not meet a condition, including the missing ones. */
    SortedSet<String> except(Predicate<PodView> condition) {
        SortedSet<String> names = expected();
        views.stream().filter(condition).forEach(pod -> names.remove(pod.name()));
        return names;
    }

    boolean all(Predicate<PodView> condition) {
        return except(condition).isEmpty();
    }

    /** Returns the last report of each pod that has sent one over TLS. */
    Stream<SecurityStatus> authenticatedReports() {
        return views.stream()
                .flatMap(pod -> lastReport(pod).stream())
                .filter(SecurityReport::overTls)
                .map(SecurityReport::status);
    }

    static boolean mounts(PodView pod) {
        return PodSecurity.isMountedIn(pod.pod().getSpec());
    }

    /** Returns the report of a pod that is up and uses this revision. */
    static Optional<SecurityReport> reportAt(PodView pod, long revision) {
        return pod.report()
                .map(NodeReport::security)
                .filter(report -> report.status().getRevision() == revision);
    }

    static Optional<SecurityReport> lastReport(PodView pod) {
        return pod.state().flatMap(WatchState::report).map(NodeReport::security);
    }
}
