package io.kvcluster.node.warmup;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.proto.security.SecuritySettings;
import io.kvcluster.proto.security.ServiceAccountIssuer;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.Token;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The security settings of a {@link ScratchCluster}. They have the real node's certificate and modes, so that the same
 * code runs, but their own tokens. They exist only in memory.
 *
 * @param tokens one for each kind of caller; empty for a plaintext caller. The first has the permission Admin.
 */
record ScratchSecurity(Optional<SecurityVolume> volume, List<Optional<String>> tokens) {
    /** All keys of the workload start with this. */
    static final String PREFIX = "w/";

    private static final String ISSUER = "https://warm-up.invalid";
    private static final int RSA_BITS = 2048;

    static ScratchSecurity like(Optional<SecurityVolume> real) throws JOSEException {
        if (real.isEmpty()) {
            return new ScratchSecurity(real, List.of(Optional.empty()));
        }
        SecuritySettings original = real.get().settings();
        SecuritySettings.Builder settings = SecuritySettings.newBuilder()
                .setRevision(1)
                .setPeerTls(original.getPeerTls())
                .setClientAuth(original.getClientAuth());
        List<Optional<String>> tokens = new ArrayList<>();
        if (original.getClientAuth() != ClientAuthMode.DISABLED) {
            Token admin = Token.generate();
            settings.addAccess(AccessRule.newBuilder()
                    .setUser("admin")
                    .addTokenSha256(admin.sha256())
                    .addAllow(Permission.ADMIN));
            tokens.add(Optional.of(admin.reveal()));
            AccessRule.Builder application = AccessRule.newBuilder()
                    .addAllow(Permission.READ)
                    .addAllow(Permission.WRITE)
                    .addPrefixes(PREFIX);
            if (original.getAccessList().stream()
                    .anyMatch(rule -> !rule.getServiceAccount().isEmpty())) {
                application.setServiceAccount("warm-up/client");
                tokens.add(Optional.of(serviceAccountToken(settings)));
            } else {
                Token token = Token.generate();
                application.setUser("application").addTokenSha256(token.sha256());
                tokens.add(Optional.of(token.reveal()));
            }
            settings.addAccess(application);
        }
        if (original.getClientAuth() != ClientAuthMode.REQUIRED) {
            tokens.add(Optional.empty());
        }
        SecurityVolume volume = new SecurityVolume(
                settings.build(), real.get().node(), real.get().trust(), Optional.empty(), List.of(), Optional.empty());
        return new ScratchSecurity(Optional.of(volume), tokens);
    }

    /** Adds an issuer to the settings, and returns a token of it. */
    @SuppressWarnings("JavaUtilDate") // required by the JWT library
    private static String serviceAccountToken(SecuritySettings.Builder settings) throws JOSEException {
        RSAKey key = new RSAKeyGenerator(RSA_BITS)
                .keyID(ScratchCluster.NAME)
                .keyUse(KeyUse.SIGNATURE)
                .algorithm(JWSAlgorithm.RS256)
                .generate();
        settings.setServiceAccounts(ServiceAccountIssuer.newBuilder()
                .setIssuer(ISSUER)
                .setAudience(ScratchCluster.NAME)
                .setJwks(new JWKSet(key.toPublicJWK()).toString()));
        Instant now = Instant.ofEpochMilli(SystemEnvironment.systemClock().wallMillis());
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(),
                new JWTClaimsSet.Builder()
                        .issuer(ISSUER)
                        .audience(ScratchCluster.NAME)
                        .subject("system:serviceaccount:warm-up:client")
                        .notBeforeTime(Date.from(now))
                        .expirationTime(Date.from(now.plus(Duration.ofHours(1))))
                        .claim("kubernetes.io", Map.of("namespace", "warm-up"))
                        .build());
        token.sign(new RSASSASigner(key));
        return token.serialize();
    }
}
