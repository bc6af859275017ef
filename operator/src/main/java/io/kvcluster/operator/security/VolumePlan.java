package io.kvcluster.operator.security;

import com.google.common.primitives.Longs;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Security;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.SecuritySettings;
import io.kvcluster.proto.security.SecurityStatus;
import io.kvcluster.proto.security.ServiceAccountIssuer;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Plans the Secret NAME-node. Renewal depends on no pod and on no referenced object. */
final class VolumePlan {
    private final Situation situation;
    private final Optional<NodeSecret> last;
    private final Optional<SecurityVolume> before;

    VolumePlan(Situation situation) {
        this.situation = situation;
        this.last = situation.lastNode();
        this.before = last.map(NodeSecret::volume);
    }

    Optional<Write<NodeSecret>> next() {
        if (!situation.node().isWritable()) {
            return Optional.empty();
        }
        Optional<KeyedCertificate> renewed = renewedCertificate();
        Optional<List<X509Certificate>> trust =
                situation.ca().content().map(Authorities::trust).or(() -> before.map(SecurityVolume::trust));
        return renewed.or(() -> before.map(SecurityVolume::node))
                .filter(node -> trust.isPresent() && Lifetimes.isIssuedByAny(node, trust.get()))
                .map(node -> secret(node, trust.orElseThrow(), renewed.isPresent()))
                .filter(situation.node()::needsWrite)
                .map(secret -> new Write<>(Part.NODE, secret, events(secret.volume(), secret.change())));
    }

    /** Returns whether the volume has the certificate that the annotation kvcluster.io/renew=node asked for. */
    static boolean hasFulfilledRequest(Situation situation) {
        return situation
                .node()
                .content()
                .filter(secret -> secret.renewedFor().equals(version(situation)))
                .isPresent();
    }

    private static String version(Situation situation) {
        return String.valueOf(situation.cluster().getMetadata().getResourceVersion());
    }

    private Optional<KeyedCertificate> renewedCertificate() {
        boolean requested = situation.isRequested(Security.RENEW_NODE) && !hasFulfilledRequest(situation);
        return situation
                .ca()
                .content()
                .flatMap(ca -> ca.issuer(situation.now()))
                .filter(issuer -> requested
                        || before.isEmpty()
                        || Lifetimes.needsRenewal(before.get().node(), issuer, situation.now()))
                .map(issuer ->
                        issuer.issue(TlsNames.NODE, dnsNames(situation.key()), situation.now(), Lifetimes.CERTIFICATE));
    }

    private static List<String> dnsNames(ClusterKey key) {
        List<String> names = new ArrayList<>(List.of(TlsNames.NODE, "localhost"));
        for (String service : List.of(Names.clientService(key.name()), Names.leaderService(key.name()))) {
            String qualified = service + "." + key.namespace();
            names.addAll(List.of(service, qualified, qualified + ".svc", qualified + ".svc.cluster.local"));
        }
        names.add(Names.address(key, "*"));
        names.add(Names.address(key, "*") + ".cluster.local");
        return names;
    }

    private NodeSecret secret(KeyedCertificate node, List<X509Certificate> trust, boolean renewed) {
        References references = situation.references();
        ServerPlan plan = ServerPlan.of(situation, copy(references.server(), last.flatMap(NodeSecret::server)));
        Optional<References.Server> server = plan.served();
        SecurityVolume volume = new SecurityVolume(
                settings(),
                node,
                trust,
                server.map(References.Server::certificate),
                clientCas(),
                linkCredentials(trust));
        return new NodeSecret(
                withRevision(volume),
                situation.policy().annotations(),
                renewed && situation.isRequested(Security.RENEW_NODE)
                        ? version(situation)
                        : last.map(NodeSecret::renewedFor).orElse(""),
                server.map(References.Server::name).orElse(""),
                server.map(References.Server::cas).orElse(List.of()),
                plan.change());
    }

