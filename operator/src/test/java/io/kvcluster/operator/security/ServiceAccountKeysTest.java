package io.kvcluster.operator.security;

import static io.kvcluster.operator.security.ServiceAccountKeys.DISCOVERY;
import static io.kvcluster.operator.security.ServiceAccountKeys.INTERVAL;
import static io.kvcluster.operator.security.ServiceAccountKeys.JWKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.kvcluster.operator.security.ServiceAccountKeys.Keys;
import io.kvcluster.operator.security.ServiceAccountKeys.Result;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@EnableKubernetesMockClient(https = false)
@SuppressWarnings("NullAway.Init") // The extension sets the client and the server.
class ServiceAccountKeysTest {
    private static final String ISSUER = "https://kubernetes.default.svc";
    private static final String RSA = "{\"e\":\"AQAB\",\"kid\":\"a\",\"kty\":\"RSA\",\"n\":\"bg\"}";
    private static final String EC = "{\"crv\":\"P-256\",\"kid\":\"b\",\"kty\":\"EC\",\"x\":\"eA\",\"y\":\"eQ\"}";

    private KubernetesClient client;
    private KubernetesMockServer server;
    private Instant now = Instant.parse("2026-03-01T12:00:00Z");
    private ServiceAccountKeys keys;

    @BeforeEach
    void create() {
        keys = new ServiceAccountKeys(client, () -> now);
    }

    @Test
    void readsTheKeysFromTheApiServerAndIgnoresJwksUri() {
        respond("/elsewhere", 200, set(EC));
        publish(set(RSA));
        Result result = keys.current();
        assertThat(result).isEqualTo(new Result(Optional.of(new Keys(ISSUER, set(RSA))), Optional.empty()));
        assertThat(result.keys().orElseThrow().forCluster("shop", "demo").getAudience())
                .isEqualTo("kvcluster.io/shop/demo");
    }

    @Test
    void readsOnceAMinuteAndDropsRemovedKeys() {
        publish(set(RSA));
        keys.current();
        publish(set(EC));
        now = now.plus(INTERVAL).minusSeconds(1);
        assertThat(keys.current().keys()).map(Keys::jwks).hasValue(set(RSA));
        assertThat(server.getRequestCount()).isEqualTo(2);
        now = now.plusSeconds(1);
        assertThat(keys.current().keys()).map(Keys::jwks).hasValue(set(EC));
    }

    @Test
    void keepsOnlyPublicKeysInAStableOrder() {
        publish(set(
                "{\"n\":\"bg\",\"kty\":\"RSA\",\"d\":\"ZA\",\"kid\":\"a\",\"e\":\"AQAB\"}",
                "{\"kty\":\"oct\",\"k\":\"aw\"}",
                EC,
                EC));
        assertThat(keys.current().keys()).map(Keys::jwks).hasValue(set(EC, RSA));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void keepsTheLastGoodKeysAndDoesNotRetryAtOnce(int status, String body, String problem) {
        publish(set(RSA));
        keys.current();
        now = now.plus(INTERVAL);
        discovery();
        respond(JWKS, status, body);
        assertThat(keys.current().problem().orElseThrow()).contains(JWKS, problem);
        assertThat(keys.current().keys()).map(Keys::jwks).hasValue(set(RSA));
        assertThat(server.getRequestCount()).isEqualTo(4);

        now = now.plus(INTERVAL);
        publish(set(RSA));
        assertThat(keys.current().problem()).isEmpty();
    }

    static List<Arguments> failures() {
        return List.of(
                Arguments.of(403, "{}", "system:service-account-issuer-discovery"),
                Arguments.of(404, "{}", "does not exist"),
                Arguments.of(503, "{}", "HTTP status 503"),
                Arguments.of(200, "<html>", "is not JSON"),
                Arguments.of(200, set(), "has no RSA or EC key"),
                Arguments.of(
                        200,
                        Named.of("oversized", set(RSA) + " ".repeat(ServiceAccountKeys.MAX_BYTES)),
                        "larger than"));
    }

    @Test
    void reportsWhyThereAreNoKeys() {
        respond(DISCOVERY, 200, "{}");
        assertThat(keys.current().keys()).isEmpty();
        assertThat(keys.current().problem().orElseThrow()).endsWith(DISCOVERY + " has no issuer");
    }

    private void publish(String jwks) {
        discovery();
        respond(JWKS, 200, jwks);
    }

    private void discovery() {
        respond(DISCOVERY, 200, "{\"issuer\":\"" + ISSUER + "\",\"jwks_uri\":\"" + server.url("/elsewhere") + "\"}");
    }

    private void respond(String path, int status, String body) {
        server.expect().get().withPath(path).andReturn(status, body).once();
    }

    private static String set(String... keys) {
        return "{\"keys\":[" + String.join(",", keys) + "]}";
    }
}
