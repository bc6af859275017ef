package io.kvcluster.node.rpc.http;

import static io.kvcluster.node.rpc.http.SecureHttpFixture.CA;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.CLIENT_CA;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.TLS;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.basic;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.bearer;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.client;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.serviceAccountToken;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.user;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Reason;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends every kind of caller to every route in every mode. The expectations are written here, not derived from the routes. */
class HttpAccessMatrixTest {
    /** What a request needs under Required. */
    private enum Right {
        NOTHING,
        IDENTITY,
        READ_SHOP,
        WRITE_SHOP,
        READ_ALL
    }

    private record Request(String route, String target, String body, int servedStatus, Set<Right> needs) {}

    /** @param denial the reason for a request that needs more than the rights */
    private record Client(String name, @Nullable SSLContext tls, String headers, Reason denial, Set<Right> rights) {}

    private static final String VALUE = "{\"value\":\"v\"}";
    private static final String KEY_AND_VALUE = "{\"key\":\"shop/a\",\"value\":\"v\"}";

    private static final List<Request> REQUESTS = List.of(
            request("GET /kv/{key}", "/kv/shop/a", "", Right.READ_SHOP),
            request("PUT /kv/{key}", "/kv/shop/a", VALUE, Right.WRITE_SHOP),
            request("PUT /kv/{key}", "/kv/shop/a?if-version=0", VALUE, Right.WRITE_SHOP, Right.READ_SHOP),
            request("DELETE /kv/{key}", "/kv/shop/a", "", Right.WRITE_SHOP),
            request("DELETE /kv/{key}", "/kv/shop/a?if-version=5", "", Right.WRITE_SHOP, Right.READ_SHOP),
            request("GET /kv", "/kv?key=shop/a", "", Right.READ_SHOP),
            request("PUT /kv", "/kv", KEY_AND_VALUE, Right.WRITE_SHOP),
            request("POST /write", "/write", KEY_AND_VALUE, Right.WRITE_SHOP),
            request("GET /read/{key}", "/read/shop/a", "", Right.READ_SHOP),
            request(
                    "POST /batch",
                    "/batch",
                    "{\"operations\":[{\"type\":\"GET\",\"key\":\"shop/a\"}]}",
                    Right.READ_SHOP),
            request(
                    "POST /batch",
                    "/batch",
                    "{\"operations\":[{\"type\":\"DELETE\",\"key\":\"shop/a\"}]}",
                    Right.WRITE_SHOP),
            request("POST /txn", "/txn", txn("", "\"type\":\"GET\""), Right.READ_SHOP),
            request(
                    "POST /txn",
                    "/txn",
                    txn("", "\"type\":\"PUT\",\"value\":\"v\",\"keepTtl\":true"),
                    Right.WRITE_SHOP),
            request("POST /txn", "/txn", txn("", "\"type\":\"DELETE\""), Right.WRITE_SHOP),
            request(
                    "POST /txn",
                    "/txn",
                    txn("", "\"type\":\"EXPIRE\",\"ttl\":\"1s\""),
                    Right.READ_SHOP,
                    Right.WRITE_SHOP),
            request(
                    "POST /txn",
                    "/txn",
                    txn("{\"key\":\"shop/a\",\"exists\":true}", "\"type\":\"DELETE\""),
                    Right.READ_SHOP,
                    Right.WRITE_SHOP),
            request(
                    "POST /txn",
                    "/txn",
                    txn("{\"key\":\"other\",\"exists\":false}", "\"type\":\"DELETE\""),
                    Right.READ_ALL,
                    Right.WRITE_SHOP),
            request("POST /increment/{key}", "/increment/shop/n", "", Right.READ_SHOP, Right.WRITE_SHOP),
            request("GET /keys", "/keys?prefix=shop/", "", Right.READ_SHOP),
            request("GET /keys", "/keys?prefix=shop/&values=true", "", Right.READ_SHOP),
            request("GET /keys", "/keys", "", Right.READ_ALL),
            request("GET /keys", "/keys?partition=0", "", Right.READ_ALL),
            request("GET /watch", "/watch?key=shop/a", "", Right.READ_SHOP),
            request("GET /watch", "/watch?prefix=", "", Right.READ_ALL),
            request("GET /mapping", "/mapping?key=other", "", Right.IDENTITY),
            request("GET /nodes", "/nodes", "", Right.IDENTITY),
            request("GET /ring", "/ring", "", Right.IDENTITY),
            request("GET /status", "/status", "", Right.IDENTITY),
            request("GET /openapi", "/openapi", "", Right.IDENTITY),
            request("GET /", "/", "", Right.IDENTITY),
            request("GET /health", "/health", "", Right.NOTHING),
            request("GET /health/live", "/health/live", "", Right.NOTHING),
            request("GET /health/ready", "/health/ready", "", Right.NOTHING),
            request("GET /metrics", "/metrics", "", Right.NOTHING));

