package io.kvcluster.node.training;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.proto.security.SecuritySettings;
import io.kvcluster.proto.security.ServiceAccountIssuer;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the security volume of a {@link TrainingRun} as the operator would, and holds the callers' credentials. */
final class TrainingSecurity {
    private static final String ISSUER = "https://kubernetes.default.svc";
    private static final String AUDIENCE = "kvcluster.io/training/training";
    private static final String TEMPORARY_FILE = "next";
    private static final int RSA_BITS = 2048;

    private final FileDisk directory;
    private final TrainingCertificates certificates;
    private final Token apiToken = Token.generate();
    private final RSAKey signingKey = new RSAKeyGenerator(RSA_BITS)
            .keyID("training")
            .keyUse(KeyUse.SIGNATURE)
            .algorithm(JWSAlgorithm.RS256)
            .generate();
    private long revision;

    TrainingSecurity(Path directory, List<String> addresses)
            throws IOException, InterruptedException, GeneralSecurityException, JOSEException {
        this.directory = new FileDisk(directory);
        this.certificates = TrainingCertificates.issue(this.directory, addresses);
    }

    Path directory() {
        return directory.path("");
    }

    /** Writes the volume and returns its revision. Only security.json differs between revisions. */
    long publish(ClientAuthMode mode) throws IOException {
        SecuritySettings settings = SecuritySettings.newBuilder()
                .setRevision(++revision)
                .setPeerTls(PeerTlsStage.STRICT)
                .setClientAuth(mode)
                .addAccess(AccessRule.newBuilder()
                        .setUser("admin")
                        .addTokenSha256(apiToken.sha256())
                        .addAllow(Permission.ADMIN))
                .addAccess(AccessRule.newBuilder()
                        .setServiceAccount("training/client")
                        .addAllow(Permission.READ)
                        .addAllow(Permission.WRITE)
                        .addPrefixes("training-"))
                .setServiceAccounts(ServiceAccountIssuer.newBuilder()
                        .setIssuer(ISSUER)
                        .setAudience(AUDIENCE)
                        .setJwks(new JWKSet(signingKey.toPublicJWK()).toString()))
                .build();
        SecurityVolume volume = new SecurityVolume(
                settings,
                certificates.node(),
                List.of(certificates.ca()),
                Optional.empty(),
                List.of(),
                Optional.empty());
        for (Map.Entry<String, String> file : volume.files().entrySet()) {
            ByteBuffer content = ByteBuffer.wrap(file.getValue().getBytes(UTF_8));
            try (DiskFile written = directory.create(TEMPORARY_FILE, content.remaining())) {
                written.write(content, 0);
            }
            directory.rename(TEMPORARY_FILE, file.getKey());
        }
        return revision;
    }

    Credentials operator() {
        return new Credentials(
                List.of(certificates.ca()), TlsNames.NODE, Optional.empty(), Optional.of(certificates.operator()));
    }

    /** An API token with the permission Admin. */
    Credentials admin() {
        return credentials(apiToken);
    }

    /** A ServiceAccount token that may read and write the keys that start with a node's name. */
    @SuppressWarnings("JavaUtilDate") // required by the JWT library
    Credentials serviceAccount() throws JOSEException, InvalidSecurityFileException {
        Instant now = Instant.ofEpochMilli(SystemEnvironment.systemClock().wallMillis());
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256)
                        .keyID(signingKey.getKeyID())
                        .build(),
                new JWTClaimsSet.Builder()
                        .issuer(ISSUER)
                        .audience(AUDIENCE)
                        .subject("system:serviceaccount:training:client")
                        .notBeforeTime(Date.from(now))
                        .expirationTime(Date.from(now.plus(Duration.ofHours(1))))
                        .claim("kubernetes.io", Map.of("namespace", "training"))
                        .build());
        token.sign(new RSASSASigner(signingKey));
        return credentials(Token.parse(Credentials.TOKEN, token.serialize()));
    }

    private Credentials credentials(Token token) {
        return new Credentials(List.of(certificates.ca()), TlsNames.NODE, Optional.of(token), Optional.empty());
    }
}
