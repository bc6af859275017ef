package io.kvcluster.operator.security;

import io.kvcluster.crd.Security;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.Certificates;
import io.kvcluster.security.KeyedCertificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Creates the CA and rotates it. A step begins only when every pod has loaded the previous one. */
final class CaPlan {
    /** With less time left before the node certificate expires, a rotation no longer waits for clients or a link. */
    private static final Duration CLIENT_DEADLINE = Duration.ofDays(7);

    /** With less time left, it no longer waits for pods either, because the expiry would disconnect all of them. */
    private static final Duration POD_DEADLINE = Duration.ofDays(1);

    private final Situation situation;
    private final Instant now;

    CaPlan(Situation situation) {
        this.situation = situation;
        this.now = situation.now();
    }

    Optional<Write<Authorities>> next() {
        // Without the volume, the CAs that the pods trust are unknown.
        if (!situation.ca().isWritable() || !situation.node().isWritable()) {
            return Optional.empty();
        }
        if (situation.ca().content().isEmpty()) {
            return Optional.of(create());
        }
        Authorities ca = situation.ca().content().get();
        return advance(ca)
                .or(() -> Optional.of(ca).filter(situation.ca()::needsWrite).map(CaPlan::silent));
    }

    /** Returns when the wait for clients ends, or empty if it has not begun. */
    static Optional<Instant> clientWaitEnd(Authorities.Rotation rotation, SecurityDefaults defaults) {
        return rotation.trustedSince()
                .map(since ->
                        since.plus(rotation.requested() ? defaults.caRotationClientWait() : Lifetimes.CLIENT_WAIT));
    }

    /** Returns the warnings of a rotation whose first step needs an administrator. */
    Stream<Wait> warnings() {
        return situation.ca().content().stream()
                .filter(ca -> ca.isAt(Authorities.Step.TRUSTING_NEW_CA))
                .flatMap(ca -> Stream.concat(lostWarning(ca).stream(), linkWarning(ca).stream()));
    }

    private Optional<Wait> lostWarning(Authorities ca) {
        return ca.rotation()
                .filter(rotation -> rotation.previousIssuer().isEmpty())
                .map(rotation -> warning(
                        Check.CA_LOST,
                        "the CA's key was lost, so the node certificate is not renewed until the nodes switch to a new CA",
                        copyTrustTo("every client")
                                + clientWaitEnd(rotation, situation.defaults())
                                        .map(end -> " before " + end)
                                        .orElse("")
                                + (rotation.requested()
                                        ? ""
                                        : ". Then shorten the wait with: "
                                                + annotate(Security.RENEW_ANNOTATION, Security.RENEW_CA))));
    }

    private Optional<Wait> linkWarning(Authorities ca) {
        return LinkTrust.obstacle(situation, ca)
                .map(cause -> warning(
                        Check.CA_ROTATION_HELD,
                        "the CA rotation waits because " + cause + ". It continues regardless at "
                                + latestExpiry(ca).minus(CLIENT_DEADLINE) + ", before the certificates expire",
                        copyTrustTo("the Secret that spec.link.credentialsSecret of the linked cluster names")
                                + ". To continue without that cluster's report, which breaks the link if it lacks the CA: "
                                + annotate(
                                        LinkTrust.CONFIRMATION,
                                        Certificates.fingerprint(ca.current().certificate()))));
    }

    private Wait warning(Check check, String message, String remedy) {
        return new Wait(check, "Secret/" + Names.caSecret(situation.key().name()), message, remedy);
    }

    private String copyTrustTo(String receiver) {
        return "copy ca.crt from ConfigMap/"
                + Names.trustConfigMap(situation.key().name()) + " to " + receiver;
    }

    private String annotate(String annotation, String value) {
        return "kubectl annotate --overwrite kvc " + situation.key().name() + " -n "
                + situation.key().namespace() + " " + annotation + "=" + value;
    }

    private Write<Authorities> create() {
        String secret = "Secret/" + Names.caSecret(situation.key().name());
        if (situation.lastNode().isPresent()) {
            return write(
                    rotate(situation.lastNode().get().volume().trust(), Optional.empty()),
                    new SecurityEvent(
                            true, "CaLost", secret + " was missing or invalid. A rotation to a new CA has started"));
        }
        Authorities first = new Authorities(newCa(), Optional.empty());
        return situation.hasVolume()
                ? write(
                        first,
                        new SecurityEvent(
                                true,
                                "CaReplaced",
                                secret
                                        + " and the nodes' Secret were both missing or invalid, so the CA was replaced without a rotation."
                                        + " New connections fail until pods and clients have loaded the new certificates"))
                : write(first, SecurityEvent.normal("CaCreated", "created the cluster's CA in " + secret));
    }