    private static final List<Request> WITHOUT_ROUTE = List.of(
            new Request("GET", "/nothing", "", 404, Set.of(Right.IDENTITY)),
            new Request("GET", "/healthz", "", 404, Set.of(Right.IDENTITY)),
            new Request("GET", "/health/../ring", "", 404, Set.of(Right.IDENTITY)),
            new Request("POST", "/health", "", 405, Set.of(Right.IDENTITY)),
            new Request("OPTIONS", "/watch", "", 405, Set.of(Right.IDENTITY)),
            new Request("OPTIONS", "*", "", 204, Set.of(Right.IDENTITY)));

    private final List<AccessRule> rules = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void everyRouteHasAnExpectation() {
        assertThat(REQUESTS.stream().map(Request::route).distinct())
                .containsExactlyInAnyOrderElementsOf(
                        HttpRoutes.ROUTES.stream().map(HttpRoutes.Route::name).toList());
    }

    @ParameterizedTest
    @EnumSource(
            value = ClientAuthMode.class,
            names = {"DISABLED", "PERMISSIVE", "REQUIRED"})
    void everyCallerOnEveryRoute(ClientAuthMode mode) throws Exception {
        List<Client> clients = clients();
        SoftAssertions softly = new SoftAssertions();
        try (SecureHttpFixture node =
                new SecureHttpFixture(directory, volume(mode, rules.toArray(AccessRule[]::new)))) {
            assertThat(node.http.httpsPorts()).hasSize(mode == ClientAuthMode.DISABLED ? 0 : 1);
            node.acceptShortWatches();
            for (Client client : clients) {
                // Without an HTTPS port, the same headers arrive in plaintext.
                SSLContext tls = mode == ClientAuthMode.DISABLED ? null : client.tls();
                sendEveryRequest(node, tls, client, mode, softly);
            }
        }
        softly.assertAll();
    }

    /** Reuses the connection where possible, because handshakes would take most of the test's time. */
    private static void sendEveryRequest(
            SecureHttpFixture node, @Nullable SSLContext tls, Client client, ClientAuthMode mode, SoftAssertions softly)
            throws IOException {
        RawHttp connection = node.connect(tls);
        try {
            for (Request request :
                    Stream.concat(REQUESTS.stream(), WITHOUT_ROUTE.stream()).toList()) {
                String method = request.route().split(" ", 2)[0];
                for (String each : method.equals("GET") ? List.of("GET", "HEAD") : List.of(method)) {
                    node.store.reset();
                    node.rejections.clear();
                    node.put("shop/a", "v");
                    RawHttp.Response response = SecureHttpFixture.exchange(
                            connection, each + " " + request.target(), client.headers(), request.body());
                    String name = client.name() + ": " + each + " " + request.target() + " " + request.body();
                    softly.check(() -> verify(name, mode, client, request, response, node));
                    if ("close".equals(response.header("Connection"))) {
                        connection.close();
                        connection = node.connect(tls);
                    }
                }
            }
        } finally {
            connection.close();
        }
    }

    private static void verify(
            String name,
            ClientAuthMode mode,
            Client client,
            Request request,
            RawHttp.Response response,
            SecureHttpFixture node) {
        boolean allowed =
                request.needs().contains(Right.NOTHING) || client.rights().containsAll(request.needs());
        assertThat(Set.copyOf(node.rejections))
                .as(name)
                .isEqualTo(allowed || mode == ClientAuthMode.DISABLED ? Set.of() : Set.of(client.denial()));
        if (allowed || mode != ClientAuthMode.REQUIRED) {
            assertThat(response.status()).as(name).isEqualTo(request.servedStatus());
            return;
        }
        boolean batchItem =
                request.route().equals("POST /batch") && client.rights().contains(Right.IDENTITY);
        boolean unauthenticated = client.denial() == Reason.UNAUTHENTICATED;
        assertThat(response.status()).as(name).isEqualTo(batchItem ? 207 : unauthenticated ? 401 : 403);
        assertThat(response.headers().containsKey("WWW-Authenticate")).as(name).isEqualTo(unauthenticated);
        assertThat(response.headers()).as(name).doesNotContainKeys("Allow", "ETag");
        assertThat(node.store.receivedCommands).as(name).isEmpty();
        if (response.body().length > 0) {
            assertThat(response.json()
                            .at(batchItem ? "/results/0/reason" : "/reason")
                            .textValue())
                    .as(name)
                    .isEqualTo(client.denial().name());
            assertThat(response.text()).as(name).doesNotContain("/openapi", "demo-0");
        }
    }

