package io.kvcluster.operator.security;

import io.kvcluster.crd.Access;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Security;
import io.kvcluster.crd.SecurityState;
import io.kvcluster.operator.nodeadmin.SecurityReport;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.SpecRules;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.CommonEntries;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.Credentials;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The input of all decisions in this package.
 *
 * @param spec the effective spec; empty if none was ever valid, or the cluster is being deleted
 * @param tokens the Secrets that access rules name, by name
 * @param lastNode the content of the Secret NAME-node; if that was lost, the last content that this process saw
 * @param signingKeys present if a rule names a ServiceAccount
 * @param request the value of the annotation kvcluster.io/renew
 */
record Situation(
        KvCluster cluster,
        Optional<KvClusterSpec> spec,
        Optional<Security> grants,
        Policy policy,
        Pods pods,
        Slot<Authorities> ca,
        Slot<NodeSecret> node,
        Slot<Credentials> admin,
        Slot<Credentials> trust,
        SortedMap<String, Slot<TokenFiles>> tokens,
        Optional<NodeSecret> lastNode,
        References references,
        Optional<ServiceAccountKeys.Result> signingKeys,
        Optional<String> request,
        SecurityDefaults defaults,
        Instant now) {
    static Optional<String> renewalRequest(KvCluster cluster) {
        return Optional.ofNullable(cluster.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(Security.RENEW_ANNOTATION));
    }

    /**
     * Returns the settings that decide who has access. <b>Must</b>: an error elsewhere in the spec delays no revocation.
     *
     * @return empty if the published rules must stay, because the last valid spec could bring back a revoked one
     */
    static Optional<Security> grants(KvCluster cluster, Optional<KvClusterSpec> spec, Optional<NodeSecret> lastNode) {
        KvClusterSpec applied = cluster.getSpec();
        if (spec.isEmpty()) {
            return Optional.empty();
        }
        return spec.get().equals(applied)
                        || SpecRules.hasValidSecurity(cluster.getMetadata().getName(), applied, spec.get())
                ? Optional.of(applied.security())
                : spec.filter(_ -> lastNode.isEmpty()).map(KvClusterSpec::security);
    }

    ClusterKey key() {
        return ClusterKey.of(cluster);
    }

    List<Access> rules() {
        return grants.map(Security::access).orElse(List.of());
    }

    List<AccessRule> publishedRules() {
        return lastNode.map(secret -> secret.settings().getAccessList()).orElse(List.of());
    }

    /** Returns the published rules that stay because the spec has no valid ones. Their Secrets are still followed. */
    List<AccessRule> retainedRules() {
        return grants.isPresent()
                ? List.of()
                : publishedRules().stream()
                        .filter(rule -> AccessRules.isRetained(this, rule))
                        .toList();
    }

    /** Returns whether the modes and the stage must stay as they are. Certificates and rules are updated regardless. */
    boolean isFrozen() {
        return spec.map(KvClusterSpec::paused).orElse(true);
    }

    /** Empty while the objects must keep the entries that they have. */
    Optional<CommonEntries> commonEntries() {
        return spec.filter(_ -> !isFrozen()).map(CommonEntries::of);
    }

    boolean isRequested(String renewal) {
        return request.equals(Optional.of(renewal));
    }

    /** Once a cluster has the volume, it keeps it. */
    boolean hasVolume() {
        return lastNode.isPresent() || pods.anyMounts();
    }

    /** Returns the stage that the pods use or are about to load. */
    PeerTlsStage stage() {
        return lastNode.map(secret -> secret.settings().getPeerTls())
                .orElseGet(() -> Stages.of(this).toPublish());
    }

    Optional<SecurityState> previousStatus() {
        return Optional.ofNullable(cluster.getStatus()).map(KvClusterStatus::security);
    }

    /** Returns whether the pod is up and uses the published revision. */
    boolean isUpdated(PodView pod) {
        return currentReport(pod).isPresent();
    }

    Optional<SecurityReport> currentReport(PodView pod) {
        return node.content()
                .flatMap(secret -> Pods.reportAt(pod, secret.settings().getRevision()));
    }

    /** Returns the pods that a change of certificates must wait for. Those without TLS use no certificates. */
    SortedSet<String> outdatedPods() {
        return pods.except(pod -> !Pods.mounts(pod) || isUpdated(pod));
    }

    @Override
    public String toString() {
        return key() + " at " + now;
    }
}
