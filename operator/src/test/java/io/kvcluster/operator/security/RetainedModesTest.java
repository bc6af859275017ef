package io.kvcluster.operator.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.volumes.Pvcs;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A KvCluster is recreated over the PVCs of an earlier one. */
class RetainedModesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            clientAuth: Required   | ''                   | REQUIRED   | STRICT
            clientAuth: Required   | peerTls: Disabled    | REQUIRED   | STRICT
            clientAuth: Permissive | ''                   | PERMISSIVE | STRICT
            clientAuth: Required   | clientAuth: Disabled | DISABLED   | STRICT
            """)
    void onlyAnExplicitValueLowersClientAuth(String before, String after, ClientAuthMode mode, PeerTlsStage stage) {
        SecuritySimulator world = recreated(before, after).reconcile();
        assertThat(world.settings().getClientAuth())
                .as("when the first pod starts")
                .isEqualTo(mode);
        assertThat(world.settings().getPeerTls()).isEqualTo(stage);
        assertThat(world.restartOperator().settle().settings().getClientAuth()).isEqualTo(mode);
    }

    @ParameterizedTest
    @ValueSource(strings = {"clientAuth: Required", "peerTls: Required"})
    void noPodStartsWithoutCertificates(String before) {
        SecuritySimulator world = recreated(before, "");
        world.store.failures = _ -> 403;
        assertThat(world.settle().nodes).isEmpty();
    }

    @Test
    void aPvcDoesNotLowerTheOperatorsDefault() {
        assertThat(recreated("peerTls: Disabled", "").settle().settings().getPeerTls())
                .isEqualTo(PeerTlsStage.STRICT);
    }

    @Test
    void aPvcThatIsBeingDeletedIsIgnored() {
        SecuritySimulator world = recreated("clientAuth: Required", "");
        world.claims.getFirst().getMetadata().setDeletionTimestamp(world.now.toString());
        assertThat(world.settle().settings().getClientAuth()).isEqualTo(ClientAuthMode.DISABLED);
    }

    private static SecuritySimulator recreated(String before, String after) {
        FakeKubernetes earlier = FakeKubernetes.settled("{replicas: 3}")
                .security(SecuritySimulator.settled("security: {" + before + "}")
                        .result()
                        .setup());
        SecuritySimulator world = new SecuritySimulator("security: {" + after + "}");
        world.claims.add(new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName("data-demo-0")
                .withAnnotations(Pvcs.unprotected(earlier.observe()).stream()
                        .findFirst()
                        .map(Pvcs.Unprotected::annotations)
                        .orElse(Map.of()))
                .endMetadata()
                .build());
        return world;
    }
}