    private Optional<Write<Authorities>> advance(Authorities ca) {
        if (ca.isAt(Authorities.Step.TRUSTING_NEW_CA)) {
            return awaitTrust(ca, ca.rotation().orElseThrow());
        }
        KeyedCertificate root = ca.current().root();
        if (situation.isRequested(Security.RENEW_CA)
                || Lifetimes.isOlderThan(root, Lifetimes.ROTATE_AFTER, now)
                || !Lifetimes.isValid(root, now)) {
            return Optional.of(write(
                    rotate(ca.trust().reversed(), Optional.of(ca.current())),
                    SecurityEvent.normal(
                            "CaRotationStarted",
                            "step 1 of 3: pods and clients receive a new CA in addition to the old one")));
        }
        // A node closes a connection at once if it no longer trusts the certificate.
        boolean replacing = situation.pods().views().stream()
                .flatMap(pod -> situation.currentReport(pod).stream())
                .anyMatch(report -> report.status().getOutdatedConnections() > 0);
        if (ca.rotation().isEmpty() || replacing || !isLoadedByAllPods(ca)) {
            return Optional.empty();
        }
        if (ca.isAt(Authorities.Step.REISSUING_CERTIFICATES)) {
            return Optional.of(write(
                    ca.with(ca.rotation().get().at(Authorities.Step.REMOVING_OLD_CA)),
                    SecurityEvent.normal(
                            "CaRotationAdvanced",
                            "step 3 of 3: every pod has a certificate of the new CA, so the old CA is removed")));
        }
        return Optional.of(write(
                new Authorities(ca.current(), Optional.empty()),
                SecurityEvent.normal(
                        "CaRotationCompleted", "no pod trusts the old CA, and no connection between pods uses it")));
    }

    private Optional<Write<Authorities>> awaitTrust(Authorities ca, Authorities.Rotation rotation) {
        Duration left = Duration.between(now, latestExpiry(ca));
        boolean trusted = isLoadedByAllPods(ca) && isPublishedToClients(ca);
        Authorities reissuing = ca.with(rotation.at(Authorities.Step.REISSUING_CERTIFICATES));
        if (left.compareTo(trusted ? CLIENT_DEADLINE : POD_DEADLINE) < 0) {
            return Optional.of(
                    write(
                            reissuing,
                            new SecurityEvent(
                                    true,
                                    "CaRotationForced",
                                    "step 2 of 3 begins early, because the old CA cannot provide a valid node certificate any longer. Pods, clients and a linked cluster without the new CA cannot connect until they load it")));
        }
        if (situation.isRequested(Security.RENEW_CA)) {
            // In a later step, the annotation would start another rotation.
            return rotation.requested()
                    ? Optional.empty()
                    : Optional.of(silent(ca.with(new Authorities.Rotation(
                            rotation.step(),
                            rotation.previous(),
                            rotation.previousIssuer(),
                            true,
                            rotation.trustedSince()))));
        }
        // Handshakes reach only some pods of a linked cluster. The others load the CA during the wait for clients.
        if (!trusted || LinkTrust.obstacle(situation, ca).isPresent()) {
            return Optional.empty();
        }
        Optional<Instant> end = clientWaitEnd(rotation, situation.defaults());
        if (end.isEmpty()) {
            Authorities.Rotation waiting = new Authorities.Rotation(
                    rotation.step(),
                    rotation.previous(),
                    rotation.previousIssuer(),
                    rotation.requested(),
                    Optional.of(now.truncatedTo(ChronoUnit.SECONDS)));
            return Optional.of(write(
                    ca.with(waiting),
                    SecurityEvent.normal(
                            "CaRotationWaiting",
                            "every pod trusts the new CA. Clients must load the new ca.crt before "
                                    + clientWaitEnd(waiting, situation.defaults())
                                            .orElseThrow())));
        }
        return now.isBefore(end.get())
                ? Optional.empty()
                : Optional.of(write(
                        reissuing,
                        SecurityEvent.normal(
                                "CaRotationAdvanced",
                                "step 2 of 3: the new CA issues the certificates of the nodes and the operator")));
    }

    /** Returns until when the nodes can have a valid certificate without the new CA. */
    private Instant latestExpiry(Authorities ca) {
        return ca.issuer(now)
                .map(CertificateAuthority::root)
                .or(() -> situation
                        .lastNode()
                        .map(secret -> secret.volume().node())
                        .filter(node -> Lifetimes.isValid(node, now) && Lifetimes.isIssuedByAny(node, ca.trust())))
                .map(KeyedCertificate::notAfter)
                .orElse(now);
    }

    private boolean isLoadedByAllPods(Authorities ca) {
        return situation
                        .node()
                        .content()
                        .map(NodeSecret::volume)
                        .filter(volume -> volume.trust().equals(ca.trust()))
                        .filter(volume -> ca.isAt(Authorities.Step.TRUSTING_NEW_CA)
                                || Lifetimes.isIssuedByAny(
                                        volume.node(), List.of(ca.current().certificate())))
                        .isPresent()
                && situation.outdatedPods().isEmpty();
    }

    private boolean isPublishedToClients(Authorities ca) {
        return Stream.of(situation.admin(), situation.trust())
                .flatMap(slot -> slot.content().stream())
                .allMatch(
                        credentials -> credentials.trust().contains(ca.current().certificate()));
    }

    private Authorities rotate(List<X509Certificate> previous, Optional<CertificateAuthority> issuer) {
        return new Authorities(
                newCa(),
                Optional.of(new Authorities.Rotation(
                        Authorities.Step.TRUSTING_NEW_CA,
                        previous,
                        issuer,
                        situation.isRequested(Security.RENEW_CA),
                        Optional.empty())));
    }

    private CertificateAuthority newCa() {
        return CertificateAuthority.create("kvcluster " + situation.key().name(), now, Lifetimes.CA);
    }

    private static Write<Authorities> write(Authorities content, SecurityEvent event) {
        return new Write<>(Part.CA, content, List.of(event));
    }

    private static Write<Authorities> silent(Authorities content) {
        return new Write<>(Part.CA, content, List.of());
    }
}
