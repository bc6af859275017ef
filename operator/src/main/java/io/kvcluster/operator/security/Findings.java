package io.kvcluster.operator.security;

import com.google.common.base.Ascii;
import io.kvcluster.crd.Access;
import io.kvcluster.crd.Security;
import io.kvcluster.crd.SecurityState;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.SecurityStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists everything that keeps the condition Secured from being True, the most urgent first. */
final class Findings {
    private static final int MAX_NAMES = 5;

    /** A reason and a message for the condition. */
    record Finding(String reason, String message) {}

    private final Situation situation;
    private final List<Finding> found = new ArrayList<>();

    private Findings(Situation situation) {
        this.situation = situation;
    }

    /** @param obstacles the reasons why objects could not be read or written */
    static List<Finding> of(Situation situation, List<Slot.Obstacle> obstacles) {
        Findings findings = new Findings(situation);
        obstacles.forEach(obstacle -> findings.add("SecretsUnavailable", obstacle.message()));
        findings.copies();
        findings.rules();
        findings.peers();
        findings.clients();
        return findings.found;
    }

    private static String names(Collection<String> pods) {
        return pods.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (pods.size() > MAX_NAMES ? " and " + (pods.size() - MAX_NAMES) + " more" : "");
    }

    private void copies() {
        situation
                .references()
                .problems()
                .forEach(problem ->
                        add("InvalidReference", problem + "; the nodes keep the last valid copy, if there is one"));
        new TokenSecrets(situation).problems().forEach(problem -> add("InvalidReference", problem));
        situation
                .signingKeys()
                .flatMap(ServiceAccountKeys.Result::problem)
                .ifPresent(problem ->
                        add("SigningKeysUnavailable", problem + "; the nodes keep the last keys, if there are any"));
        situation.pods().views().stream()
                .flatMap(pod -> pod.report().stream()
                        .map(report -> report.security().status().getReloadError())
                        .filter(error -> !error.isEmpty())
                        .map(error ->
                                pod.name() + " rejected its security volume and keeps the previous one: " + error))
                .findFirst()
                .ifPresent(message -> add("ReloadFailed", message));
        situation
                .request()
                .filter(value -> !value.equals(Security.RENEW_NODE) && !value.equals(Security.RENEW_CA))
                .ifPresent(value -> add(
                        "InvalidRenewalRequest",
                        "the annotation " + Security.RENEW_ANNOTATION + " is " + Ascii.truncate(value, 20, "...")
                                + " but must be node or ca"));
        if (situation.isFrozen() && hasUnappliedMode()) {
            add("Paused", "the change of spec.security.clientAuth is not applied; set spec.paused to false");
        }
    }

    private boolean hasUnappliedMode() {
        Optional<String> published = situation
                .lastNode()
                .map(secret -> secret.settings().getClientAuth().name());
        return situation
                .spec()
                .map(spec -> spec.security().clientAuth())
                .filter(mode -> published.isPresent() && !mode.name().equals(published.get()))
                .isPresent();
    }

    private void rules() {
        List<String> identities = AccessRules.withheld(situation);
        if (!identities.isEmpty() && situation.policy().clientAuth() != Security.ClientAuth.DISABLED) {
            add(
                    "EmptyPrefixes",
                    "the rule for " + names(identities) + " grants nothing, because " + Access.NEEDS_SCOPE);
        }
    }

    private void peers() {
        if (situation.policy().peerTls() == Security.PeerTls.DISABLED) {
            add(
                    "PeerTlsDisabled",
                    "traffic between nodes is not encrypted or authenticated; set spec.security.peerTls to Auto or Required");
            return;
        }
        if (!situation.hasVolume()) {
            add(
                    "PeerTlsPending",
                    "traffic between nodes is not encrypted or authenticated, because the cluster has no certificates yet");
            return;
        }
        List<String> unmounted = situation.pods().views().stream()
                .filter(pod -> !Pods.mounts(pod))
                .map(PodView::name)
                .toList();
        if (!unmounted.isEmpty()) {
            add(
                    "RestartPending",
                    "traffic between nodes is not protected until " + names(unmounted)
                            + " restart with the security volume"
                            + (situation.policy().needsVolume()
                                    ? "; the operator restarts them one at a time"
                                    : "; set spec.security.peerTls to Required to restart them now"));
            return;
        }
        PeerTlsStage stage = situation.stage();
        if (stage != PeerTlsStage.STRICT) {
            SortedSet<String> awaited = Stages.awaited(situation);
            add(
                    "PeerTlsPending",
                    "nodes still accept plaintext from peers at the stage " + EnumText.of(stage)
                            + (awaited.isEmpty() ? "" : "; waiting for " + names(awaited)));
            return;
        }
        Optional<String> unconfirmed = unconfirmed(
                status -> status.getPeerTls() == PeerTlsStage.STRICT,
                Set.of("Secured", "ClientAuthDisabled", "ClientAuthPermissive", "ClientAuthPending"));
        if (unconfirmed.isPresent()) {
            add("PeerTlsPending", "waiting for " + unconfirmed.get() + " to report the stage Strict over TLS");
        }
    }

    private void clients() {
        switch (situation.policy().clientAuth()) {
            case DISABLED ->
                add(
                        "ClientAuthDisabled",
                        "any client can read and write all keys, in plaintext"
                                + (situation.rules().isEmpty() ? "" : ", and spec.security.access is not enforced")
                                + "; set spec.security.clientAuth to Required");
            case PERMISSIVE ->
                add(
                        "ClientAuthPermissive",
                        "clients without credentials or permission are counted but still served; set spec.security.clientAuth to Required once kvstore_auth_rejections_total stops increasing");
            case REQUIRED -> {
                Optional<String> unconfirmed =
                        unconfirmed(status -> status.getClientAuth() == ClientAuthMode.REQUIRED, Set.of("Secured"));
                if (situation
                        .lastNode()
                        .filter(secret -> secret.settings().getClientAuth() == ClientAuthMode.REQUIRED)
                        .isEmpty()) {
                    add("ClientAuthPending", "clientAuth Required takes effect once peer TLS is at the stage Strict");
                } else if (unconfirmed.isPresent()) {
                    add("ClientAuthPending", "waiting for " + unconfirmed.get() + " to enforce clientAuth Required");
                }
            }
        }
    }

    /** Names the pods that have not confirmed a setting. Once all have, a pod that restarts or is added does not count,
     * because it starts with the published volume.
     *
     * @param confirmedReasons the reasons of the condition which imply that all pods have confirmed the setting
     */
    private Optional<String> unconfirmed(Predicate<SecurityStatus> setting, Set<String> confirmedReasons) {
        boolean confirmed = Stream.ofNullable(situation.cluster().getStatus())
                .flatMap(status -> status.conditions().stream())
                .anyMatch(condition -> SecurityState.CONDITION.equals(condition.getType())
                        && confirmedReasons.contains(condition.getReason()));
        SortedSet<String> pods = situation
                .pods()
                .except(pod -> Pods.lastReport(pod)
                        .filter(report -> report.overTls() && setting.test(report.status()))
                        .isPresent());
        if (confirmed) {
            pods.retainAll(situation.pods().views().stream()
                    .filter(pod -> Pods.lastReport(pod).isPresent())
                    .map(PodView::name)
                    .toList());
        } else if (situation.pods().expected().isEmpty()) {
            return Optional.of("the pods");
        }
        return pods.isEmpty() ? Optional.empty() : Optional.of(names(pods));
    }

    private void add(String reason, String message) {
        found.add(new Finding(reason, message));
    }
}
