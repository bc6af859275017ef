package io.kvcluster.operator.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Security;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.SpecRules;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.Token;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientAuthTest {
    private static final String HASH = "a".repeat(64);
    private static final String RULES = "access: [{user: importer, tokenSha256: [" + HASH
            + "], allow: [Write], prefixes: [shop/]}, {serviceAccount: orders/api, allow: [Read], allKeys: true}]";
    private static final String REQUIRED = "security: {clientAuth: Required, applicationSecret: false, " + RULES + "}";
    private static final SecurityDefaults PROTECTED =
            new SecurityDefaults(Security.PeerTls.REQUIRED, Security.ClientAuth.REQUIRED, Duration.ofMinutes(10));

    @Test
    void publishesTheRulesTheAdminAndTheSigningKeys() {
        SecuritySimulator world = new SecuritySimulator(REQUIRED).reconcile();
        assertThat(world.settings().getRevision()).isEqualTo(1);
        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.REQUIRED);
        assertThat(world.settings().getAccessList())
                .containsExactly(
                        AccessRule.newBuilder()
                                .setUser("admin")
                                .addTokenSha256(adminToken(world).sha256())
                                .addAllow(Permission.ADMIN)
                                .build(),
                        AccessRule.newBuilder()
                                .setUser("importer")
                                .addTokenSha256(HASH)
                                .addAllow(Permission.WRITE)
                                .addPrefixes("shop/")
                                .build(),
                        AccessRule.newBuilder()
                                .setServiceAccount("orders/api")
                                .addAllow(Permission.READ)
                                .build());
        assertThat(world.settings().getServiceAccounts().getAudience()).isEqualTo("kvcluster.io/ns/demo");
        assertThat(world.result().secured()).as("no pod has confirmed it").isFalse();
        assertThat(world.settle().result().secured()).isTrue();
        assertThat(world.restartPod("demo-0")
                        .restartOperator()
                        .reconcile()
                        .result()
                        .secured())
                .isTrue();
    }

    @Test
    void requiredIsPublishedOnlyWithStrict() {
        SecuritySimulator world = SecuritySimulator.ofEarlierRelease(REQUIRED).settle();
        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.PERMISSIVE);
        world.restartPod("demo-0").restartPod("demo-1").restartPod("demo-2").settleConnected();
        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.REQUIRED);
        assertThat(world.result().secured()).isTrue();
    }

    @Test
    void theDefaultsApplyOnlyToNewClusters() {
        SecuritySimulator created = new SecuritySimulator("");
        created.defaults = PROTECTED;
        assertThat(created.restartOperator().settle().result().secured()).isTrue();
        created.defaults = SecurityDefaults.PLAINTEXT;
        assertThat(created.restartOperator().settle().result().secured()).isTrue();

        for (SecuritySimulator existing :
                List.of(SecuritySimulator.ofEarlierRelease(""), SecuritySimulator.settled(""))) {
            existing.defaults = PROTECTED;
            assertThat(existing.restartOperator().settle().settings().getClientAuth())
                    .isEqualTo(ClientAuthMode.DISABLED);
            assertThat(existing.result().setup().restartsPods()).isFalse();
        }
    }

    @Test
    void onlyAnExplicitValueOpensACluster() {
        SecuritySimulator world = SecuritySimulator.settled(REQUIRED)
                .spec("security: {peerTls: Disabled}")
                .settle();
        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.REQUIRED);
        assertThat(world.settings().getAccessList())
                .extracting(AccessRule::getUser)
                .containsExactly("admin");
        world.spec("security: {clientAuth: Disabled}")
                .settleConnected()
                .spec("")
                .settle();
        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.DISABLED);
        assertThat(world.settings().getAccessList()).isEmpty();
    }

    @Test
    void theModeSurvivesTheRecreationOfTheStatefulSet() {
        SecuritySimulator world = SecuritySimulator.settled(REQUIRED).spec("").settle();
        world.statefulSet = Optional.empty();
        world.cluster.setStatus(null);
        assertThat(world.restartOperator().reconcile().settings().getClientAuth())
                .isEqualTo(ClientAuthMode.REQUIRED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"demo-node", "demo-node demo-ca demo-admin demo-trust"})
    void lostSecretsWeakenNeitherModeNorStage(String lost) {
        SecuritySimulator world = SecuritySimulator.settled(REQUIRED).spec("").settle();
        long revision = world.settings().getRevision();
        world.cluster.setStatus(null);
        world.delete(lost.split(" ")).restartOperator().reconcile();
        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.REQUIRED);
        assertThat(world.settings().getPeerTls()).isEqualTo(PeerTlsStage.STRICT);
        assertThat(world.settings().getRevision()).isGreaterThan(revision);
        assertThat(world.settle().result().secured()).isTrue();
        assertThat(world.nodes.values()).allMatch(world::operatorConnects);
    }

    @Test
    void deletingTheAdminSecretRotatesItsTokenButAFailedReadDoesNot() {
        SecuritySimulator world = SecuritySimulator.settled(REQUIRED);
        Token first = adminToken(world);
        world.store.failures = call -> call.equals("get demo-admin") ? 500 : 0;
        assertThat(world.restartOperator().reconcile().settings().getAccess(0).getTokenSha256List())
                .containsExactly(first.sha256());
        world.store.failures = _ -> 0;
        world.delete("demo-admin").reconcile();
        assertThat(adminToken(world)).isNotEqualTo(first);
        assertThat(world.settings().getAccess(0).getTokenSha256List())
                .containsExactly(adminToken(world).sha256());
    }

    @Test
    void aRevocationIsPublishedAtOnceAndWakesTheKubelets() {
        SecuritySimulator world = SecuritySimulator.settled(REQUIRED);
        world.store.calls.clear();
        world.spec("security: {clientAuth: Required}").reconcile();
        assertThat(world.settings().getAccessCount()).isEqualTo(1);
        assertThat(world.result().state().updatedPods()).isZero();
        assertThat(world.store.calls).endsWith("update demo-node", "patch demo-0", "patch demo-1", "patch demo-2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRuleWithoutScopeNeitherGrantsNorRevokesAccessToAllKeys(boolean volumeIsLost) {
        String spec = "security: {clientAuth: Required, applicationSecret: false, access: [%s]}";
        SecuritySimulator world =
                SecuritySimulator.settled(spec.formatted("{certificate: old, allow: [Read], allKeys: true}"));
        if (volumeIsLost) {
            world.delete("demo-node").restartOperator();
        }
        world.spec(spec.formatted("{certificate: old, allow: [Read]}, {certificate: new, allow: [Read]}"))
                .settle();

        assertThat(world.result().reason()).isEqualTo("EmptyPrefixes");
        assertThat(world.result().message()).contains("certificate:new", "allKeys");
        assertThat(world.result().state().accessToAllKeys()).containsExactly("certificate:old", "user:admin");
    }

    @Test
    void undoIsPublishedWithOrWithoutPrefixesAndIsNoAccessToAllKeys() {
        SecuritySimulator world = SecuritySimulator.settled(
                "security: {clientAuth: Required, applicationSecret: false, access: ["
                        + "{certificate: a, allow: [Read, Write, Undo], prefixes: [a/]}, {certificate: b, allow: [Undo]}]}");

        assertThat(world.settings().getAccessList())
                .filteredOn(rule -> rule.getAllowList().contains(Permission.UNDO))
                .extracting(AccessRule::getCertificate)
                .containsExactly("a", "b");
        assertThat(world.result().state().accessToAllKeys()).containsExactly("user:admin");
    }

    @Test
    void aPausedClusterAppliesARevocationButKeepsItsMode() {
        SecuritySimulator world = SecuritySimulator.settled(REQUIRED);
        assertThat(world.spec("paused: true, " + REQUIRED).settle().result().secured())
                .isTrue();

        world.spec("paused: true, security: {clientAuth: Disabled}").settle();

        assertThat(world.settings().getAccessList())
                .extracting(AccessRule::getUser)
                .containsExactly("admin");
        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.REQUIRED);
        assertThat(world.settings().getExplicitlyOpen()).isFalse();
        assertThat(world.result().reason()).isEqualTo("Paused");
    }

    @Test
    void anInvalidSpecDelaysNoRevocationAndUndoesNone() {
        SecuritySimulator world = SecuritySimulator.settled(REQUIRED);
        world.lastValid = Optional.of(world.cluster.getSpec());

        world.spec("replicationFactor: 7, security: {access: [{certificate: edge, allow: [Admin]}]}")
                .settle();
        assertThat(world.result().state().accessToAllKeys()).containsExactly("certificate:edge", "user:admin");

        String invalid = "security: {access: [{user: a, secret: demo-ca, allow: [Admin]}%s]}";
        world.spec(invalid.formatted(", {certificate: edge, allow: [Admin]}")).settle();
        assertThat(world.result().state().accessToAllKeys()).containsExactly("certificate:edge", "user:admin");
        assertThat(world.settings().getAccessCount()).isEqualTo(2);

        world.spec(invalid.formatted("")).settle();
        assertThat(world.result().state().accessToAllKeys()).containsExactly("user:admin");
    }

    @Test
    void onlyAnExplicitModeLetsNodesOpenAProtectedStore() {
        SecuritySimulator world = SecuritySimulator.settled("");
        assertThat(world.settings().getExplicitlyOpen()).isFalse();

        world.spec("security: {clientAuth: Disabled}").settle().spec("").settle();
        assertThat(world.settings().getExplicitlyOpen()).isTrue();

        assertThat(world.spec(REQUIRED).settle().settings().getExplicitlyOpen()).isFalse();
    }

    @Test
    void nodesThatRefuseTheirProtectedStoresGetRequiredAtOnce() {
        SecuritySimulator world = SecuritySimulator.ofEarlierRelease("security: {peerTls: Disabled}");
        world.nodes.values().forEach(node -> {
            node.up = false;
            node.pod.getStatus().getConditions().clear();
        });

        world.settle().spec(REQUIRED).reconcile();

        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.REQUIRED);
    }

    @Test
    void rulesNeedAModeOnlyInAnOpenCluster() {
        String rules = "security: {" + RULES + "}";
        assertThat(SecuritySimulator.standard("").spec(rules).violations()).isEmpty();

        SecuritySimulator open = SecuritySimulator.settled("");
        open.defaults = SecurityDefaults.STANDARD;
        assertThat(open.restartOperator().spec(rules).violations())
                .singleElement()
                .asString()
                .contains("spec.security.clientAuth must be set");
    }

    @Test
    void aRemovedLinkKeepsItsCredentialsUntilItHasEnded() {
        SecuritySimulator world = SecuritySimulator.standard(
                        "link: {role: Secondary, address: 'east:50051', credentialsSecret: demo-admin}")
                .after(ObjectCache.RETRY_INTERVAL)
                .settle();
        KvClusterStatus linked = Serialization.unmarshal("{\"link\": {\"id\": \"0a\"}}", KvClusterStatus.class);

        world.spec("").cluster.setStatus(linked);
        assertThat(world.reconcile().volume().link().flatMap(Credentials::token))
                .contains(adminToken(world));

        assertThat(world.settle().volume().link()).isEmpty();
    }

    @Test
    void onlyANewPlaintextLinkNeedsConsent() {
        String link = "security: {clientAuth: Disabled}, link: {role: Primary, address: 'west:50051'%s}";
        SecuritySimulator world = SecuritySimulator.standard("security: {clientAuth: Disabled}");
        assertThat(world.spec(link.formatted(", allowPlaintext: true")).violations())
                .isEmpty();
        assertThat(world.spec(link.formatted(", credentialsSecret: west")).violations())
                .isEmpty();
        assertThat(world.spec(link.formatted("")).violations())
                .singleElement()
                .asString()
                .contains("spec.link.credentialsSecret", "allowPlaintext");

        world.cluster
                .getMetadata()
                .setAnnotations(Map.of(Labels.LAST_VALID_SPEC, Serialization.asJson(world.cluster.getSpec())));
        assertThat(world.violations()).isEmpty();
    }

    @Test
    void theLastSigningKeysStayWhenTheyCannotBeRead() {
        SecuritySimulator world = SecuritySimulator.settled(REQUIRED);
        world.signingKeys = new ServiceAccountKeys.Result(Optional.empty(), Optional.of("forbidden"));
        assertThat(world.restartOperator()
                        .settle()
                        .settings()
                        .getServiceAccounts()
                        .getIssuer())
                .isEqualTo("https://issuer");
        assertThat(world.result().reason()).isEqualTo("SigningKeysUnavailable");
    }

    @Test
    void thePreviousIssuerStaysUntilItsTokensAreReplaced() {
        SecuritySimulator world = SecuritySimulator.settled(REQUIRED);
        world.signingKeys = new ServiceAccountKeys.Result(
                Optional.of(new ServiceAccountKeys.Keys("https://new", "{}")), Optional.empty());
        world.settle().after(Duration.ofHours(24)).restartOperator().settle();
        assertThat(world.settings().getServiceAccounts().getPreviousIssuersMap())
                .containsOnlyKeys("https://issuer");

        world.after(Duration.ofHours(1)).settle();
        assertThat(world.settings().getServiceAccounts().getPreviousIssuersMap())
                .isEmpty();
    }

    /** The JSON printer writes six bytes for each "<". */
    @Test
    void theLargestValidRulesAndCopiesFitInASecret() {
        IntFunction<String> spec = bytes -> IntStream.range(0, Security.MAX_RULES)
                .mapToObj(i -> "{certificate: c, allow: [Read], prefixes: ["
                        + String.join(",", Collections.nCopies(3, "'" + "<".repeat(bytes) + "'")) + "]}")
                .collect(Collectors.joining(",", "security: {clientAuth: Required, access: [", "]}"));
        IntFunction<List<String>> problems = bytes ->
                SpecRules.problems("demo", FakeKubernetes.spec("{replicas: 3, " + spec.apply(bytes) + "}"), null);
        assertThat(problems.apply(113)).isEmpty();
        assertThat(problems.apply(114))
                .singleElement()
                .asString()
                .contains("spec.security.access has", "at most 102400");
        int bytes = new SecuritySimulator(spec.apply(113))
                .reconcile().store.data("demo-node").values().stream()
                        .mapToInt(String::length)
                        .sum();
        assertThat(bytes + 3 * References.MAX_BYTES + 2 * ServiceAccountKeys.MAX_BYTES)
                .isLessThan(1 << 20);
    }

    @Test
    void noResultContainsASecret() {
        SecuritySimulator world = SecuritySimulator.settled(REQUIRED)
                .request("ca")
                .settle()
                .delete("demo-ca", "demo-node")
                .settle()
                .spec("paused: true")
                .settle();
        assertThat(world.events
                        + Serialization.asJson(world.cluster.getStatus())
                        + world.result()
                        + world.route(world.node(0))
                        + world.store.items
                        + Serialization.asJson(world.statefulSet.orElseThrow())
                        + world.store.items.values().stream()
                                .map(ObjectStore.Item::metadata)
                                .toList())
                .contains("CaLost")
                .doesNotContain(
                        HASH, adminToken(world).reveal(), adminToken(world).sha256(), "PRIVATE KEY");
    }

    private static Token adminToken(SecuritySimulator world) {
        return world.credentials("demo-admin").token().orElseThrow();
    }
}
