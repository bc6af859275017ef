package io.kvcluster.node.access;

import io.kvcluster.node.command.Reason;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.proto.security.SecuritySettings;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.Token;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The mode and the access rules of one security volume, or of a standalone node. Thread-safe. */
final class Policy {
    static final String CERTIFICATE = "certificate:";
    private static final String USER = "user:";
    private static final String SERVICE_ACCOUNT = "serviceaccount:";

    private static final Principal PLAINTEXT = new Principal.Unknown(
            Reason.TLS_REQUIRED,
            "this cluster accepts only TLS (spec.security.clientAuth is Required); use HTTPS on port 8443, or gRPC with TLS on port 50051 (kv: --credentials DIR)");
    private static final Principal UNKNOWN_TOKEN = new Principal.Unknown(
            "the token is unknown or was revoked; it must be in the cluster's application Secret, or match the secret or tokenSha256 of a rule in spec.security.access");
    private static final Principal WITHDRAWN_KEY = new Principal.Unknown(
            "the ServiceAccount token's signing key or issuer is no longer trusted; use a new token");

    private static final Principal WRONG_TOKEN =
            new Principal.Unknown("the token is not the one with which this standalone node was started");
    private static final Principal NO_TOKEN = new Principal.Unknown(
            "this standalone node requires the token in its variable KV_TOKEN; send it as 'Authorization: Bearer TOKEN' or as the Redis password (kv and the Java client: set KV_PLAINTEXT_TOKEN)");

    private final boolean standalone;
    private final ClientAuthMode mode;
    private final boolean allowsPlaintextTokens;
    private final Map<String, Grants> grantsByIdentity = new HashMap<>();
    private final Map<String, String> identitiesByTokenSha256 = new HashMap<>();
    private final SigningKeys signingKeys;
    private final ClientCertificates certificates;

    Policy(SecurityVolume volume, Clock clock) {
        this(false, volume.settings(), volume.trust(), volume.clientCas(), clock);
    }

    private Policy(
            boolean standalone,
            SecuritySettings settings,
            List<X509Certificate> nodeCas,
            List<X509Certificate> clientCas,
            Clock clock) {
        this.standalone = standalone;
        mode = settings.getClientAuth();
        allowsPlaintextTokens = settings.getAllowPlaintextTokens();
        settings.getAccessList().forEach(this::add);
        signingKeys = new SigningKeys(settings.getServiceAccounts());
        certificates = new ClientCertificates(nodeCas, clientCas, grantsByIdentity::get, clock);
    }

    /** Gives one token every permission, without TLS. */
    static Policy standalone(Token token, Clock clock) {
        SecuritySettings settings = SecuritySettings.newBuilder()
                .setClientAuth(ClientAuthMode.REQUIRED)
                .setAllowPlaintextTokens(true)
                .addAccess(AccessRule.newBuilder()
                        .setUser("admin")
                        .addTokenSha256(token.sha256())
                        .addAllow(Permission.ADMIN))
                .build();
        return new Policy(true, settings, List.of(), List.of(), clock);
    }

    private void add(AccessRule rule) {
        Optional<String> identity = switch (rule.getIdentityCase()) {
            case USER -> Optional.of(USER + rule.getUser());
            case SERVICE_ACCOUNT -> Optional.of(SERVICE_ACCOUNT + rule.getServiceAccount());
            case CERTIFICATE -> Optional.of(CERTIFICATE + rule.getCertificate());
            // A kind of identity from a later release.
            case IDENTITY_NOT_SET -> Optional.empty();
        };
        identity.ifPresent(name -> grantsByIdentity.merge(name, Grants.of(rule), Grants::plus));
        if (rule.hasUser()) {
            rule.getTokenSha256List().forEach(hash -> identitiesByTokenSha256.putIfAbsent(hash, USER + rule.getUser()));
        }
    }

    boolean isDisabled() {
        return mode == ClientAuthMode.DISABLED;
    }

    boolean isEnforced() {
        return mode == ClientAuthMode.REQUIRED;
    }

    SigningKeys signingKeys() {
        return signingKeys;
    }

    /** Returns whether credentials count on such a connection. */
    boolean acceptsTransport(boolean tls) {
        return tls || allowsPlaintextTokens;
    }

    Principal resolve(Credential credential, boolean tls) {
        if (!acceptsTransport(tls)) {
            return PLAINTEXT;
        }
        Principal principal = identify(credential);
        if (standalone && principal instanceof Principal.Unknown) {
            return credential instanceof Credential.Invalid ? NO_TOKEN : WRONG_TOKEN;
        }
        return principal;
    }

    private Principal identify(Credential credential) {
        return switch (credential) {
            case Credential.Invalid invalid -> new Principal.Unknown(invalid.problem());
            case Credential.UnverifiedToken unverified -> new Principal.Unknown(unverified.problem());
            case Credential.ApiToken token -> {
                String identity = identitiesByTokenSha256.get(token.sha256());
                yield identity == null
                        ? UNKNOWN_TOKEN
                        : new Principal.Known(identity, grantsByIdentity.get(identity), Principal.Known.NEVER);
            }
            case Credential.SignedToken token -> signingKeys.accept(token) ? serviceAccount(token) : WITHDRAWN_KEY;
            case Credential.Certificate certificate -> certificates.resolve(certificate.chain());
        };
    }

    private Principal serviceAccount(Credential.SignedToken token) {
        String identity = SERVICE_ACCOUNT + token.account();
        Grants own = grantsByIdentity.get(identity);
        Grants shared = grantsByIdentity.get(identity.substring(0, identity.indexOf('/')) + "/*");
        return new Principal.Known(
                identity, own == null ? shared : shared == null ? own : own.plus(shared), token.expiresAtMillis());
    }
}
