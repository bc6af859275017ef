package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.Access;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Security;
import io.kvcluster.crd.ServerCertificate;
import io.kvcluster.operator.resources.Durations;
import io.kvcluster.operator.resources.Names;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates {@code spec.security}. No message quotes {@code tokenSha256}, which may hold a token by mistake. */
final class SecuritySpecRules {
    private static final Pattern OBJECT_NAME = Pattern.compile(Security.OBJECT_NAME);
    private static final Pattern SERVICE_ACCOUNT = Pattern.compile(Access.SERVICE_ACCOUNT);
    private static final Pattern USER = Pattern.compile(Access.USER);
    private static final Pattern COMMON_NAME = Pattern.compile(".+", Pattern.DOTALL);
    private static final Pattern SHA_256 = Pattern.compile(Access.SHA_256);

    /** The spec is also stored in two annotations, which share 256 KiB, and the rules must fit in a Secret. */
    private static final int MAX_ACCESS_BYTES = 100 * 1024;

    private final SpecRules rules;

    SecuritySpecRules(SpecRules rules) {
        this.rules = rules;
    }

    @SuppressWarnings("ConstantValue") // Required components are null in JSON that no API server has validated.
    void check(String cluster, KvClusterSpec spec, @Nullable KvClusterSpec before) {
        if (spec.link() != null) {
            name("spec.link.credentialsSecret", spec.link().credentialsSecret(), "a Secret name");
        }
        Security security = spec.security();
        rules.require(
                security.tokenOverlap() == null
                        || SpecRules.isInRange(
                                Durations.parse(security.tokenOverlap()), Duration.ofSeconds(1), Duration.ofHours(168)),
                "spec.security.tokenOverlap is " + security.tokenOverlap() + " but must be from 1s to 168h");
        rules.require(
                security.clientAuth() != Security.ClientAuth.REQUIRED
                        || security.peerTls() != Security.PeerTls.DISABLED,
                "spec.security.peerTls cannot be Disabled when spec.security.clientAuth is Required, because the peer port bypasses authorization");
        name("spec.security.clientCa", security.clientCa(), "a ConfigMap name");
        ServerCertificate tls = security.tls();
        if (tls != null) {
            rules.require(tls.secretName() != null, "spec.security.tls.secretName is required");
            rules.require(tls.serverName() != null, "spec.security.tls.serverName is required");
            name("spec.security.tls.secretName", tls.secretName(), "a Secret name");
            name("spec.security.tls.serverName", tls.serverName(), "a lower-case DNS name");
        }
        List<Access> access = security.access();
        rules.require(
                access.size() <= Security.MAX_RULES,
                "spec.security.access has " + access.size() + " rules but may have at most " + Security.MAX_RULES);
        int bytes = Serialization.asJson(access).getBytes(StandardCharsets.UTF_8).length;
        rules.require(
                bytes <= MAX_ACCESS_BYTES,
                "spec.security.access has " + bytes + " bytes as JSON but may have at most " + MAX_ACCESS_BYTES
                        + "; use fewer or shorter prefixes");
        // As in the CRD, a list that already had a rule without a scope stays valid.
        boolean needsScopes =
                before == null || before.security().access().stream().noneMatch(Access::lacksScope);
        Map<String, String> usersBySecret = new HashMap<>();
        for (int i = 0; i < access.size(); i++) {
            String rule = "rule " + (i + 1) + ": ";
            identity(rule, access.get(i));
            secret(rule, cluster, access.get(i), usersBySecret);
            permissions(rule, access.get(i));
            rules.require(!needsScopes || !access.get(i).lacksScope(), rule + Access.NEEDS_SCOPE);
        }
    }

    private void secret(String rule, String cluster, Access access, Map<String, String> usersBySecret) {
        String secret = access.secret();
        if (secret == null || access.user() == null) {
            return;
        }
        String field = rule + "spec.security.access.secret";
        name(field, secret, "a Secret name");
        rules.require(
                !List.of(Names.caSecret(cluster), Names.nodeSecret(cluster), Names.adminSecret(cluster))
                        .contains(secret),
                field + " is " + secret + " but that Secret is reserved for the operator");
        String user = usersBySecret.computeIfAbsent(secret, _ -> access.user());
        rules.require(
                user.equals(access.user()),
                field + " is " + secret + " but that Secret already holds the token of the user " + user);
    }

    private void identity(String rule, Access access) {
        long identities = Stream.of(access.serviceAccount(), access.user(), access.certificate())
                .filter(Objects::nonNull)
                .count();
        rules.require(
                identities == 1,
                rule + "spec.security.access needs exactly one of serviceAccount, user and certificate");
        rules.text(
                rule + "spec.security.access.serviceAccount",
                access.serviceAccount(),
                SERVICE_ACCOUNT,
                317,
                "NAMESPACE/NAME or NAMESPACE/*");
        rules.text(rule + "spec.security.access.user", access.user(), USER, 63, "a name (letters, digits and -_.@)");
        rules.text(rule + "spec.security.access.certificate", access.certificate(), COMMON_NAME, 64, "a common name");
        rules.require(
                !Access.ADMIN_USER.equals(access.user()),
                rule
                        + "spec.security.access.user cannot be admin, which is reserved for the user in the Secret NAME-admin");
        List<String> hashes = access.tokenSha256();
        rules.require(
                (hashes.isEmpty() ? 0 : 1) + (access.secret() == null ? 0 : 1) == (access.user() == null ? 0 : 1),
                rule + Access.NEEDS_TOKEN);
        rules.require(
                hashes.size() <= 2 && hashes.stream().allMatch(SHA_256.asMatchPredicate()),
                rule
                        + "spec.security.access.tokenSha256 must list 1 or 2 SHA-256 hashes of 64 lower-case hex digits, not tokens");
    }

    private void permissions(String rule, Access access) {
        rules.require(
                !access.allow().isEmpty() && access.allow().size() <= 6,
                rule + "spec.security.access.allow must list 1 to 6 of Read, Write, Script, Undo, Replicate and Admin");
        List<String> prefixes = access.prefixes();
        rules.require(access.prefix() == null, rule + Access.MISSPELLED_PREFIXES);
        rules.require(prefixes.isEmpty() || !Boolean.TRUE.equals(access.allKeys()), rule + Access.TWO_SCOPES);
        rules.require(
                prefixes.size() <= Access.MAX_PREFIXES,
                rule + "spec.security.access.prefixes has " + prefixes.size() + " entries but may have at most "
                        + Access.MAX_PREFIXES);
        rules.require(
                prefixes.stream()
                        .allMatch(prefix -> !prefix.isEmpty()
                                && prefix.getBytes(StandardCharsets.UTF_8).length <= Access.MAX_PREFIX_BYTES),
                rule + "spec.security.access.prefixes must have 1 to " + Access.MAX_PREFIX_BYTES + " bytes each");
        rules.require(
                prefixes.isEmpty()
                        || Set.of(
                                        Access.Permission.READ,
                                        Access.Permission.WRITE,
                                        Access.Permission.SCRIPT,
                                        Access.Permission.UNDO)
                                .containsAll(access.allow()),
                rule
                        + "spec.security.access.prefixes cannot be combined with Admin or Replicate, which apply to all keys");
    }

    private void name(String field, @Nullable String value, String kind) {
        rules.text(field, value, OBJECT_NAME, 253, kind);
    }
}