    /** Like the rules, these follow the spec of a paused cluster, because their removal is a revocation. */
    private List<X509Certificate> clientCas() {
        List<X509Certificate> published = before.map(SecurityVolume::clientCas).orElse(List.of());
        return situation.spec().isEmpty()
                ? published
                : situation
                        .references()
                        .clientCas()
                        .map(copy -> copy.content().orElse(published))
                        .orElse(List.of());
    }

    /** <b>Must</b>: a link that was removed from the spec keeps its credentials until it has been drained and has ended. */
    private Optional<Credentials> linkCredentials(List<X509Certificate> trust) {
        Optional<Credentials> published = before.flatMap(SecurityVolume::link);
        if (situation.spec().map(KvClusterSpec::link).isEmpty() && LinkTrust.hasLink(situation)) {
            return published;
        }
        Optional<References.Copy<Credentials>> named = situation.references().link();
        return copy(named, published)
                .or(() -> named.filter(_ -> !situation.isFrozen() || last.isEmpty())
                        .map(_ -> unusableCredentials(trust)));
    }

    /** Makes the link fail until its Secret is valid. Without any credentials, the nodes would link in plaintext. */
    private static Credentials unusableCredentials(List<X509Certificate> ownCas) {
        return new Credentials(ownCas, TlsNames.NODE, Optional.empty(), Optional.empty());
    }

    /** Keeps the last good copy of an unusable object. A frozen cluster's copies are refreshed, but not added or removed. */
    private <T> Optional<T> copy(Optional<References.Copy<T>> reference, Optional<T> published) {
        Optional<T> latest = reference.flatMap(References.Copy::content).or(() -> published);
        boolean wanted = situation.isFrozen() && last.isPresent() ? published.isPresent() : reference.isPresent();
        return latest.filter(_ -> wanted);
    }

    private SecuritySettings settings() {
        PeerTlsStage stage = Stages.of(situation).toPublish();
        ClientAuthMode wanted =
                ClientAuthMode.valueOf(situation.policy().clientAuth().name());
        ClientAuthMode mode = before.filter(_ -> situation.isFrozen())
                .map(volume -> volume.settings().getClientAuth())
                .orElse(
                        wanted == ClientAuthMode.REQUIRED && stage != PeerTlsStage.STRICT
                                ? ClientAuthMode.PERMISSIVE
                                : wanted);
        SecuritySettings published = before.map(SecurityVolume::settings).orElse(SecuritySettings.getDefaultInstance());
        Optional<Security> security = situation.spec().map(KvClusterSpec::security);
        SecuritySettings.Builder settings = SecuritySettings.newBuilder()
                .setRevision(published.getRevision())
                .setPeerTls(stage)
                .setClientAuth(mode)
                .setAllowPlaintextTokens(
                        security.map(Security::acceptsPlaintextTokens).orElse(published.getAllowPlaintextTokens()))
                // The choice outlives the field, as the mode does.
                .setExplicitlyOpen(mode != ClientAuthMode.REQUIRED
                        && (published.getExplicitlyOpen()
                                || security.filter(Security::admitsAnyone).isPresent()))
                .addAllAccess(AccessRules.of(situation, mode));
        if (settings.getAccessList().stream().anyMatch(AccessRule::hasServiceAccount)) {
            situation
                    .signingKeys()
                    .flatMap(ServiceAccountKeys.Result::keys)
                    .map(keys -> keys.forCluster(
                            situation.key().namespace(), situation.key().name()))
                    .or(() -> before.map(SecurityVolume::settings)
                            .filter(SecuritySettings::hasServiceAccounts)
                            .map(SecuritySettings::getServiceAccounts))
                    .map(this::withPreviousIssuers)
                    .ifPresent(settings::setServiceAccounts);
        }
        return settings.build();
    }

