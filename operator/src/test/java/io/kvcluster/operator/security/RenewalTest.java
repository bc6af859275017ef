package io.kvcluster.operator.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.security.SecurityVolume;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RenewalTest {
    private static final Duration MONTH = Duration.ofDays(30);
    private final SecuritySimulator world = SecuritySimulator.settled("security: {clientAuth: Required}");
    private final SecurityVolume first = world.volume();

    @ParameterizedTest
    @ValueSource(strings = {"healthy", "paused", "stopped", "degraded", "invalid", "deleting", "conflict"})
    void renewsInEveryState(String state) {
        switch (state) {
            case "paused", "stopped" -> world.spec(state + ": true");
            case "degraded" -> world.nodes.values().forEach(node -> node.up = false);
            case "invalid" -> world.specIsValid = false;
            case "deleting" -> {
                world.specIsValid = false;
                world.cluster.getMetadata().setDeletionTimestamp(world.now.toString());
            }
            case "conflict" -> {
                world.store.add(ObjectStore.Kind.CONFIG_MAP, "demo-trust", Map.of());
                world.appliesStatefulSet = false;
            }
            default -> {}
        }
        assertThat(world.after(MONTH.minusSeconds(1)).reconcile().volume().node())
                .isEqualTo(first.node());
        assertThat(world.after(Duration.ofSeconds(1))
                        .reconcile()
                        .volume()
                        .node()
                        .notAfter())
                .isEqualTo(world.now.plus(Duration.ofDays(365)));
        assertThat(world.settings().getAccessList()).isEqualTo(first.settings().getAccessList());
        assertThat(world.settings().getClientAuth()).isEqualTo(ClientAuthMode.REQUIRED);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 3000, 3650, 5000})
    void recoversAfterTheCertificatesHaveExpired(int days) {
        world.after(Duration.ofDays(days)).restartOperator().settle().assertPeersConnect();
        assertThat(world.nodes.values()).allMatch(world::operatorConnects);
        assertThat(world.volume().node().notAfter()).isAfter(world.now.plus(Duration.ofDays(360)));
    }

    @Test
    void aFailingRenewalBecomesOverdue() {
        world.store.failures = call -> call.equals("update demo-node") ? 403 : 0;
        assertThat(world.after(MONTH).reconcile().result().overdue()).isFalse();
        assertThat(world.result().reason()).isEqualTo("SecretsUnavailable");
        assertThat(world.after(Duration.ofDays(7)).reconcile().result().overdue())
                .isTrue();
        assertThat(world.result().expiries()).containsEntry("node", first.node().notAfter());
    }

    @Test
    void theAnnotationRenewsTheNodeCertificateOnce() {
        world.request("node").settleConnected();
        assertThat(world.reasons()).containsOnlyOnce("CertificateRenewed");
        assertThat(world.cluster.getMetadata().getAnnotations()).isEmpty();
        assertThat(world.request("all").reconcile().result().reason()).isEqualTo("InvalidRenewalRequest");
    }

    @Test
    void aRotationWaitsForPodsThatAreDownThenForClientsThenForOldConnections() {
        world.node(2).up = false;
        world.request("ca").settleConnected().after(MONTH.minusDays(1)).settleConnected();
        assertThat(world.cluster.getMetadata().getAnnotations()).isEmpty();
        assertThat(world.credentials("demo-trust").trust())
                .hasSize(2)
                .isEqualTo(world.credentials("demo-admin").trust());
        world.node(2).up = true;
        world.settleConnected().after(Duration.ofMinutes(10).minusSeconds(1)).settleConnected();
        assertThat(world.result().state().caRotation()).isEqualTo("TrustingNewCa");
        assertThat(world.volume().node()).isEqualTo(first.node());

        world.node(1).outdatedConnections = 1;
        assertThat(world.after(Duration.ofSeconds(1))
                        .settleConnected()
                        .result()
                        .state()
                        .caRotation())
                .isEqualTo("ReissuingCertificates");
        world.node(1).outdatedConnections = 0;
        assertThat(world.settleConnected().result().state().caRotation()).isNull();
        assertThat(world.volume().trust())
                .hasSize(1)
                .isNotEqualTo(first.trust())
                .isEqualTo(world.credentials("demo-trust").trust());
        assertThat(world.store.data("demo-ca")).containsOnlyKeys("ca.crt", "ca.key");
        assertThat(world.reasons()).containsOnlyOnce("CaRotationStarted", "CaRotationWaiting", "CaRotationCompleted");
    }

    @Test
    void theOperatorKeepsItsCertificateUntilTheSecondStep() {
        world.request("ca").reconcile().restartOperator().reconcile();
        assertThat(world.node(0).volume).contains(first);
        assertThat(world.nodes.values()).allMatch(world::operatorConnects);
    }

    @ParameterizedTest
    @CsvSource({"demo-ca, false", "demo-ca, true", "demo-ca demo-node, false"})
    void aLostCaStartsARotation(String lost, boolean restart) {
        world.delete(lost.split(" "));
        if (restart) {
            world.restartOperator();
        }
        world.reconcile();
        assertThat(world.operatorConnects(world.node(0))).isEqualTo(!restart);
        assertThat(world.settleConnected()
                        .after(MONTH.minusDays(1))
                        .settleConnected()
                        .result()
                        .state()
                        .caRotation())
                .isEqualTo("TrustingNewCa");
        assertThat(world.volume().node()).isEqualTo(first.node());
        assertThat(world.after(Duration.ofDays(1)).settleConnected().volume().trust())
                .hasSize(1)
                .isNotEqualTo(first.trust());
        assertThat(world.nodes.values()).allMatch(world::operatorConnects);
    }

    @Test
    void aPodThatStaysDownCannotLetTheCertificateExpire() {
        world.node(2).up = false;
        world.delete("demo-ca").settle().after(Duration.ofDays(363)).settle();
        assertThat(world.result().state().caRotation()).isEqualTo("TrustingNewCa");
        world.after(Duration.ofDays(1)).settleConnected();
        assertThat(world.reasons()).contains("CaRotationForced");
        assertThat(world.volume().node().notAfter()).isAfter(world.now.plus(Duration.ofDays(360)));
    }

    @Test
    void aVolumeThatWasEditedByHandIsRestored() {
        world.store.data("demo-node").put("ca.crt", "garbage");
        assertThat(world.after(ObjectCache.READ_INTERVAL).reconcile().volume()).isEqualTo(first);
    }
}
