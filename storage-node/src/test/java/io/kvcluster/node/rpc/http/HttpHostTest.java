package io.kvcluster.node.rpc.http;

import static io.kvcluster.node.rpc.http.SecureHttpFixture.TLS;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.bearer;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.user;
import static io.kvcluster.node.rpc.http.SecureHttpFixture.volume;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.config.NodeConfig;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends the requests of a web page whose DNS name has been rebound to the node's address. */
class HttpHostTest {
    private static final Token TOKEN = Token.generate();

    @TempDir
    private Path directory;

    @Test
    void everyRouteOfAnOpenClusterRefusesAForeignHost() throws Exception {
        try (SecureHttpFixture node = start(ClientAuthMode.DISABLED)) {
            node.put("a", "secret");
            for (HttpRoutes.Route route : HttpRoutes.ROUTES) {
                assertRefused(send(node.connect(null), route.name().replace("{key}", "a"), ""));
            }
            assertRefused(send(node.connect(null), "DELETE /kv/a", "\r\nOrigin: http://rebound.test:8080"));
            assertRefused(send(node.connect(null), "GET /kv/a", bearer(TOKEN)));
            assertThat(node.request(null, "GET /kv/a", "", "").text()).contains("secret");
        }
    }

    @Test
    void aMeshSidecarMayUseAnyHost() throws Exception {
        try (SecureHttpFixture node = start(ClientAuthMode.DISABLED)) {
            Socket sidecar = new Socket(
                    InetAddress.getLoopbackAddress(), node.http.port(), InetAddress.ofLiteral("127.0.0.6"), 0);
            assertThat(send(new RawHttp(sidecar), "GET /nodes", "").status()).isEqualTo(200);
        }
    }

    @Test
    void onlyValidCredentialsReplaceTheCheck() throws Exception {
        try (SecureHttpFixture node = start(ClientAuthMode.PERMISSIVE)) {
            for (String call : List.of("GET /nodes", "GET /metrics")) {
                assertRefused(send(node.connect(TLS), call, ""));
                assertRefused(send(node.connect(TLS), call, bearer(Token.generate())));
                assertThat(send(node.connect(TLS), call, bearer(TOKEN)).status())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void aProtectedClusterStillAsksForCredentials() throws Exception {
        try (SecureHttpFixture node = start(ClientAuthMode.REQUIRED)) {
            assertThat(send(node.connect(TLS), "GET /nodes", "").status()).isEqualTo(401);
            assertRefused(send(node.connect(null), "GET /metrics", ""));
        }
    }

    @Test
    void theNodeDerivesItsNamesFromItsAddress() throws Exception {
        assertThat(config("kv.example").ownNames())
                .contains("demo", "demo.shop", "demo-leader.shop", "demo-0", "demo-0.demo-nodes.shop");
        assertThat(config("kv.example").allowedHosts().names()).containsExactly("kv.example");
        assertThatThrownBy(() -> config("http://kv.example")).hasMessageContaining("KV_ALLOWED_HOSTS");
    }

    private static NodeConfig config(String allowedHosts) throws NodeConfig.Invalid {
        return NodeConfig.from(Map.of(
                "KV_CLUSTER", "demo",
                "KV_NODE_NAME", "demo-0",
                "KV_ADDRESS", "demo-0.demo-nodes.shop.svc",
                "KV_ALLOWED_HOSTS", allowedHosts));
    }

    private SecureHttpFixture start(ClientAuthMode mode) throws IOException {
        return new SecureHttpFixture(
                directory, volume(mode, user("ada", TOKEN, Permission.ADMIN).build()));
    }

    private static RawHttp.Response send(RawHttp connection, String call, String headers) throws IOException {
        try (connection) {
            connection.sendBytes(
                    (call + " HTTP/1.1\r\nHost: rebound.test:8080" + headers + "\r\n\r\n").getBytes(UTF_8));
            return connection.response();
        }
    }

    private static void assertRefused(RawHttp.Response response) {
        assertThat(response.status()).as(response.text()).isEqualTo(403);
        assertThat(response.text()).contains("FOREIGN_ORIGIN", "Host 'rebound.test:8080'", "KV_ALLOWED_HOSTS");
    }
}
