package io.kvcluster.operator.security;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.kvcluster.crd.Security;
import io.kvcluster.operator.resources.CommonEntries;
import io.kvcluster.operator.resources.ManualChanges;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides the next write. It performs no I/O and keeps no state; only new keys and tokens are random.
 */
final class SecurityPlanner {
    private SecurityPlanner() {}

    /** @param failed the objects that could not be written, which must not block the others */
    static Optional<Write<?>> next(Situation situation, Set<Part<?>> failed) {
        if (!situation.hasVolume()
                && (situation.isFrozen() || !situation.policy().wantsVolume())) {
            return Optional.empty();
        }
        Supplier<Optional<? extends Write<?>>> volume = () -> new VolumePlan(situation).next();
        boolean onlyInMemory =
                situation.node().content().isEmpty() && situation.lastNode().isPresent();
        List<Supplier<Optional<? extends Write<?>>>> plans = List.of(
                () -> onlyInMemory ? volume.get() : Optional.empty(),
                () -> new CaPlan(situation).next(),
                () -> admin(situation),
                () -> tokens(situation),
                volume,
                () -> trust(situation),
                () -> metadata(situation, Part.CA, situation.ca()),
                () -> metadata(situation, Part.NODE, situation.node()),
                () -> metadata(situation, Part.ADMIN, situation.admin()),
                () -> metadata(situation, Part.TRUST, situation.trust()));
        for (var plan : plans) {
            Optional<? extends Write<?>> write =
                    plan.get().filter(each -> !failed.contains(each.part()) && isAllowed(situation, each.part()));
            if (write.isPresent()) {
                return Optional.of(write.get());
            }
        }
        return Optional.empty();
    }

    /** Returns whether the annotation kvcluster.io/renew has taken effect and can be removed. */
    static boolean hasRecordedRequest(Situation situation) {
        return situation.isRequested(Security.RENEW_NODE)
                ? VolumePlan.hasFulfilledRequest(situation)
                : situation.isRequested(Security.RENEW_CA)
                        && situation
                                .ca()
                                .content()
                                .filter(ca -> ca.isAt(Authorities.Step.TRUSTING_NEW_CA))
                                .flatMap(Authorities::rotation)
                                .filter(Authorities.Rotation::requested)
                                .isPresent();
    }

    /** While the cluster is being deleted, the garbage collector removes its objects, and they are not recreated. */
    private static boolean isAllowed(Situation situation, Part<?> part) {
        Map<Part<?>, Slot<?>> slots = Map.of(
                Part.CA,
                situation.ca(),
                Part.NODE,
                situation.node(),
                Part.ADMIN,
                situation.admin(),
                Part.TRUST,
                situation.trust());
        return situation.cluster().getMetadata().getDeletionTimestamp() == null
                || slots.getOrDefault(part, Slot.missing()).metadata().isPresent();
    }

    /** Rewrites an object with the same content if its entries of spec.commonMetadata are outdated. */
    private static <T> Optional<Write<T>> metadata(Situation situation, Part<T> part, Slot<T> slot) {
        if (situation.commonEntries().isEmpty() || slot.metadata().isEmpty() || !slot.isWritable()) {
            return Optional.empty();
        }
        CommonEntries entries = situation.commonEntries().get();
        ObjectMeta found = slot.metadata().get();
        List<SecurityEvent> events = entries.changedIn(found).stream()
                .map(path -> new SecurityEvent(
                        true,
                        ManualChanges.REASON,
                        ManualChanges.reverted(
                                situation.cluster(), EnumText.of(part.kind()), found.getName(), List.of(path))))
                .toList();
        return slot.content()
                .filter(_ -> !entries.areCurrentIn(found))
                .map(content -> new Write<>(part, content, events));
    }

    /** The Secret outlives a change to Disabled, because the operator may not delete Secrets. */
    private static Optional<Write<Credentials>> admin(Situation situation) {
        Optional<Token> token = situation.admin().content().flatMap(Credentials::token);
        if (token.isEmpty() && situation.policy().clientAuth() == Security.ClientAuth.DISABLED) {
            return Optional.empty();
        }
        List<SecurityEvent> events = token.isPresent()
                ? List.of()
                : List.of(SecurityEvent.normal(
                        "AdminTokenCreated",
                        "stored a new token of the user admin in Secret/"
                                + Names.adminSecret(situation.key().name())));
        return clusterCas(situation)
                .map(trust -> new Credentials(
                        trust, TlsNames.NODE, token.or(() -> Optional.of(Token.generate())), Optional.empty()))
                .filter(situation.admin()::needsWrite)
                .map(credentials -> new Write<>(Part.ADMIN, credentials, events));
    }

    private static Optional<Write<TokenFiles>> tokens(Situation situation) {
        Optional<Credentials> trust = clientTrust(situation);
        if (situation.spec().isEmpty() || trust.isEmpty()) {
            return Optional.empty();
        }
        BindingPlan plan = new BindingPlan(situation, situation.spec().get(), trust.get());
        TokenSecrets secrets = new TokenSecrets(situation);
        return situation.tokens().entrySet().stream()
                .filter(secret -> !secrets.isExternal(secret.getKey()))
                .flatMap(secret -> plan
                        .next(secret.getKey(), secret.getValue())
                        .or(() -> metadata(situation, Part.token(secret.getKey()), secret.getValue()))
                        .stream())
                .findFirst();
    }

    private static Optional<Write<Credentials>> trust(Situation situation) {
        return clientTrust(situation)
                .filter(_ -> situation.node().content().isPresent())
                .filter(situation.trust()::needsWrite)
                .map(credentials -> new Write<>(Part.TRUST, credentials, List.of()));
    }

    /**
     * The name of a user-provided certificate is published once every pod presents that certificate. Without its CA, the
     * fixed name stays, because a client could not verify the other.
     */
    private static Optional<Credentials> clientTrust(Situation situation) {
        Optional<NodeSecret> node = situation.lastNode();
        String serverName = node.filter(secret -> hasOwnName(situation, secret))
                .map(NodeSecret::serverName)
                .orElse(TlsNames.NODE);
        return clusterCas(situation)
                .map(cas -> new Credentials(
                        Stream.concat(cas.stream(), node.stream().flatMap(NodeSecret::serverTrust))
                                .distinct()
                                .toList(),
                        serverName,
                        Optional.empty(),
                        Optional.empty()));
    }

    private static boolean hasOwnName(Situation situation, NodeSecret secret) {
        boolean published = situation
                .trust()
                .content()
                .filter(old -> old.serverName().equals(secret.serverName()))
                .isPresent();
        return !secret.serverCas().isEmpty()
                && !secret.change().interimName().equals(TlsNames.NODE)
                && (published || situation.pods().all(situation::isUpdated));
    }

    /** Includes the CAs of the published volume, in case that could not be updated. */
    private static Optional<List<X509Certificate>> clusterCas(Situation situation) {
        List<X509Certificate> cas = Stream.concat(
                        situation.ca().content().stream().flatMap(ca -> ca.trust().stream()),
                        situation.lastNode().stream().flatMap(secret -> secret.volume().trust().stream()))
                .distinct()
                .toList();
        return Optional.of(cas).filter(_ -> !cas.isEmpty());
    }
}