    /** An API server accepts several issuers during a migration, but its discovery document names only one. */
    private ServiceAccountIssuer withPreviousIssuers(ServiceAccountIssuer current) {
        long now = situation.now().getEpochSecond();
        Map<String, Long> previous = new TreeMap<>();
        before.map(SecurityVolume::settings)
                .filter(SecuritySettings::hasServiceAccounts)
                .map(SecuritySettings::getServiceAccounts)
                .ifPresent(old -> {
                    previous.putAll(old.getPreviousIssuersMap());
                    previous.put(old.getIssuer(), now + Lifetimes.PREVIOUS_ISSUER.toSeconds());
                });
        previous.remove(current.getIssuer());
        previous.values().removeIf(end -> end <= now);
        return current.toBuilder()
                .clearPreviousIssuers()
                .putAllPreviousIssuers(previous)
                .build();
    }

    /** A revision must never be reused, because a pod that reports it counts as updated. */
    private SecurityVolume withRevision(SecurityVolume volume) {
        long published = volume.settings().getRevision();
        long reported = situation
                .pods()
                .authenticatedReports()
                .mapToLong(SecurityStatus::getRevision)
                .max()
                .orElse(0);
        if (before.equals(Optional.of(volume)) && reported <= published) {
            return volume;
        }
        // The revision of a lost volume is unknown, but the number of seconds since 1970 is higher.
        long lost = before.isEmpty() && situation.hasVolume() ? situation.now().getEpochSecond() : 0;
        return volume.withSettings(volume.settings().toBuilder()
                .setRevision(Longs.max(published, reported, lost) + 1)
                .build());
    }

    private List<SecurityEvent> events(SecurityVolume next, ServerChange change) {
        SecuritySettings settings = next.settings();
        String stage = EnumText.of(settings.getPeerTls());
        String mode = EnumText.of(settings.getClientAuth());
        if (situation.node().content().isEmpty()) {
            String secret = "Secret/" + Names.nodeSecret(situation.key().name());
            String modes = " with peer TLS at the stage " + stage + " and clientAuth " + mode;
            return List.of(
                    situation.hasVolume()
                            ? new SecurityEvent(
                                    true,
                                    "NodeSecretRestored",
                                    secret + " was missing or invalid, and was recreated" + modes)
                            : SecurityEvent.normal("NodeSecretCreated", "created " + secret + modes));
        }
        SecurityVolume old = before.orElseThrow();
        List<SecurityEvent> events = new ArrayList<>();
        if (old.settings().getPeerTls() != settings.getPeerTls()) {
            boolean unrequested = settings.getPeerTls().compareTo(old.settings().getPeerTls()) < 0
                    && situation.policy().peerTls() != Security.PeerTls.DISABLED;
            events.add(new SecurityEvent(
                    unrequested,
                    "PeerTlsChanged",
                    "peer TLS moves from the stage "
                            + EnumText.of(old.settings().getPeerTls()) + " to " + stage
                            + (unrequested ? ", because a pod lacks the security volume" : "")));
        }
        if (old.settings().getClientAuth() != settings.getClientAuth()) {
            events.add(SecurityEvent.normal(
                    "ClientAuthChanged",
                    "clientAuth changes from " + EnumText.of(old.settings().getClientAuth()) + " to " + mode));
        } else if (!old.settings().getAccessList().equals(settings.getAccessList())) {
            events.add(SecurityEvent.normal(
                    "AccessRulesChanged", "published the access rules as revision " + settings.getRevision()));
        }
        if (!old.node().equals(next.node())) {
            events.add(SecurityEvent.normal(
                    "CertificateRenewed",
                    "renewed the node certificate, which is now valid until "
                            + next.node().notAfter()));
        }
        change.description()
                .filter(_ ->
                        !change.switchAt().equals(last.orElseThrow().change().switchAt()))
                .ifPresent(text -> events.add(SecurityEvent.normal("ServerCertificateWaiting", text)));
        if (!old.server().equals(next.server())) {
            events.add(SecurityEvent.normal(
                    "ServerCertificateChanged",
                    "the client ports now use "
                            + next.server().map(own -> "the certificate " + own).orElse("the node certificate")));
        }
        return events;
    }
}
