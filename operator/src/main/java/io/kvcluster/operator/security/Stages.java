package io.kvcluster.operator.security;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Security;
import io.kvcluster.crd.SecurityState;
import io.kvcluster.operator.nodeadmin.SecurityReport;
import io.kvcluster.proto.security.PeerTlsStage;
import java.util.EnumSet;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The next stage of peer TLS. The stage moves one step at a time, so that any two pods can connect.
 *
 * @param toPublish the stage for the volume
 * @param toRecord the stage for the StatefulSets. It is never below the published one, so a volume that is rebuilt from it
 *     is not weaker than the lost one.
 */
record Stages(PeerTlsStage toPublish, PeerTlsStage toRecord) {
    static final String ANNOTATION = "kvcluster.io/peer-tls-stage";

    static Stages of(Situation situation) {
        if (situation.policy().clientAuth() == Security.ClientAuth.REQUIRED
                && !situation.isFrozen()
                && hasNeverServed(situation)) {
            return at(PeerTlsStage.STRICT);
        }
        if (situation.node().content().isEmpty()) {
            return at(situation.hasVolume() ? ofLostVolume(situation) : first(situation));
        }
        PeerTlsStage current = situation.node().content().get().settings().getPeerTls();
        PeerTlsStage target = situation.isFrozen() ? current : target(situation);
        PeerTlsStage recorded = recorded(situation).orElse(current);
        if (target.compareTo(current) < 0) {
            if (current == PeerTlsStage.STRICT) {
                return new Stages(PeerTlsStage.CONNECT, current);
            }
            boolean noneIsStrict =
                    recorded != PeerTlsStage.STRICT && situation.outdatedPods().isEmpty();
            return new Stages(noneIsStrict ? PeerTlsStage.ACCEPT : current, current);
        }
        if (target.compareTo(current) > 0 && awaited(situation).isEmpty()) {
            PeerTlsStage next = current == PeerTlsStage.ACCEPT ? PeerTlsStage.CONNECT : PeerTlsStage.STRICT;
            return new Stages(recorded.compareTo(next) >= 0 ? next : current, next);
        }
        return at(current);
    }

    /** A node with a protected store starts only under Required, so it cannot take part in the earlier stages. */
    private static boolean hasNeverServed(Situation situation) {
        KvClusterStatus status = situation.cluster().getStatus();
        return status != null
                && status.ring() == null
                && situation.pods().views().stream()
                        .noneMatch(pod -> pod.isReady() || Pods.lastReport(pod).isPresent());
    }

    /** Returns the pods that keep the stage from advancing. */
    static SortedSet<String> awaited(Situation situation) {
        return situation
                .pods()
                .except(pod -> situation
                        .currentReport(pod)
                        .filter(SecurityReport::overTls)
                        .map(SecurityReport::status)
                        .filter(status ->
                                status.getPeerTls() == PeerTlsStage.ACCEPT || status.getPlaintextConnections() == 0)
                        .isPresent());
    }

    private static PeerTlsStage target(Situation situation) {
        return switch (situation.policy().peerTls()) {
            case DISABLED -> PeerTlsStage.ACCEPT;
            case AUTO ->
                situation.pods().views().stream().allMatch(Pods::mounts) ? PeerTlsStage.STRICT : PeerTlsStage.ACCEPT;
            case REQUIRED -> PeerTlsStage.STRICT;
        };
    }

    private static PeerTlsStage first(Situation situation) {
        return situation.pods().isEmpty() && situation.policy().peerTls() != Security.PeerTls.DISABLED
                ? PeerTlsStage.STRICT
                : PeerTlsStage.ACCEPT;
    }

    private static PeerTlsStage ofLostVolume(Situation situation) {
        return situation
                .lastNode()
                .map(secret -> secret.settings().getPeerTls())
                .or(() -> recorded(situation))
                .or(() -> situation
                        .previousStatus()
                        .map(SecurityState::peerTls)
                        .flatMap(stage -> EnumText.parse(PeerTlsStage.class, EnumText.of(stage))))
                .orElse(
                        situation.pods().views().stream().allMatch(Pods::mounts)
                                ? PeerTlsStage.STRICT
                                : PeerTlsStage.ACCEPT);
    }

    private static Optional<PeerTlsStage> recorded(Situation situation) {
        return EnumText.highest(
                        PeerTlsStage.class,
                        ANNOTATION,
                        situation.pods().statefulSets().stream().map(StatefulSet::getMetadata))
                .filter(EnumSet.of(PeerTlsStage.ACCEPT, PeerTlsStage.CONNECT, PeerTlsStage.STRICT)::contains);
    }

    private static Stages at(PeerTlsStage stage) {
        return new Stages(stage, stage);
    }
}
