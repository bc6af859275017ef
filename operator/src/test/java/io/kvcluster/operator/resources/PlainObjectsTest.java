package io.kvcluster.operator.resources;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.operator.observation.FakeKubernetes;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PlainObjectsTest {
    private static final KvCluster CLUSTER =
            FakeKubernetes.justApplied("{replicas: 3}").cluster();

    @Test
    void peersAreFoundWhetherReadyOrNot() {
        Service service = NodesService.desired(CLUSTER, false);
        assertThat(service.getSpec().getClusterIP()).isEqualTo("None");
        assertThat(service.getSpec().getPublishNotReadyAddresses()).isTrue();
    }

    @Test
    void clientsNeverSeeThePeersPort() {
        Service service = ClientService.desired(CLUSTER, false);
        assertThat(service.getMetadata().getName()).isEqualTo("demo");
        assertThat(service.getSpec().getPorts())
                .extracting(ServicePort::getPort)
                .containsExactly(50051, 8080);
    }

    @Test
    void onlyClusterAndOperatorReachThePeersPort() {
        var rules = NodeNetworkPolicy.desired(CLUSTER, null, "kv-system", false)
                .getSpec()
                .getIngress();
        assertThat(rules.getFirst().getFrom()).isEmpty();
        assertThat(rules.getFirst().getPorts())
                .extracting(port -> port.getPort().getIntVal())
                .containsExactly(50051, 8080, 50053, 50080);
        assertThat(rules.getLast().getPorts())
                .extracting(port -> port.getPort().getIntVal())
                .containsExactly(50052);
        assertThat(rules.getLast().getFrom())
                .extracting(peer -> peer.getPodSelector().getMatchLabels().get(Labels.COMPONENT))
                .containsExactly("node", "operator");
        assertThat(rules.getLast().getFrom().getLast().getNamespaceSelector().getMatchLabels())
                .as("a pod in any namespace could set the label")
                .containsExactly(Map.entry("kubernetes.io/metadata.name", "kv-system"));
    }

    @Test
    void evictionsLeaveEveryPartitionItsQuorums() {
        assertThat(allowedDisruptions(3, 2, 2)).isEqualTo(1);
        assertThat(allowedDisruptions(5, 3, 3)).isEqualTo(2);
        assertThat(allowedDisruptions(7, 1, 1))
                .as("consistency level quorum needs a majority")
                .isEqualTo(3);
        assertThat(allowedDisruptions(5, 2, 4)).isEqualTo(1);
        assertThat(allowedDisruptions(3, 1, 3))
                .as("at least one, or no Kubernetes node could be drained")
                .isEqualTo(1);
        assertThat(allowedDisruptions(1, 1, 1)).isEqualTo(1);
    }

    @Test
    void writingTheRingKeepsConfigMapMetadata() {
        ConfigMap read = new ConfigMapBuilder(RingConfigMap.skeleton(CLUSTER))
                .editMetadata()
                .withResourceVersion("42")
                .addToLabels("of", "somebody")
                .endMetadata()
                .build();
        ConfigMap written = RingConfigMap.withRing(read, "{}");
        assertThat(written.getMetadata()).isEqualTo(read.getMetadata());
        assertThat(written.getData()).isEqualTo(Map.of("ring.json", "{}"));
        assertThat(RingConfigMap.skeleton(CLUSTER).getData()).isNullOrEmpty();
    }

    @Test
    void diffComparesOnlyDesiredFields() {
        Service wanted = ObjectDiff.withHash(ClientService.desired(CLUSTER, false));
        Service found = new ServiceBuilder(wanted)
                .editMetadata()
                .addToLabels("of", "somebody")
                .withUid("x")
                .endMetadata()
                .editSpec()
                .withClusterIP("10.0.0.1")
                .endSpec()
                .build();
        assertThat(ObjectDiff.of(wanted, found)).isEmpty();
        Service edited = new ServiceBuilder(found)
                .editSpec()
                .editFirstPort()
                .withPort(1)
                .endPort()
                .endSpec()
                .build();
        assertThat(ObjectDiff.of(wanted, edited)).contains(".spec.ports[0].port");
    }

    @Test
    void aFieldThatIsNoLongerWantedShowsInTheHash() {
        Service before = ObjectDiff.withHash(new ServiceBuilder(ClientService.desired(CLUSTER, false))
                .editSpec()
                .withSessionAffinity("ClientIP")
                .endSpec()
                .build());
        assertThat(ObjectDiff.of(ObjectDiff.withHash(ClientService.desired(CLUSTER, false)), before))
                .hasValueSatisfying(path -> assertThat(path).contains("desired-hash"));
    }

    private static int allowedDisruptions(int copies, int read, int write) {
        return copies
                - NodeDisruptionBudget.desired(
                                CLUSTER, copies, NodeDisruptionBudget.tolerableDisruptions(copies, read, write))
                        .getSpec()
                        .getMinAvailable()
                        .getIntVal();
    }
}
