package io.kvcluster.operator.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.kvcluster.operator.security.ServiceAccountKeys;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** All requests arrive on loopback, as those do that a mesh proxy delivers. */
class ConsoleLoginTest {
    private static final String ISSUER = "https://kubernetes.default.svc.cluster.local";
    private static final RSAKey KEY = newKey();

    static final ConsoleLogin LOGIN = new ConsoleLogin(
            "system",
            "kv-console",
            () -> new ServiceAccountKeys.Result(
                    Optional.of(new ServiceAccountKeys.Keys(ISSUER, new JWKSet(KEY).toString())), Optional.empty()));

    private final ConsoleFixture console = new ConsoleFixture("{replicas: 3}", LOGIN).publishObservation();

    @AfterEach
    void stop() {
        console.close();
    }

    @Test
    void clusterDataNeedsAToken() throws Exception {
        for (String path : List.of("/clusters", "/clusters/ns/demo", "/nodes", "/ring", "/mapping?key=k")) {
            HttpResponse<String> anonymous = console.get(path);
            assertThat(anonymous.statusCode()).as(path).isEqualTo(401);
            assertThat(anonymous.body()).contains("kubectl kv console", "create token kv-console -n system");
            assertThat(get(path, validToken()).statusCode()).as(path).isEqualTo(200);
        }
        for (String path : List.of("/health/live", "/health/ready", "/metrics", "/console")) {
            assertThat(console.get(path).statusCode()).as(path).isEqualTo(200);
        }
        assertThat(console.get("/health/../clusters").statusCode()).isEqualTo(404);
    }

    @Test
    void otherTokensAreRefusedWithoutBeingQuoted() throws Exception {
        for (String token : List.of(
                sign(newKey(), claims()),
                sign(KEY, claims().subject("system:serviceaccount:other:kv-console")),
                sign(KEY, claims().audience(ISSUER)),
                sign(KEY, claims().issuer("https://other.example")),
                sign(KEY, claims().expirationTime(null)),
                new PlainJWT(claims().build()).serialize(),
                "nonsense")) {
            HttpResponse<String> response = get("/clusters", token);
            assertThat(response.statusCode()).isEqualTo(401);
            assertThat(response.body()).contains("not issued for this console").doesNotContain(token);
        }
        assertThat(get("/clusters", sign(KEY, claims().expirationTime(inHours(-1))))
                        .body())
                .contains("has expired");
    }

    @Test
    void withoutSigningKeysNoTokenIsAccepted() throws Exception {
        ConsoleLogin login = new ConsoleLogin(
                "system", "kv-console", () -> new ServiceAccountKeys.Result(Optional.empty(), Optional.of("no keys")));
        assertThat(login.check("Bearer " + validToken())).map(Problem::detail).contains("no keys");
    }

    @Test
    void aForeignHostNeedsATokenEvenWhereNoneIsRequired() throws Exception {
        try (ConsoleFixture open = new ConsoleFixture("{replicas: 3}")) {
            for (String path : List.of("/clusters", "/console", "/metrics")) {
                for (ConsoleFixture each : List.of(open, console)) {
                    HttpResponse<String> response = each.getAsReboundPage(path, "Bearer guess");
                    assertThat(response.statusCode()).as(path).isEqualTo(403);
                    assertThat(response.body()).contains("Host 'rebound.test:8080'", "KV_ALLOWED_HOSTS");
                }
                assertThat(console.getAsReboundPage(path, "Bearer " + validToken())
                                .statusCode())
                        .isEqualTo(200);
            }
        }
    }

    private HttpResponse<String> get(String path, String token) {
        return console.request("GET", path, "Authorization", "Bearer " + token);
    }

    static String validToken() throws JOSEException {
        return sign(KEY, claims());
    }

    private static JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer(ISSUER)
                .subject("system:serviceaccount:system:kv-console")
                .audience(ConsoleLogin.AUDIENCE)
                .expirationTime(inHours(1));
    }

    private static Date inHours(int hours) {
        return Date.from(Instant.now().plus(Duration.ofHours(hours)));
    }

    private static String sign(RSAKey key, JWTClaimsSet.Builder claims) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(), claims.build());
        token.sign(new RSASSASigner(key));
        return token.serialize();
    }

    private static RSAKey newKey() {
        try {
            return new RSAKeyGenerator(2048)
                    .keyID("key")
                    .keyUse(KeyUse.SIGNATURE)
                    .algorithm(JWSAlgorithm.RS256)
                    .generate();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }
}
