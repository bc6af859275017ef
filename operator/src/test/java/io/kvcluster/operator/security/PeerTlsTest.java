package io.kvcluster.operator.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.SecurityState;
import io.kvcluster.operator.nodeadmin.Route;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.Certificates;
import io.kvcluster.security.TlsNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerTlsTest {
    private static final String OLD = "image: '" + SecuritySimulator.OLD_IMAGE + "'";

    @Test
    void aNewClusterStartsAtStrict() {
        SecuritySimulator world = new SecuritySimulator("").reconcile();
        assertThat(world.store.items).containsOnlyKeys("demo-ca", "demo-node", "demo-trust");
        assertThat(world.nodes.values()).hasSize(3).allMatch(node -> node.stage() == PeerTlsStage.STRICT);
        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.DISABLED);
        assertThat(world.settle().result().reason()).isEqualTo("ClientAuthDisabled");
        assertThat(world.result().state().updatedPods()).isEqualTo(3);
        assertThat(world.result().setup().https()).isFalse();
        assertThat(Certificates.dnsNames(world.volume().node().certificate()))
                .contains(
                        TlsNames.NODE,
                        "demo",
                        "demo.ns",
                        "demo.ns.svc",
                        "demo-leader.ns.svc",
                        "*.demo-nodes.ns.svc",
                        "localhost")
                .doesNotContain(TlsNames.OPERATOR);
    }

    @Test
    void anExistingClusterWaitsAtAcceptUntilItsPodsHaveRestarted() {
        SecuritySimulator world = SecuritySimulator.ofEarlierRelease("").settleConnected();
        assertThat(world.result().setup().mounted()).isTrue();
        assertThat(world.result().setup().restartsPods()).isFalse();
        assertThat(world.result().reason()).isEqualTo("RestartPending");
        world.restartPod("demo-0").restartPod("demo-1").settleConnected();
        assertThat(world.settings().getPeerTls()).isEqualTo(PeerTlsStage.ACCEPT);
        assertThat(world.nodes.values()).allMatch(world::operatorConnects);
        world.restartPod("demo-2").settleConnected();
        assertThat(world.settings().getPeerTls()).isEqualTo(PeerTlsStage.STRICT);
        assertThat(world.reasons()).filteredOn("PeerTlsChanged"::equals).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "security: {peerTls: Required}",
                "security: {clientAuth: Permissive}",
                "security: {clientAuth: Required}",
                "security: {clientCa: partners}",
                "link: {role: Primary, address: 'other:50051', credentialsSecret: other}"
            })
    void aSettingThatNeedsTheVolumeRestartsThePods(String spec) {
        assertThat(SecuritySimulator.ofEarlierRelease(spec)
                        .reconcile()
                        .result()
                        .setup()
                        .restartsPods())
                .isTrue();
    }

    @Test
    void eachStageWaitsForEveryPodInBothDirections() {
        SecuritySimulator world = SecuritySimulator.settled("");
        world.node(2).kubeletStalled = true;
        world.node(2).up = false;
        assertThat(world.spec("security: {peerTls: Disabled}")
                        .settleConnected()
                        .settings()
                        .getPeerTls())
                .isEqualTo(PeerTlsStage.CONNECT);
        world.node(2).kubeletStalled = false;
        world.node(2).up = true;
        assertThat(world.settleConnected().settings().getPeerTls()).isEqualTo(PeerTlsStage.ACCEPT);
        assertThat(world.result().setup().mounted()).isTrue();
        assertThat(world.route(world.node(0)).plaintext()).isEqualTo(Route.Plaintext.ALWAYS);

        world.node(2).up = false;
        assertThat(world.spec("security: {peerTls: Auto}")
                        .settleConnected()
                        .settings()
                        .getPeerTls())
                .isEqualTo(PeerTlsStage.ACCEPT);
        assertThat(world.result().message()).contains("waiting for demo-2");
        world.node(2).up = true;
        world.node(1).plaintextConnections = 1;
        assertThat(world.settleConnected().settings().getPeerTls()).isEqualTo(PeerTlsStage.CONNECT);
        world.node(1).plaintextConnections = 0;
        assertThat(world.settleConnected().settings().getPeerTls()).isEqualTo(PeerTlsStage.STRICT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"peerTls: Required", "clientAuth: Required, peerTls: Auto"})
    void requiredNeverFallsBackForAnImageWithoutTls(String security) {
        SecuritySimulator world = SecuritySimulator.settled(OLD + ", security: {" + security + "}");
        assertThat(world.settings().getPeerTls()).isEqualTo(PeerTlsStage.STRICT);
        assertThat(world.route(world.node(0)).plaintext()).isEqualTo(Route.Plaintext.NEVER);
        assertThat(world.result().reason()).isEqualTo("PeerTlsPending");
    }

    @Test
    void anImageThatHasRespondedOverTlsIsNeverAskedInPlaintext() {
        SecuritySimulator world = SecuritySimulator.settled("");
        world.restartOperator().restartPod("demo-0").nodes.values().forEach(node -> node.up = false);
        world.settle();
        assertThat(world.nodes.values()).allMatch(node -> world.route(node).plaintext() == Route.Plaintext.NEVER);
        assertThat(world.settings().getPeerTls()).isEqualTo(PeerTlsStage.STRICT);
    }

    @Test
    void withoutAccessToSecretsAutoRunsInPlaintextUntilAccessIsGranted() {
        SecuritySimulator world = new SecuritySimulator("");
        world.store.failures = _ -> 403;
        world.settle();
        assertThat(world.nodes.values())
                .hasSize(3)
                .noneMatch(SecuritySimulator.Node::readsVolume)
                .allMatch(world::operatorConnects);
        assertThat(world.result().reason()).isEqualTo("SecretsUnavailable");
        assertThat(world.result().waits()).isEmpty();
        world.store.failures = _ -> 0;
        assertThat(world.after(ObjectCache.READ_INTERVAL)
                        .settleConnected()
                        .settings()
                        .getPeerTls())
                .isEqualTo(PeerTlsStage.ACCEPT);
    }

    @ParameterizedTest
    @CsvSource({"Required, 403", "Auto, 500"})
    void aNewClusterWaitsForItsSecrets(String peerTls, int code) {
        SecuritySimulator world = new SecuritySimulator("security: {peerTls: " + peerTls + "}");
        world.store.failures = call -> call.equals("create demo-node") ? code : 0;
        assertThat(world.settle().nodes).isEmpty();
        assertThat(world.result().waits()).extracting(Wait::check).containsExactly(Check.SECRETS_UNAVAILABLE);
        world.store.failures = _ -> 0;
        assertThat(world.after(ObjectCache.RETRY_INTERVAL).reconcile().node(0).stage())
                .isEqualTo(PeerTlsStage.STRICT);
    }

    @Test
    void losingAccessToSecretsKeepsTheVolumeAndTls() {
        SecuritySimulator world = SecuritySimulator.settled("");
        world.store.failures = _ -> 403;
        world.after(ObjectCache.READ_INTERVAL).settle();
        assertThat(world.nodes.values()).allMatch(world::operatorConnects);
        world.restartOperator().settle();
        assertThat(world.result().setup().mounted()).isTrue();
        assertThat(world.route(world.node(0))).isEqualTo(Route.NONE);
        assertThat(world.result().waits()).extracting(Wait::check).containsExactly(Check.SECRETS_UNAVAILABLE);
    }

    @Test
    void disabledCreatesAndReadsNothing() {
        SecuritySimulator world = SecuritySimulator.settled("security: {peerTls: Disabled}");
        assertThat(world.store.calls).isEmpty();
        assertThat(world.result().state().peerTls()).isEqualTo(SecurityState.PeerTlsStage.OFF);
        assertThat(world.nodes.values()).hasSize(3).allMatch(world::operatorConnects);
    }

    @Test
    void aStageIsRecordedBeforeItIsPublished() {
        SecuritySimulator world = SecuritySimulator.settled("")
                .spec("security: {peerTls: Disabled}")
                .settle()
                .spec("security: {peerTls: Auto}");
        world.appliesStatefulSet = false;
        assertThat(world.settle().settings().getPeerTls()).isEqualTo(PeerTlsStage.ACCEPT);
        assertThat(world.result().setup().annotations()).containsEntry(Stages.ANNOTATION, "Connect");
    }
}
