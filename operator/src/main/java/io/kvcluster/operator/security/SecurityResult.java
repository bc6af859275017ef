package io.kvcluster.operator.security;

import com.google.common.collect.Maps;
import io.kvcluster.crd.Binding;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Security;
import io.kvcluster.crd.SecurityState;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.SecuritySetup;
import io.kvcluster.proto.security.SecuritySettings;
import io.kvcluster.security.Certificates;
import io.kvcluster.security.SecurityVolume;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The security state of a cluster after a reconciliation.
 *
 * @param binding names the application Secret
 * @param secured the status of the condition Secured
 * @param reason of the condition
 * @param message of the condition
 * @param expiries when the certificates {@code node}, {@code ca} and {@code server} expire, for those that exist
 * @param lifetimes the validity periods of the same certificates
 * @param overdue whether a renewal or a rotation should have happened
 */
public record SecurityResult(
        SecuritySetup setup,
        SecurityState state,
        @Nullable Binding binding,
        boolean secured,
        String reason,
        String message,
        List<Wait> waits,
        List<SecurityEvent> events,
        Map<String, Instant> expiries,
        Map<String, Duration> lifetimes,
        boolean overdue) {

    private static final Duration RENEWAL_GRACE = Duration.ofDays(7);
    private static final Duration ROTATION_GRACE = Duration.ofDays(365);

    /** @param canConnect whether the operator may connect to every pod that has the volume */
    static SecurityResult of(
            Situation situation, List<Slot.Obstacle> obstacles, boolean canConnect, List<SecurityEvent> events) {
        SecuritySetup setup = setup(situation, obstacles);
        List<Findings.Finding> findings = Findings.of(situation, obstacles);
        Optional<SecurityVolume> volume = situation.lastNode().map(NodeSecret::volume);
        Map<String, X509Certificate> certificates = new TreeMap<>();
        volume.ifPresent(present -> {
            certificates.put("node", present.node().certificate());
            present.server().ifPresent(server -> certificates.put("server", server.certificate()));
            present.trust().stream()
                    .filter(ca -> Lifetimes.isIssuedByAny(present.node(), List.of(ca)))
                    .forEach(ca -> certificates.put("ca", ca));
        });
        Map<String, Instant> expiries = Map.copyOf(Maps.transformValues(certificates, Certificates::notAfter));
        boolean plaintextTokens = volume.filter(present -> present.settings().getAllowPlaintextTokens())
                .isPresent();
        return new SecurityResult(
                setup,
                state(situation, expiries),
                binding(situation),
                findings.isEmpty(),
                findings.isEmpty() ? "Secured" : findings.getFirst().reason(),
                findings.isEmpty()
                        ? "nodes use mutual TLS, and clients need " + (plaintextTokens ? "" : "TLS, ")
                                + "credentials and a permission"
                        : findings.stream().map(Findings.Finding::message).collect(Collectors.joining(". ")),
                Stream.concat(
                                waits(situation, obstacles, setup.delaysFirstPods(), canConnect).stream(),
                                new CaPlan(situation).warnings())
                        .toList(),
                List.copyOf(events),
                expiries,
                Map.copyOf(Maps.transformValues(certificates, Certificates::lifetime)),
                isOverdue(situation, expiries));
    }

    /** Under Auto, a new cluster starts without the volume only if its Secrets were refused, not after a transient error. */
    private static SecuritySetup setup(Situation situation, List<Slot.Obstacle> obstacles) {
        Policy policy = situation.policy();
        boolean mounted = situation.hasVolume();
        boolean refused = obstacles.stream().anyMatch(Slot.Obstacle::permanent);
        Map<String, String> annotations = new TreeMap<>(policy.annotations());
        if (mounted) {
            annotations.put(Stages.ANNOTATION, EnumText.of(Stages.of(situation).toRecord()));
        }
        return new SecuritySetup(
                mounted,
                // A restarted pod cannot start without the Secret.
                situation.node().content().isPresent() && policy.needsVolume(),
                mounted && policy.clientAuth() != Security.ClientAuth.DISABLED,
                !mounted
                        && situation.pods().isEmpty()
                        && policy.wantsVolume()
                        && (policy.peerTls() == Security.PeerTls.REQUIRED || !refused),
                annotations);
    }

    private static List<Wait> waits(
            Situation situation, List<Slot.Obstacle> obstacles, boolean delaysFirstPods, boolean canConnect) {
        String effect;
        if (delaysFirstPods) {
            effect = "no pod is created until the cluster has its certificates";
        } else if (situation.hasVolume() && situation.node().content().isEmpty()) {
            effect = "certificates are not renewed, and new pods may be unable to start";
        } else if (!canConnect) {
            effect = "the operator has no certificate to connect to the nodes";
        } else {
            return List.of();
        }
        return obstacles.isEmpty()
                ? List.of()
                : List.of(new Wait(
                        Check.SECRETS_UNAVAILABLE,
                        "Secret/" + Names.nodeSecret(situation.key().name()),
                        effect,
                        obstacles.stream().map(Slot.Obstacle::message).collect(Collectors.joining(". "))));
    }

    private static @Nullable Binding binding(Situation situation) {
        KvClusterStatus before = situation.cluster().getStatus();
        return situation.lastNode().isEmpty() && before != null
                ? before.binding()
                : new TokenSecrets(situation).binding().map(Binding::new).orElse(null);
    }

    private static SecurityState state(Situation situation, Map<String, Instant> expiries) {
        if (situation.lastNode().isEmpty()) {
            return situation
                    .previousStatus()
                    .filter(_ -> situation.hasVolume())
                    .orElse(new SecurityState(
                            Security.ClientAuth.DISABLED,
                            SecurityState.PeerTlsStage.OFF,
                            null,
                            null,
                            null,
                            null,
                            null,
                            null,
                            null));
        }
        SecuritySettings settings = situation.lastNode().get().settings();
        List<String> allKeys = AccessRules.withAllKeys(settings);
        // A newly started operator has no reports yet, which must not change the status.
        Optional<SecurityState> kept = situation
                .previousStatus()
                .filter(old -> Objects.equals(old.revision(), settings.getRevision())
                        && situation.pods().views().stream().anyMatch(PodView::isLivenessUnknown));
        return new SecurityState(
                Security.ClientAuth.valueOf(settings.getClientAuth().name()),
                SecurityState.PeerTlsStage.valueOf(settings.getPeerTls().name()),
                situation
                        .ca()
                        .content()
                        .flatMap(Authorities::rotation)
                        .map(rotation -> EnumText.of(rotation.step()))
                        .orElse(null),
                Objects.toString(expiries.get("node"), null),
                Objects.toString(expiries.get("ca"), null),
                settings.getRevision(),
                kept.map(SecurityState::updatedPods).orElse((int) situation.pods().views().stream()
                        .filter(situation::isUpdated)
                        .count()),
                situation.lastNode().get().change().description().orElse(null),
                allKeys.isEmpty() ? null : allKeys);
    }

    private static boolean isOverdue(Situation situation, Map<String, Instant> expiries) {
        Instant now = situation.now();
        Duration age = Lifetimes.RENEW_AFTER.plus(RENEWAL_GRACE);
        return situation
                        .lastNode()
                        .map(secret -> Lifetimes.isOlderThan(secret.volume().node(), age, now))
                        .orElse(situation.hasVolume())
                || Optional.ofNullable(expiries.get("ca"))
                        .filter(expiry -> now.plus(ROTATION_GRACE).isAfter(expiry))
                        .isPresent();
    }
}
