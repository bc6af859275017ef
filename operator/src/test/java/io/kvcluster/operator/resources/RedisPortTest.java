package io.kvcluster.operator.resources;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.SpecRules;
import org.junit.jupiter.api.Test;

class RedisPortTest {
    private static final KvCluster CLUSTER = FakeKubernetes.justApplied(
                    "{resp: {scripts: true, pipelineOrder: Strict}}")
            .cluster();

    private static Container node(KvCluster cluster) {
        return NodeStatefulSet.desired(cluster, cluster.getSpec(), "", 3, PodSettings.of("node:default"))
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .getFirst();
    }

    @Test
    void theServiceTargetsThePortByNameAndThePolicyAllowsIt() {
        var port = RedisPort.addTo(ClientService.desired(CLUSTER, false), CLUSTER.getSpec())
                .getSpec()
                .getPorts()
                .getLast();

        assertThat(port.getPort()).isEqualTo(6379);
        assertThat(port.getAppProtocol()).isEqualTo("tcp");
        assertThat(node(CLUSTER).getPorts().getLast())
                .returns(port.getTargetPort().getStrVal(), ContainerPort::getName)
                .returns(6379, ContainerPort::getContainerPort);
        assertThat(RedisPort.addTo(NodeNetworkPolicy.desired(CLUSTER, null, "kv-system", false), CLUSTER.getSpec())
                        .getSpec()
                        .getIngress()
                        .getFirst()
                        .getPorts())
                .anyMatch(allowed -> allowed.getPort().getIntVal() == 6379);
    }

    @Test
    void onlyAClusterWithThePortHasItsVariables() {
        assertThat(node(CLUSTER).getEnv())
                .contains(
                        new EnvVar("KV_RESP_SCRIPTS", "true", null),
                        new EnvVar("KV_RESP_PIPELINE_ORDER", "Strict", null),
                        new EnvVar("KV_RESP_ALLOW_FLUSH_ALL", "false", null));
        assertThat(node(FakeKubernetes.justApplied("{}").cluster()).getEnv())
                .noneMatch(variable -> variable.getName().startsWith("KV_RESP"));
    }

    @Test
    void aSidecarMayUseThePortOnlyWithoutTheField() {
        String sidecar = "podTemplate: {spec: {containers: [{name: cache, image: x, ports: [{containerPort: 6379}]}]}}";

        assertThat(SpecRules.problems("demo", FakeKubernetes.spec("{" + sidecar + "}"), null))
                .isEmpty();
        assertThat(SpecRules.problems("demo", FakeKubernetes.spec("{resp: {}, " + sidecar + "}"), null))
                .singleElement()
                .asString()
                .contains("container cache has the port 6379");
    }
}
