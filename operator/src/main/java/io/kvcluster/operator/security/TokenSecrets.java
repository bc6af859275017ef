package io.kvcluster.operator.security;

import io.kvcluster.crd.Access;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Security;
import io.kvcluster.operator.resources.Durations;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.TokenSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Follows the tokens in the Secrets that access rules name, including the operator's own rule for NAME-app. */
final class TokenSecrets {
    private static final Duration DEFAULT_OVERLAP = Duration.ofMinutes(10);

    /** A Secret has at most two tokens, and one change can replace both. */
    private static final int MAX_REPLACED = 2;

    private final Situation situation;
    private final String application;

    TokenSecrets(Situation situation) {
        this.situation = situation;
        this.application = Names.applicationSecret(situation.key().name());
    }

    /** Returns the Secrets to read. There are none while callers are not checked. */
    SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>();
        if (situation.policy().clientAuth() != Security.ClientAuth.DISABLED) {
            Stream.concat(applicationRule().stream(), situation.rules().stream())
                    .map(Access::secret)
                    .filter(Objects::nonNull)
                    .forEach(names::add);
            situation.retainedRules().stream()
                    .filter(AccessRule::hasSource)
                    .forEach(rule -> names.add(rule.getSource().getSecret()));
        }
        return names;
    }

    /**
     * <b>Must</b>: only the spec adds this rule to a cluster that already authenticates clients. Otherwise an upgrade, or
     * the removal of a narrower rule for the same Secret, would grant access to all keys.
     */
    Optional<Access> applicationRule() {
        boolean replaced = situation.rules().stream()
                .anyMatch(rule -> application.equals(rule.secret()) || application.equals(rule.user()));
        return situation
                .grants()
                .filter(security ->
                        !replaced && Objects.requireNonNullElseGet(security.applicationSecret(), this::isDue))
                .map(_ -> new Access(
                        null,
                        application,
                        null,
                        application,
                        List.of(),
                        List.of(Access.Permission.READ, Access.Permission.WRITE),
                        List.of(),
                        true,
                        null));
    }

    private boolean isDue() {
        if (situation.lastNode().isPresent()) {
            return situation.lastNode().get().settings().getClientAuth() == ClientAuthMode.DISABLED
                    || situation.publishedRules().stream()
                            .anyMatch(rule -> rule.getSource().getGenerated());
        }
        return situation
                .previousStatus()
                .map(state -> state.clientAuth() == Security.ClientAuth.DISABLED
                        || (AccessRules.hadAllKeys(state, "user:" + application)
                                && Optional.of(situation.cluster().getStatus())
                                        .map(KvClusterStatus::binding)
                                        .isPresent()))
                .orElse(true);
    }

    /** Returns the name of the application Secret, if it has a token that the nodes are told to accept. */
    Optional<String> binding() {
        return situation.publishedRules().stream()
                .filter(rule -> rule.getSource().getSecret().equals(application) && rule.getTokenSha256Count() > 0)
                .findFirst()
                .map(_ -> application);
    }

    /** Adds the Secret's tokens, and those that it had within the overlap. A failed read changes none. */
    void addTokens(AccessRule.Builder rule, String secret, boolean generated) {
        AccessRule published = situation.publishedRules().stream()
                .filter(old -> old.getSource().getSecret().equals(secret)
                        && old.getUser().equals(rule.getUser()))
                .findFirst()
                .orElse(AccessRule.getDefaultInstance());
        Map<String, Long> replaced = new TreeMap<>(published.getSource().getReplacedMap());
        List<String> before = published.getTokenSha256List().stream()
                .filter(hash -> !replaced.containsKey(hash))
                .toList();
        List<String> current = hashes(secret, generated).orElse(before);
        long now = situation.now().getEpochSecond();
        before.forEach(hash -> replaced.put(hash, now));
        replaced.keySet().removeAll(current);
        TokenSource.Builder source = TokenSource.newBuilder()
                .setSecret(secret)
                .setGenerated(generated)
                .setExternal(!generated && isExternal(secret));
        rule.addAllTokenSha256(current);
        replaced.entrySet().stream()
                .filter(token -> now < token.getValue() + overlap().toSeconds())
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_REPLACED)
                .forEach(token -> {
                    rule.addTokenSha256(token.getKey());
                    source.putReplaced(token.getKey(), token.getValue());
                });
        rule.setSource(source);
    }

    /** Returns whether another program owns the Secret, or did before it was deleted. That program may recreate it. */
    boolean isExternal(String secret) {
        return Optional.ofNullable(situation.tokens().get(secret))
                .filter(slot -> slot.content().isPresent())
                .map(Slot::isForeign)
                .orElseGet(() -> situation.publishedRules().stream()
                        .map(AccessRule::getSource)
                        .anyMatch(source -> source.getSecret().equals(secret) && source.getExternal()));
    }

    /** Returns empty if the Secret could not be read. */
    private Optional<List<String>> hashes(String secret, boolean generated) {
        return Optional.ofNullable(situation.tokens().get(secret)).flatMap(slot -> {
            if (slot.content().isEmpty()) {
                return slot.isWritable() ? Optional.of(List.of()) : Optional.empty();
            }
            // An unrelated Secret that happens to be named NAME-app must not grant access.
            return Optional.of(
                    generated && slot.isForeign()
                            ? List.of()
                            : slot.content().get().hashes());
        });
    }

    private Duration overlap() {
        return situation
                .grants()
                .or(() -> situation.spec().map(KvClusterSpec::security))
                .map(Security::tokenOverlap)
                .flatMap(Durations::parse)
                .orElse(DEFAULT_OVERLAP);
    }

    List<String> problems() {
        return names().stream()
                .flatMap(name ->
                        Optional.ofNullable(situation.tokens().get(name)).flatMap(slot -> problem(name, slot)).stream())
                .toList();
    }

    private Optional<String> problem(String name, Slot<TokenFiles> slot) {
        if (slot.isForeign() && name.equals(application) && applicationRule().isPresent()) {
            return slot.obstacle()
                    .map(obstacle -> obstacle.message() + ", or set spec.security.applicationSecret to false");
        }
        if (slot.content().isEmpty() && slot.isWritable() && isExternal(name)) {
            return Optional.of(
                    "Secret/" + name
                            + " was deleted, so its token expires; recreate it, or remove and add its rule to let the operator create it");
        }
        return slot.obstacle()
                .filter(_ -> !slot.isForeign())
                .map(Slot.Obstacle::message)
                .or(() -> slot.content()
                        .flatMap(TokenFiles::problem)
                        .map(problem -> "the token in Secret/" + name + " is not accepted: " + problem));
    }
}
