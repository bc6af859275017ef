package io.kvcluster.node.rpc.http;

import static io.kvcluster.node.rpc.http.SecureHttpFixture.ALLOWED_ORIGIN;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.CA;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.CLIENT_CA;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.FREE_PORT;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.TLS;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.basic;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.bearer;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.client;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.exchange;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.user;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.volume;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.kvcluster.node.CapturedLog;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.rpc.ScriptedWatcher;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpAuthenticationTest {
    private static final byte[] NOTHING = new byte[0];
    private static final Token TOKEN = Token.generate();
    private static final AccessRule ADMIN = user("ada", TOKEN, Permission.ADMIN).build();
    private static final AccessRule EDGE = AccessRule.newBuilder()
            .setCertificate("edge")
            .addAllow(Permission.ADMIN)
            .build();
    private static final SSLContext WITH_CERTIFICATE = client(TestVolumes.issue(CLIENT_CA, "edge"), CA);
    private static final String BEARER_ONLY = "Bearer realm=\"kvcluster\"";

    private SecureHttpFixture node;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        node = new SecureHttpFixture(directory, volume(ClientAuthMode.REQUIRED, ADMIN, EDGE));
    }

    @AfterEach
    void stop() throws InterruptedException {
        node.close();
    }

    @Test
    void theChallengeOffersBasicUnlessABearerTokenFailed() throws IOException {
        assertThat(get(TLS, "").header("WWW-Authenticate")).isEqualTo(BEARER_ONLY + "\nBasic realm=\"kvcluster\"");
        assertThat(get(TLS, bearer(Token.generate())).header("WWW-Authenticate"))
                .isEqualTo(BEARER_ONLY);
    }

    @Test
    void aRequestIsRejectedBeforeItsBodyIsSent() throws IOException {
        for (String expect : List.of("", "\r\nExpect: 100-continue")) {
            try (RawHttp http = node.connect(TLS)) {
                http.send("PUT /kv/a HTTP/1.1\r\nContent-Length: 1000000" + expect, NOTHING);
                RawHttp.Response response = http.response();
                assertThat(response.status()).isEqualTo(401);
                assertThat(response.header("Connection")).isEqualTo("close");
            }
        }
    }

    @Test
    void eachRequestOfAConnectionIsAuthenticatedUnderTheCurrentRules() throws IOException {
        try (RawHttp http = node.connect(TLS)) {
            assertThat(exchange(http, "GET /nodes", bearer(TOKEN), "").status()).isEqualTo(200);
            assertThat(exchange(http, "GET /nodes", "", "").status()).isEqualTo(401);
            node.security.adopt(volume(ClientAuthMode.REQUIRED));
            assertThat(exchange(http, "GET /nodes", bearer(TOKEN), "").status()).isEqualTo(401);
        }
    }

    @Test
    void removingTheClientCaReachesAnOpenConnection() throws IOException {
        try (RawHttp http = node.connect(WITH_CERTIFICATE)) {
            assertThat(exchange(http, "GET /nodes", "", "").status()).isEqualTo(200);
            node.security.adopt(TestVolumes.volume(CA, PeerTlsStage.STRICT, ClientAuthMode.REQUIRED, EDGE));
            assertThat(exchange(http, "GET /nodes", "", "").status()).isEqualTo(401);
        }
    }

    @Test
    void revokingATokenEndsItsEventStream() throws Exception {
        node.watcher.acceptWatches();
        try (RawHttp http = node.connect(TLS)) {
            http.send("GET /watch?prefix= HTTP/1.1" + bearer(TOKEN), NOTHING);
            http.skipToLine("event: synced");
            ScriptedWatcher.Opened watch = node.watcher.next();

            node.security.adopt(volume(ClientAuthMode.REQUIRED));

            assertThat(http.rest())
                    .contains("event: error", "\"reason\":\"UNAUTHENTICATED\"")
                    .endsWith("0\r\n\r\n");
            watch.awaitCancel();
        }
    }

    @Test
    void requiringAuthenticationEndsAPlaintextEventStream() throws Exception {
        node.security.adopt(volume(ClientAuthMode.DISABLED));
        node.watcher.acceptWatches();
        try (RawHttp http = node.connect(null)) {
            http.send("GET /watch?prefix= HTTP/1.1", NOTHING);
            http.skipToLine("event: synced");
            ScriptedWatcher.Opened watch = node.watcher.next();

            node.security.adopt(volume(ClientAuthMode.REQUIRED));
            watch.sink.accept(ScriptedWatcher.put("secret", NOTHING));

            assertThat(http.rest()).contains("\"reason\":\"TLS_REQUIRED\"").doesNotContain("secret");
        }
    }

    @Test
    void aTokenInTheUrlOrACookieIsNeitherAcceptedNorEchoed() throws IOException {
        String token = TOKEN.reveal();
        for (String target : List.of(
                "/watch?key=a&access_token=" + token,
                "/nodes?token=" + token,
                "https://ada:" + token + "@localhost/nodes")) {
            RawHttp.Response response = node.request(TLS, "GET " + target, "\r\nCookie: token=" + token, "");
            assertThat(response.status()).isEqualTo(401);
            assertThat(response.text()).doesNotContain(token);
        }
    }

    @Test
    void malformedCredentialsAppearInNoResponseOrLog() throws Exception {
        String secret = "MARKED-secret";
        try (CapturedLog log = new CapturedLog(Logger.ROOT_LOGGER_NAME, Level.TRACE)) {
            for (String header : List.of(
                    "Authorization: Bearer %s",
                    "Authorization: %s",
                    "Authorization: Digest %s",
                    "Authorization: Basic %s!",
                    "Authorization: Bearer eyJ%s.%s.%s",
                    "Authorization: Bearer %s %s",
                    "Authorization: Bearer %s\u0001",
                    "Authorization: Bearer %s\nX: y",
                    "Authorization: Bearer %s\rX",
                    "Authorization: Bearer\r\n %s",
                    "Authorization : Bearer %s",
                    "Authorization Bearer %s",
                    "Bearer %s: x",
                    "Authorization: Bearer %s\r\nAuthorization: Bearer " + TOKEN.reveal(),
                    "Authorization: Bearer " + TOKEN.reveal() + "\r\nAuthorization: Bearer %s",
                    "Authorization: Bearer %s" + "x".repeat(RpcLimits.HEADER_BYTES),
                    "Authorization: Bearer %s\r\nContent-Length: x")) {
                RawHttp.Response response = get(TLS, "\r\n" + header.replace("%s", secret));
                assertThat(response.status())
                        .as(header)
                        .isIn(header.length() > RpcLimits.HEADER_BYTES ? List.of(431) : List.of(400, 401));
                assertThat(response.text() + response.headers()).doesNotContain(secret);
            }
            await().until(() -> log.events().stream()
                    .anyMatch(event -> event.getLoggerName().equals("audit")));
            assertThat(log.events())
                    .allSatisfy(event -> assertThat(event.getFormattedMessage()
                                    + ThrowableProxyUtil.asString(event.getThrowableProxy()))
                            .doesNotContain(secret));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Sec-Fetch-Site: cross-site",
                "Sec-Fetch-Site: same-site",
                "Origin: " + ALLOWED_ORIGIN,
                "Origin: http://localhost"
            })
    void anotherSiteCannotUseCredentialsThatTheBrowserAdds(String header) throws IOException {
        for (RawHttp.Response response :
                List.of(get(TLS, basic(TOKEN) + "\r\n" + header), get(WITH_CERTIFICATE, "\r\n" + header))) {
            assertThat(response.status()).isEqualTo(401);
            assertThat(response.header("WWW-Authenticate")).isEqualTo(BEARER_ONLY);
            assertThat(response.text()).contains("another web site needs a Bearer token");
        }
        assertThat(get(TLS, bearer(TOKEN) + "\r\n" + header).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Sec-Fetch-Site: same-origin", "Sec-Fetch-Site: none", "Origin: https://localhost"})
    void theNodesOwnOriginMayUseThem(String header) throws IOException {
        assertThat(get(TLS, basic(TOKEN) + "\r\n" + header).status()).isEqualTo(200);
        assertThat(get(WITH_CERTIFICATE, "\r\n" + header).status()).isEqualTo(200);
    }

    @Test
    void aForeignOriginIsRejectedEvenWithAToken() throws IOException {
        assertThat(get(TLS, bearer(TOKEN) + "\r\nOrigin: https://evil.example")
                        .json()
                        .get("reason")
                        .textValue())
                .isEqualTo("FOREIGN_ORIGIN");
    }

    @Test
    void aWatchPreflightNeedsTlsButNoCredentials() throws IOException {
        String preflight = "\r\nOrigin: " + ALLOWED_ORIGIN + "\r\nAccess-Control-Request-Method: GET";
        RawHttp.Response permission = node.request(TLS, "OPTIONS /watch", preflight, "");
        assertThat(permission.status()).isEqualTo(204);
        assertThat(permission.header("Access-Control-Allow-Headers")).contains("Authorization");
        assertThat(permission.headers()).doesNotContainKey("Access-Control-Allow-Credentials");

        assertThat(node.request(null, "OPTIONS /watch", preflight, "").status()).isEqualTo(403);
        assertThat(node.request(TLS, "OPTIONS /kv/a", preflight, "").status()).isEqualTo(401);
    }

    @Test
    void anEventSourceWithoutCredentialsGetsAStatusThatStopsItsRetries() throws IOException {
        RawHttp.Response response =
                node.request(TLS, "GET /watch?key=a", "\r\nAccept: text/event-stream\r\nOrigin: " + ALLOWED_ORIGIN, "");

        assertThat(response.status()).isEqualTo(401);
        assertThat(response.header("Access-Control-Allow-Origin")).isEqualTo(ALLOWED_ORIGIN);
    }

    @Test
    void aServerForProbesServesNothingElse() throws Exception {
        HttpServer probes = HttpServer.startProbesOnly(
                FREE_PORT, node.loops(), node.backend, RpcFixture.CLOCK, RpcFixture.LONG_TIMEOUT_LIMITS);
        try {
            for (HttpRoutes.Route route : HttpRoutes.ROUTES) {
                RawHttp.Response response =
                        RawHttp.request(probes.port(), route.name().replace("{key}", "a") + " HTTP/1.1");
                boolean probe =
                        route.path().startsWith("/health") || route.path().equals("/metrics");
                assertThat(response.status()).as(route.name()).isEqualTo(probe ? 200 : 503);
            }
            assertThat(RawHttp.request(probes.port(), "GET /nothing HTTP/1.1").text())
                    .contains("cannot load its security volume");
        } finally {
            probes.close();
        }
    }

    private RawHttp.Response get(SSLContext tls, String headers) throws IOException {
        return node.request(tls, "GET /nodes", headers, "");
    }
}