    private List<Client> clients() throws InvalidSecurityFileException {
        Set<Right> none = Set.of();
        Set<Right> identity = Set.of(Right.IDENTITY);
        Set<Right> shop = Set.of(Right.IDENTITY, Right.READ_SHOP, Right.WRITE_SHOP);
        Set<Right> all = Set.of(Right.values());
        Token admin = token("", Permission.ADMIN);
        Token shopper = token("shop/", Permission.READ, Permission.WRITE);
        Instant now = Instant.now();
        rules.add(AccessRule.newBuilder()
                .setServiceAccount("orders/api")
                .addAllow(Permission.READ)
                .addAllow(Permission.WRITE)
                .addPrefixes("shop/")
                .build());
        rules.add(AccessRule.newBuilder()
                .setCertificate("edge")
                .addAllow(Permission.READ)
                .addAllow(Permission.WRITE)
                .addPrefixes("shop/")
                .build());
        return List.of(
                new Client("plaintext", null, "", Reason.TLS_REQUIRED, none),
                new Client("plaintext with a token", null, bearer(admin), Reason.TLS_REQUIRED, none),
                new Client("anonymous", TLS, "", Reason.UNAUTHENTICATED, none),
                new Client("wrong token", TLS, bearer(Token.generate()), Reason.UNAUTHENTICATED, none),
                known("token for other keys", bearer(token("bank/", Permission.READ, Permission.WRITE)), identity),
                known(
                        "Read",
                        bearer(token("", Permission.READ)),
                        Set.of(Right.IDENTITY, Right.READ_SHOP, Right.READ_ALL)),
                known("Write", bearer(token("", Permission.WRITE)), Set.of(Right.IDENTITY, Right.WRITE_SHOP)),
                known("Read and Write on shop/", bearer(shopper), shop),
                known("Replicate", bearer(token("", Permission.REPLICATE)), identity),
                known("Admin", bearer(admin), all),
                known("Basic", basic(shopper), shop),
                known("ServiceAccount", bearer(serviceAccountToken("orders/api", now.plusSeconds(3600))), shop),
                known(
                        "ServiceAccount without a rule",
                        bearer(serviceAccountToken("orders/job", now.plusSeconds(3600))),
                        none),
                new Client(
                        "expired ServiceAccount token",
                        TLS,
                        bearer(serviceAccountToken("orders/api", now.minusSeconds(3600))),
                        Reason.UNAUTHENTICATED,
                        none),
                new Client("certificate", client(TestVolumes.issue(CLIENT_CA, "edge"), CA), "", Reason.FORBIDDEN, shop),
                new Client(
                        "certificate without a rule",
                        client(TestVolumes.issue(CLIENT_CA, "guest"), CA),
                        "",
                        Reason.FORBIDDEN,
                        none),
                new Client(
                        "certificate of another CA",
                        client(TestVolumes.issue(TestVolumes.newCa(), "edge"), CA),
                        "",
                        Reason.UNAUTHENTICATED,
                        none));
    }

    private static Client known(String name, String headers, Set<Right> rights) {
        return new Client(name, TLS, headers, Reason.FORBIDDEN, rights);
    }

    private Token token(String prefix, Permission... allow) {
        Token token = Token.generate();
        rules.add(user("user-" + rules.size(), token, allow)
                .addAllPrefixes(prefix.isEmpty() ? List.of() : List.of(prefix))
                .build());
        return token;
    }

    private static String txn(String condition, String operation) {
        return "{\"conditions\":[" + condition + "],\"operations\":[{\"key\":\"shop/a\"," + operation + "}]}";
    }

    private static Request request(String route, String target, String body, Right... needs) {
        return new Request(route, target, body, 200, Set.of(needs));
    }
}
