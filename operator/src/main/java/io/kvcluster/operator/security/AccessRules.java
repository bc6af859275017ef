package io.kvcluster.operator.security;

import io.kvcluster.crd.Access;
import io.kvcluster.crd.SecurityState;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.proto.security.SecuritySettings;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.Token;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts the rules of the spec to those of the volume. */
final class AccessRules {
    private AccessRules() {}

    static List<AccessRule> of(Situation situation, ClientAuthMode mode) {
        if (mode == ClientAuthMode.DISABLED) {
            return List.of();
        }
        List<AccessRule> published = situation.publishedRules();
        Stream<AccessRule> rules = toPublish(situation);
        // A failed read must not revoke the admin token. A deletion or another owner does.
        boolean unknown = situation
                .admin()
                .obstacle()
                .filter(obstacle -> !obstacle.permanent())
                .isPresent();
        Stream<AccessRule> admin = unknown
                ? published.stream().filter(AccessRules::isAdmin)
                : situation.admin().content().flatMap(Credentials::token).stream()
                        .map(AccessRules::admin);
        return Stream.concat(admin, rules).toList();
    }

    /** Returns the identities that have a rule without prefixes. Script and Undo alone give access to no key. */
    static List<String> withAllKeys(SecuritySettings settings) {
        return identities(settings.getAccessList().stream()
                .filter(rule -> rule.getPrefixesCount() == 0
                        && !List.of(Permission.SCRIPT, Permission.UNDO).containsAll(rule.getAllowList())));
    }

    /** Returns the identities of the rules that are not published, because they name neither prefixes nor allKeys. */
    static List<String> withheld(Situation situation) {
        return identities(situation.rules().stream()
                .filter(rule -> isWithheld(situation, rule))
                .map(rule -> convert(rule).build()));
    }

    static boolean hadAllKeys(SecurityState state, String identity) {
        return state.accessToAllKeys() != null && state.accessToAllKeys().contains(identity);
    }

    /** While the rules are invalid, only the removal of an identity takes effect. */
    static boolean isRetained(Situation situation, AccessRule published) {
        return !isAdmin(published) && !isRemoved(situation, published);
    }

    private static boolean isRemoved(Situation situation, AccessRule published) {
        return situation.spec().isPresent()
                && !published.getSource().getGenerated()
                && situation.cluster().getSpec().security().access().stream()
                        .noneMatch(rule -> identity(convert(rule).build()).equals(identity(published)));
    }

    private static Stream<AccessRule> toPublish(Situation situation) {
        TokenSecrets secrets = new TokenSecrets(situation);
        if (situation.grants().isEmpty()) {
            return situation.retainedRules().stream().map(rule -> withCurrentTokens(rule, secrets));
        }
        Stream<AccessRule> listed = situation.rules().stream()
                .filter(rule -> !isWithheld(situation, rule))
                .map(rule -> withTokens(rule, secrets, false));
        return Stream.concat(secrets.applicationRule().map(rule -> withTokens(rule, secrets, true)).stream(), listed);
    }

    /**
     * <b>Must</b>: a rule without a scope grants no new access, because its prefixes may be misspelled. It stays if the
     * identity already has that access. If the volume was lost, only the status tells.
     */
    private static boolean isWithheld(Situation situation, Access access) {
        if (!access.lacksScope()) {
            return false;
        }
        AccessRule rule = convert(access).build();
        if (situation.lastNode().isEmpty()) {
            return situation
                    .previousStatus()
                    .filter(state -> hadAllKeys(state, identity(rule)))
                    .isEmpty();
        }
        return situation.publishedRules().stream()
                .noneMatch(old -> identity(old).equals(identity(rule))
                        && old.getPrefixesCount() == 0
                        && old.getAllowList().containsAll(rule.getAllowList()));
    }

    private static List<String> identities(Stream<AccessRule> rules) {
        return rules.map(AccessRules::identity).distinct().sorted().toList();
    }

    private static String identity(AccessRule rule) {
        if (rule.hasServiceAccount()) {
            return "serviceaccount:" + rule.getServiceAccount();
        }
        return rule.hasUser() ? "user:" + rule.getUser() : "certificate:" + rule.getCertificate();
    }

    private static boolean isAdmin(AccessRule rule) {
        return rule.getUser().equals(Access.ADMIN_USER);
    }

    private static AccessRule admin(Token token) {
        return AccessRule.newBuilder()
                .setUser(Access.ADMIN_USER)
                .addTokenSha256(token.sha256())
                .addAllow(Permission.ADMIN)
                .build();
    }

    private static AccessRule withTokens(Access access, TokenSecrets secrets, boolean generated) {
        AccessRule.Builder rule = convert(access);
        if (access.secret() != null) {
            secrets.addTokens(rule, access.secret(), generated);
        }
        return rule.build();
    }

    private static AccessRule withCurrentTokens(AccessRule published, TokenSecrets secrets) {
        if (!published.hasSource()) {
            return published;
        }
        AccessRule.Builder rule = published.toBuilder().clearTokenSha256();
        secrets.addTokens(
                rule, published.getSource().getSecret(), published.getSource().getGenerated());
        return rule.build();
    }

    private static AccessRule.Builder convert(Access access) {
        AccessRule.Builder rule =
                AccessRule.newBuilder().addAllTokenSha256(access.tokenSha256()).addAllPrefixes(access.prefixes());
        Optional.ofNullable(access.serviceAccount()).ifPresent(rule::setServiceAccount);
        Optional.ofNullable(access.user()).ifPresent(rule::setUser);
        Optional.ofNullable(access.certificate()).ifPresent(rule::setCertificate);
        access.allow().forEach(permission -> rule.addAllow(Permission.valueOf(permission.name())));
        return rule;
    }
}
