package io.kvcluster.operator.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.Binding;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.Token;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenSecretsTest {
    private static final String APP = "demo-app";
    private static final String FIRST = "first-token-from-a-vault";
    private static final String SECOND = "second+token/from=a-vault";
    private static final String ORDERS =
            "security: {access: [{user: orders, secret: orders-kv, allow: [Read], prefixes: [orders/]}]}";

    @Test
    void aNewClusterIsProtectedAndHasASecretForApplications() {
        SecuritySimulator world = SecuritySimulator.standard("resp: {}");

        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.REQUIRED);
        assertThat(world.result().secured()).isTrue();
        assertThat(world.cluster.getStatus().binding()).isEqualTo(new Binding(APP));
        String token = token(world, APP);
        assertThat(rule(world, APP).getAllowList()).containsExactly(Permission.READ, Permission.WRITE);
        assertThat(rule(world, APP).getTokenSha256List()).containsExactly(hash(token));
        assertThat(world.credentials(APP).trust())
                .isEqualTo(world.credentials("demo-trust").trust());
        assertThat(world.store.data(APP))
                .containsAllEntriesOf(Map.of(
                        "type",
                        "kvcluster",
                        "host",
                        "demo.ns.svc",
                        "port",
                        "50051",
                        "password",
                        token,
                        "uri",
                        "https://default:" + token + "@demo.ns.svc:8443",
                        "redis-url",
                        "rediss://default:" + token + "@demo.ns.svc:6379"))
                .doesNotContainKey("plaintext-redis-url");
        assertThat(world.events + Serialization.asJson(world.cluster.getStatus()) + world.result())
                .doesNotContain(token, hash(token));
    }

    @Test
    void plaintextUrlsExistOnlyWhilePlaintextTokensAreAllowed() {
        SecuritySimulator world = SecuritySimulator.standard("resp: {}, security: {allowPlaintextTokens: true}");
        assertThat(world.settings().getAllowPlaintextTokens()).isTrue();
        assertThat(world.store.data(APP).get("plaintext-redis-url")).startsWith("redis://default:");

        world.spec("").settle();
        assertThat(world.settings().getAllowPlaintextTokens()).isFalse();
        assertThat(world.store.data(APP)).doesNotContainKeys("plaintext-uri", "plaintext-redis-url", "redis-url");
    }

    @Test
    void theSecretFollowsARotationOfTheCa() {
        SecuritySimulator world = SecuritySimulator.standard("");
        String token = token(world, APP);

        world.request("ca").settle();

        assertThat(world.credentials(APP).trust()).hasSize(2);
        assertThat(token(world, APP)).isEqualTo(token);
    }

    @Test
    void aProtectedClusterWithoutTheSecretGetsItOnlyOnRequest() {
        SecuritySimulator world = SecuritySimulator.standard("security: {applicationSecret: false}");

        world.spec("").restartOperator().settle();
        world.delete("demo-node").restartOperator().settle();
        assertThat(users(world)).containsExactly("admin");
        assertThat(world.store.items).doesNotContainKey(APP);
        assertThat(world.cluster.getStatus().binding()).isNull();

        world.spec("security: {applicationSecret: true}").settle().spec("").settle();
        world.delete("demo-node").restartOperator().settle();
        assertThat(rule(world, APP).getTokenSha256List()).containsExactly(hash(token(world, APP)));
    }

    @Test
    void anOpenClusterGetsTheSecretWhenItStartsToAuthenticate() {
        SecuritySimulator world = SecuritySimulator.settled("");
        assertThat(world.store.items).doesNotContainKey(APP);

        world.spec("security: {clientAuth: Permissive}").settle();

        assertThat(users(world)).containsExactly("admin", APP);
    }

    @Test
    void removingANarrowerRuleDoesNotBringBackAllKeys() {
        SecuritySimulator world = SecuritySimulator.standard("")
                .spec("security: {access: [{user: shop, secret: demo-app, allow: [Read], prefixes: [shop/]}]}")
                .settle();
        assertThat(users(world)).containsExactly("admin", "shop");
        assertThat(world.cluster.getStatus().binding()).isNotNull();

        assertThat(users(world.spec("").settle())).containsExactly("admin");
    }

    @Test
    void anUnrelatedSecretWithTheSameNameGrantsNothingAndIsKept() {
        SecuritySimulator world = new SecuritySimulator("security: {clientAuth: Required}");
        world.store.add(ObjectStore.Kind.SECRET, APP, Map.of("token", FIRST));

        world.settle();
        assertThat(rule(world, APP).getTokenSha256List()).isEmpty();
        assertThat(world.store.data(APP)).isEqualTo(Map.of("token", FIRST));
        assertThat(world.result().message()).contains("Secret/demo-app already exists", "applicationSecret");
        assertThat(world.cluster.getStatus().binding()).isNull();

        assertThat(world.delete(APP).settle().result().secured()).isTrue();
        assertThat(rule(world, APP).getTokenSha256List()).containsExactly(hash(token(world, APP)));
    }

    @Test
    void followsAForeignSecretAndAcceptsThePreviousTokenForTheOverlap() {
        SecuritySimulator world = new SecuritySimulator(ORDERS.replace("{access", "{clientAuth: Required, access"));
        world.store.add(ObjectStore.Kind.SECRET, "orders-kv", Map.of("token", FIRST + "\n"));
        assertThat(rule(world.settle(), "orders").getTokenSha256List()).containsExactly(hash(FIRST));

        set(world, "orders-kv", "token", SECOND).reconcile();
        assertThat(rule(world, "orders").getTokenSha256List()).containsExactly(hash(SECOND), hash(FIRST));
        world.after(Duration.ofMinutes(9)).restartOperator().settle();
        assertThat(rule(world, "orders").getTokenSha256List()).containsExactly(hash(SECOND), hash(FIRST));
        world.after(Duration.ofMinutes(1)).settle();
        assertThat(rule(world, "orders").getTokenSha256List()).containsExactly(hash(SECOND));
        assertThat(world.store.data("orders-kv")).isEqualTo(Map.of("token", SECOND));
    }

    @Test
    void invalidRulesDelayNoRotation() {
        SecuritySimulator world = new SecuritySimulator(ORDERS.replace("{access", "{clientAuth: Required, access"));
        world.store.add(ObjectStore.Kind.SECRET, "orders-kv", Map.of("token", FIRST));
        world.lastValid = Optional.of(world.settle().cluster.getSpec());
        world.spec(ORDERS.replace("]}]", "]}, {user: a, secret: demo-ca, allow: [Admin]}]"))
                .settle();

        set(world, "orders-kv", "token", SECOND).reconcile();
        assertThat(rule(world, "orders").getTokenSha256List()).containsExactly(hash(SECOND), hash(FIRST));
        world.delete(APP).after(ObjectCache.RETRY_INTERVAL).settle();
        world.after(Duration.ofMinutes(10)).restartOperator().settle();

        assertThat(users(world)).containsExactly("admin", APP, "orders");
        assertThat(rule(world, "orders").getTokenSha256List()).containsExactly(hash(SECOND));
        assertThat(rule(world, APP).getTokenSha256List()).containsExactly(hash(token(world, APP)));
    }

    @Test
    void aForeignSecretCanBeDeletedAndRecreated() {
        SecuritySimulator world = new SecuritySimulator(ORDERS.replace("{access", "{clientAuth: Required, access"));
        world.store.add(ObjectStore.Kind.SECRET, "orders-kv", Map.of("token", FIRST));

        world.settle().delete("orders-kv").restartOperator().settle();
        assertThat(world.store.items).doesNotContainKey("orders-kv");
        assertThat(world.result().message()).contains("Secret/orders-kv was deleted");

        world.store.add(ObjectStore.Kind.SECRET, "orders-kv", Map.of("token", SECOND));
        assertThat(world.after(ObjectCache.RETRY_INTERVAL).settle().result().secured())
                .isTrue();
        assertThat(rule(world, "orders").getTokenSha256List()).containsExactly(hash(SECOND), hash(FIRST));
    }

    @Test
    void theNextTokenReachesClientsOnlyAfterEveryPodAcceptsIt() {
        SecuritySimulator world = SecuritySimulator.standard(ORDERS);
        String old = token(world, "orders-kv");
        world.node(2).kubeletStalled = true;

        set(world, "orders-kv", "next-token", SECOND).settle();
        assertThat(token(world, "orders-kv")).isEqualTo(old);

        world.node(2).kubeletStalled = false;
        world.settle();
        assertThat(token(world, "orders-kv")).isEqualTo(SECOND);
        assertThat(world.store.data("orders-kv").get("uri")).contains("second%2Btoken%2Ffrom%3Da-vault@");
        assertThat(rule(world, "orders").getTokenSha256List()).containsExactly(hash(SECOND), hash(old));
    }

    @Test
    void deletingTheSecretRotatesItsTokenButAFailedReadDoesNot() {
        SecuritySimulator world = SecuritySimulator.standard("security: {tokenOverlap: 1s}");
        String old = token(world, APP);
        world.store.failures = call -> call.equals("get demo-app") ? 500 : 0;
        world.restartOperator().settle().after(Duration.ofHours(1)).settle();
        assertThat(rule(world, APP).getTokenSha256List()).containsExactly(hash(old));

        world.store.failures = _ -> 0;
        world.delete(APP).settle().after(Duration.ofSeconds(1)).settle();
        assertThat(rule(world, APP).getTokenSha256List())
                .containsExactly(hash(token(world, APP)))
                .doesNotContain(hash(old));
    }

    @ParameterizedTest
    @CsvSource({"hunter2,at least 16 characters", "a token with white space,must contain only a token"})
    void anInvalidTokenIsReportedAndNeitherAcceptedNorOverwritten(String text, String problem) {
        SecuritySimulator world = SecuritySimulator.standard(ORDERS);

        set(world, "orders-kv", "token", text)
                .settle()
                .after(Duration.ofMinutes(10))
                .settle();

        assertThat(world.result().message())
                .contains("Secret/orders-kv", problem)
                .doesNotContain(text);
        assertThat(rule(world, "orders").getTokenSha256List()).isEmpty();
        assertThat(token(world, "orders-kv")).isEqualTo(text);
    }

    @Test
    void aSecretThatCannotBeCreatedBlocksNothingElse() {
        SecuritySimulator world = new SecuritySimulator(ORDERS.replace("{access", "{clientAuth: Required, access"));
        world.store.failures = call -> call.equals("create demo-app") ? 403 : 0;

        world.settle();
        assertThat(world.nodes).hasSize(3);
        assertThat(rule(world, "orders").getTokenSha256List()).hasSize(1);
        assertThat(world.result().message()).contains("cannot create demo-app");

        world.store.failures = _ -> 0;
        assertThat(world.after(ObjectCache.READ_INTERVAL).settle().result().binding())
                .isNotNull();
    }

    /** Changes one key as another program would, and waits until the operator reads tokens again. */
    private static SecuritySimulator set(SecuritySimulator world, String secret, String key, String value) {
        ObjectStore.Item item = world.store.items.get(secret);
        Map<String, String> data = new TreeMap<>(item.data());
        data.put(key, value);
        assertDoesNotThrow(() -> world.store.put(new ObjectStore.Item(item.kind(), item.metadata(), data)));
        return world.after(ObjectCache.RETRY_INTERVAL);
    }

    private static String token(SecuritySimulator world, String secret) {
        return world.store.data(secret).get("token");
    }

    private static String hash(String token) {
        return assertDoesNotThrow(() -> Token.parse("token", token)).sha256();
    }

    private static AccessRule rule(SecuritySimulator world, String user) {
        return world.settings().getAccessList().stream()
                .filter(rule -> rule.getUser().equals(user))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> users(SecuritySimulator world) {
        return world.settings().getAccessList().stream()
                .map(AccessRule::getUser)
                .toList();
    }
}
