package io.kvcluster.operator.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.Pem;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OwnedObjectsTest {
    private static final String TLS =
            "security: {clientAuth: Required, tls: {secretName: own, serverName: kv.example.com}, clientCa: partners}";
    private final CertificateAuthority userCa =
            CertificateAuthority.create("user", FakeKubernetes.NOW, Duration.ofDays(900));

    @ParameterizedTest
    @ValueSource(strings = {"demo-ca", "demo-node", "demo-admin", "demo-trust"})
    void neverWritesAnObjectOfAnotherOwner(String name) {
        SecuritySimulator world = new SecuritySimulator("security: {clientAuth: Permissive}");
        world.store.add(
                name.equals("demo-trust") ? ObjectStore.Kind.CONFIG_MAP : ObjectStore.Kind.SECRET,
                name,
                Map.of("password", "theirs"));
        world.settle().after(Duration.ofDays(40)).settle();
        assertThat(world.store.data(name)).isEqualTo(Map.of("password", "theirs"));
        assertThat(world.result().message()).contains(name + " already exists");
        assertThat(world.nodes.values()).hasSize(3).allMatch(world::operatorConnects);
    }

    @Test
    void commonMetadataIsAddedAndRemovedWithoutChangingTheContent() {
        String security = "security: {clientAuth: Required}";
        SecuritySimulator world = SecuritySimulator.settled(security);
        SecurityVolume volume = world.volume();
        Map<String, String> admin = world.store.data("demo-admin");

        world.spec(security + ", commonMetadata: {labels: {team: pay}}").settle();
        assertThat(world.store.items.values())
                .hasSize(5)
                .allMatch(item -> "pay".equals(item.metadata().getLabels().get("team")));

        world.spec(security).settle();
        assertThat(world.store.items.values())
                .noneMatch(item -> item.metadata().getLabels().containsKey("team"));
        assertThat(world.volume()).isEqualTo(volume);
        assertThat(world.store.data("demo-admin")).isEqualTo(admin);
        assertThat(world.reasons()).doesNotContain("ManualChangeReverted");
    }

    @Test
    void orphanedSecretsAreUsedOnceTheyAreAdopted() {
        SecuritySimulator world = SecuritySimulator.settled("");
        SecurityVolume before = world.volume();
        world.cluster.getMetadata().setUid("successor");
        world.store.items.values().forEach(item -> item.metadata().setOwnerReferences(List.of()));
        assertThat(world.settle().result().waits())
                .singleElement()
                .extracting(Wait::remedy)
                .asString()
                .contains("kubectl annotate secret demo-ca -n ns kvcluster.io/adopt=demo");
        world.store
                .items
                .values()
                .forEach(item -> item.metadata().getAnnotations().put(Labels.ADOPT, "demo"));
        assertThat(world.after(ObjectCache.RETRY_INTERVAL).settle().volume()).isEqualTo(before);
        assertThat(world.store.items.values())
                .allMatch(item ->
                        item.metadata().getOwnerReferences().getFirst().getUid().equals("successor"));
    }

    @Test
    void aSettledClusterCostsFourReadsAMinuteAndThoseOfItsTokens() {
        SecuritySimulator world = SecuritySimulator.settled("security: {clientAuth: Required}");
        world.store.calls.clear();
        for (int second = 0; second < 60; second++) {
            world.after(Duration.ofSeconds(1)).reconcile();
        }
        assertThat(world.store.calls).filteredOn("get demo-app"::equals).hasSize(12);
        assertThat(world.store.calls)
                .filteredOn(call -> !call.equals("get demo-app"))
                .containsExactly("get demo-ca", "get demo-node", "get demo-admin", "get demo-trust");
    }

    @Test
    void writesNothingWithoutTheLease() {
        SecuritySimulator world = SecuritySimulator.settled("");
        world.holdsLease = false;
        world.store.calls.clear();
        world.after(Duration.ofDays(40)).request("ca").reconcile();
        assertThat(world.store.calls).isNotEmpty().allMatch(call -> call.startsWith("get "));
    }

    @Test
    void recreatesNothingDuringDeletion() {
        SecuritySimulator world = SecuritySimulator.settled("");
        world.cluster.getMetadata().setDeletionTimestamp(world.now.toString());
        assertThat(world.delete("demo-ca", "demo-node", "demo-trust").reconcile().store.items)
                .isEmpty();
    }

    @Test
    void copiesReferencedObjectsAndKeepsTheLastValidCopy() {
        SecuritySimulator world = new SecuritySimulator(TLS);
        KeyedCertificate server = addServer(world, "*.example.com");
        world.store.add(
                ObjectStore.Kind.CONFIG_MAP,
                "partners",
                Map.of("ca.crt", Pem.write(userCa.root().chain())));
        assertThat(world.settle().result().secured()).isTrue();
        assertThat(world.credentials("demo-admin").serverName()).isEqualTo(TlsNames.NODE);
        assertThat(world.volume().trust())
                .doesNotContain(userCa.certificate())
                .isEqualTo(world.credentials("demo-admin").trust());

        addServer(world, "other.example.org");
        world.delete("partners").after(Duration.ofDays(30)).restartOperator().settle();
        assertThat(world.result().reason()).isEqualTo("InvalidReference");
        assertThat(world.result().message())
                .contains(
                        "is not valid for spec.security.tls.serverName kv.example.com",
                        "ConfigMap/partners, which does not exist");
        assertThat(world.reasons()).contains("CertificateRenewed");
        assertThat(world.volume().server()).contains(server);
        assertThat(world.volume().clientCas()).containsExactly(userCa.certificate());
        assertThat(world.credentials("demo-trust").serverName()).isEqualTo("kv.example.com");
        assertThat(world.credentials("demo-trust").trust()).hasSize(2).contains(userCa.certificate());

        KeyedCertificate renewed = addServer(world, "kv.example.com");
        assertThat(world.after(ObjectCache.READ_INTERVAL).reconcile().volume().server())
                .contains(renewed);

        world.spec("").reconcile();
        assertThat(world.volume().clientCas()).isEmpty();
        world.after(world.defaults.caRotationClientWait()).reconcile();
        assertThat(world.volume().server()).isEmpty();
        assertThat(world.credentials("demo-trust").serverName()).isEqualTo(TlsNames.NODE);
    }

    @Test
    void theKeyOfTheCaCannotBeCopiedToTheNodes() {
        SecuritySimulator world = SecuritySimulator.settled("")
                .spec("security: {tls: {secretName: demo-ca, serverName: kv.example.com}}")
                .settle();
        assertThat(world.result().reason()).isEqualTo("InvalidReference");
        assertThat(world.store.data("demo-node"))
                .doesNotContainValue(world.store.data("demo-ca").get("ca.key"));
    }

    @Test
    void aLinkWithoutItsCredentialsDoesNotUsePlaintext() {
        SecuritySimulator world =
                SecuritySimulator.settled("link: {role: Primary, address: 'other:50051', credentialsSecret: other}");
        assertThat(world.volume().link().orElseThrow().trust())
                .isEqualTo(world.volume().trust());
        Credentials other =
                new Credentials(userCa.root().chain(), TlsNames.NODE, Optional.of(Token.generate()), Optional.empty());
        world.store.add(ObjectStore.Kind.SECRET, "other", other.files());
        assertThat(world.after(ObjectCache.READ_INTERVAL).reconcile().volume().link())
                .contains(other);
    }

    private KeyedCertificate addServer(SecuritySimulator world, String name) {
        KeyedCertificate server = userCa.issue("server", List.of(name), world.now, Duration.ofDays(90));
        world.store.add(
                ObjectStore.Kind.SECRET,
                "own",
                Map.of(
                        "tls.crt",
                        Pem.write(server.chain()),
                        "tls.key",
                        Pem.write(server.key()),
                        "ca.crt",
                        Pem.write(userCa.root().chain())));
        return server;
    }
}
