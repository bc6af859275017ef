package io.kvcluster.operator.security;

import static io.kvcluster.operator.resources.SecuritySetup.CLIENT_AUTH;
import static io.kvcluster.operator.resources.SecuritySetup.PEER_TLS;

import com.google.common.collect.Comparators;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Security;
import io.kvcluster.crd.SecurityState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The modes that a cluster should reach.
 *
 * <p><b>Must</b>: only an explicit value in the spec changes a mode, and the operator's defaults apply only to a new
 * cluster. Otherwise an upgrade of the operator could lock clients out, and an older manifest could open a cluster.
 *
 * @param ownPeerTls the value of peerTls, before clientAuth Required overrides it
 * @param hasReferences whether the spec names an object that the nodes receive through the volume
 */
record Policy(Security.ClientAuth clientAuth, Security.PeerTls ownPeerTls, boolean hasReferences) {

    /** @param spec empty to use only the recorded modes */
    static Policy of(
            KvCluster cluster,
            Optional<KvClusterSpec> spec,
            Pods pods,
            Optional<NodeSecret> secret,
            SecurityDefaults defaults) {
        Optional<KvClusterStatus> status = Optional.ofNullable(cluster.getStatus());
        boolean isNew = pods.isEmpty() && status.map(KvClusterStatus::ring).isEmpty();
        List<ObjectMeta> records = Stream.concat(
                        pods.statefulSets().stream().map(StatefulSet::getMetadata),
                        secret.stream()
                                .map(present -> new ObjectMetaBuilder()
                                        .withAnnotations(present.policy())
                                        .build()))
                .toList();
        Security.ClientAuth recorded = EnumText.highest(Security.ClientAuth.class, CLIENT_AUTH, records.stream())
                .orElse(isNew ? defaults.clientAuth() : Security.ClientAuth.DISABLED);
        Security.ClientAuth reported = status.map(KvClusterStatus::security)
                .map(SecurityState::clientAuth)
                .orElse(Security.ClientAuth.DISABLED);
        // A default of Required would restart the pods of an existing cluster.
        Security.PeerTls unrecorded = isNew || (defaults.peerTls() == Security.PeerTls.DISABLED && !pods.anyMounts())
                ? defaults.peerTls()
                : Security.PeerTls.AUTO;
        Security.PeerTls peerTls = EnumText.highest(Security.PeerTls.class, PEER_TLS, records.stream())
                .orElse(unrecorded);
        Optional<Security> security = spec.map(KvClusterSpec::security);
        return new Policy(
                security.map(Security::clientAuth)
                        .orElse(raisedByPvcs(Comparators.max(recorded, reported), CLIENT_AUTH, pods)),
                security.map(Security::peerTls).orElse(raisedByPvcs(peerTls, PEER_TLS, pods)),
                spec.filter(References::areNamedIn).isPresent());
    }

    /** Retained volumes keep the protection of their earlier cluster. No pod starts on a PVC that is being deleted. */
    private static <E extends Enum<E>> E raisedByPvcs(E mode, String annotation, Pods pods) {
        Stream<ObjectMeta> claims = pods.claims().stream()
                .map(PersistentVolumeClaim::getMetadata)
                .filter(claim -> claim.getDeletionTimestamp() == null);
        return Comparators.max(
                mode,
                EnumText.highest(mode.getDeclaringClass(), annotation, claims).orElse(mode));
    }

    /** <b>Must</b>: clientAuth Required implies peerTls Required, because the peer port bypasses authorization. */
    Security.PeerTls peerTls() {
        return clientAuth == Security.ClientAuth.REQUIRED ? Security.PeerTls.REQUIRED : ownPeerTls;
    }

    /** Returns whether a setting has no effect until the pods have the volume, which justifies restarting them. */
    boolean needsVolume() {
        return peerTls() == Security.PeerTls.REQUIRED || clientAuth != Security.ClientAuth.DISABLED || hasReferences;
    }

    boolean wantsVolume() {
        return needsVolume() || peerTls() == Security.PeerTls.AUTO;
    }

    Map<String, String> annotations() {
        return Map.of(CLIENT_AUTH, EnumText.of(clientAuth), PEER_TLS, EnumText.of(ownPeerTls));
    }
}
