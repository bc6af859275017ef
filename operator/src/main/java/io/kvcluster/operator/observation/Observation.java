package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.SecuritySetup;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An immutable snapshot of a cluster's Kubernetes objects and node reports.
 *
 * @param spec the effective spec, without the settings that {@link HeldSettings} holds back
 * @param ringMap the ring ConfigMap, if it exists
 * @param restoreMap the ConfigMap of the restore plan, if it exists
 * @param memberRing the newest ring that a member uses; fetched only if it is newer than the ConfigMap's
 * @param supportingObjects the Services, ServiceAccount, PodDisruptionBudget and NetworkPolicy
 * @param pods storage pods by name
 * @param security the effect of the security state on the cluster's objects
 * @param watchedSince when this process started watching the nodes
 */
public record Observation(
        KvCluster cluster,
        EffectiveSpec effectiveSpec,
        KvClusterSpec spec,
        PodLayout layout,
        Optional<ConfigMap> ringMap,
        Optional<ConfigMap> restoreMap,
        RingRecord record,
        Optional<Ring> memberRing,
        List<HasMetadata> supportingObjects,
        List<StatefulSet> statefulSets,
        Map<String, PodView> pods,
        List<PersistentVolumeClaim> claims,
        KubernetesEnvironment environment,
        SecuritySetup security,
        Optional<Instant> watchedSince,
        Instant now) {
    /** Time for the kubelet to mark a pod as ready after its warm-up. */
    private static final Duration READINESS_DELAY = Duration.ofSeconds(15);

    public Observation {
        supportingObjects = List.copyOf(supportingObjects);
        statefulSets = List.copyOf(statefulSets);
        pods = Map.copyOf(pods);
        claims = List.copyOf(claims);
    }

    /** Returns this observation with a hypothetical spec, for previews. */
    public Observation withSpec(KvClusterSpec other) {
        return new Observation(
                cluster,
                effectiveSpec,
                other,
                PodLayout.of(key().name(), other, ring(), claims),
                ringMap,
                restoreMap,
                record,
                memberRing,
                supportingObjects,
                statefulSets,
                pods,
                claims,
                environment,
                security,
                watchedSince,
                now);
    }

    /** Returns the effective spec, including the settings that are held back. */
    public KvClusterSpec requestedSpec() {
        return effectiveSpec.spec().orElseThrow();
    }

    /** Returns the link status of each member that is up and has one, by store ID. */
    public Map<String, LinkStatus> linkReports() {
        Map<String, LinkStatus> reports = new TreeMap<>();
        ring().stream()
                .flatMap(ring -> ring.members().stream())
                .filter(member -> member.getState() != MemberState.REPLACED)
                .forEach(member -> report(member)
                        .flatMap(report -> report.link().status())
                        .ifPresent(status -> reports.put(member.getStoreId(), status)));
        return reports;
    }

    public ClusterKey key() {
        return ClusterKey.of(cluster);
    }

    /** Returns the current ring from the ConfigMap. */
    public Optional<Ring> ring() {
        return record.written();
    }

    public Optional<PodView> pod(String name) {
        return Optional.ofNullable(pods.get(name));
    }

    /** Returns whether the pod's PVC is terminating, so that its data is lost when the pod stops. */
    public boolean isPvcTerminating(String pod) {
        return claims.stream()
                .anyMatch(claim -> claim.getMetadata().getName().equals(Names.claim(pod))
                        && claim.getMetadata().getDeletionTimestamp() != null);
    }

    /**
     * Returns whether a file system resize is pending until the pod restarts. Drivers that resize online get {@code
     * patience} to do so first.
     */
    public boolean needsRestartToResize(PodView pod, Duration onlineResizeTimeout) {
        String created = pod.pod().getMetadata().getCreationTimestamp();
        return created != null
                && claims.stream()
                        .filter(claim -> claim.getMetadata().getName().equals(Names.claim(pod.name()))
                                && claim.getStatus() != null)
                        .flatMap(claim -> claim.getStatus().getConditions().stream())
                        .filter(condition -> "FileSystemResizePending".equals(condition.getType())
                                && "True".equals(condition.getStatus())
                                && condition.getLastTransitionTime() != null)
                        .map(condition -> Instant.parse(condition.getLastTransitionTime()))
                        .anyMatch(since -> Instant.parse(created).isBefore(since)
                                && !since.plus(onlineResizeTimeout).isAfter(now));
    }

    /**
     * Returns whether the pod's node warms up. This includes the time until the kubelet has noticed the end of the
     * warm-up, in which the unready pod would otherwise look like a failure. A node begins its warm-up only as a member.
     */
    public boolean isWarmingUp(PodView pod) {
        return pod.report()
                .filter(NodeReport::isServing)
                .filter(report -> report.warmingUp() || (!pod.isReady() && hasJustWarmedUp(pod)))
                .isPresent();
    }

    private boolean hasJustWarmedUp(PodView pod) {
        return cluster.getStatus() != null
                && cluster.getStatus().members().stream()
                        .anyMatch(old -> old.name().equals(pod.name()) && Boolean.TRUE.equals(old.warmingUp()))
                && pod.state()
                        .filter(state ->
                                state.steadySince().plus(READINESS_DELAY).isAfter(now))
                        .isPresent();
    }

    /** Returns the member's report if its pod is up and still has the member's store. */
    public Optional<NodeReport> report(Member member) {
        return pod(member.getName()).flatMap(PodView::report).filter(report -> report.hasStoreOf(member));
    }

    /**
     * Returns whether the member counts towards quorums: it is up with its own store and serves under the current or
     * the previous ring.
     *
     * <p>A ring is written only after every reachable member has its predecessor, and a member adopts a newer ring
     * before responding to a request under it. One epoch of lag is therefore transient, while two mean that the member
     * is not accepting rings.
     */
    public boolean isServing(Member member) {
        long epoch = ring().map(Ring::epoch).orElse(0L);
        return report(member).filter(NodeReport::isServing).isPresent()
                && pod(member.getName()).map(PodView::ringEpoch).orElse(0L) >= epoch - 1;
    }

    /** Returns whether the member serves and has reported the current ring. */
    private boolean isCurrent(Member member) {
        long epoch = ring().map(Ring::epoch).orElse(0L);
        return report(member)
                .filter(report -> report.isServing() && report.ringEpoch() >= epoch)
                .isPresent();
    }

    /** Returns whether the member's pod has a different store than the ring records. */
    public boolean hasLostStore(Member member) {
        return pod(member.getName())
                .flatMap(PodView::report)
                .filter(report -> report.hasOtherStoreThan(member))
                .isPresent();
    }

    /**
     * Returns whether the member serves under the current ring and a majority of the other such members can reach it,
     * so that it receives writes again.
     */
    public boolean isCaughtUp(Member member) {
        if (!isCurrent(member)) {
            return false;
        }
        List<NodeReport> others = ring().stream()
                .flatMap(ring -> ring.members().stream())
                .filter(other -> other.getIndex() != member.getIndex() && isCurrent(other))
                .flatMap(other -> report(other).stream())
                .toList();
        long hearing = others.stream().filter(report -> report.canReach(member)).count();
        return others.isEmpty() || 2 * hearing > others.size();
    }
}
