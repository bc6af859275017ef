package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.dsl.ServiceResource;
import io.kvcluster.crd.Blocker;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster that is stopped in the evening and started in the morning. */
@Scenario
@Tag(Scenario.LENGTHY)
final class StoppedForTheNightE2E {
    private static final int KEYS = 30;

    private final Target target;

    StoppedForTheNightE2E(Target target) {
        this.target = target;
    }

    @Test
    void anApplicationsServiceIsLeftAloneAndAStoppedClusterComesBackWithItsData() {
        Cluster cluster = new Cluster(target, "night");
        ServiceResource<Service> theirs =
                target.client().services().inNamespace(target.namespace()).withName("night");
        Service made = target.client().resource(applicationService()).create();
        cluster.apply(Spec.single(target).with("partitions", 8));
        cluster.awaitStatus(
                "told whose name it is",
                status -> status.blockedBy().stream().map(Blocker::object).anyMatch("Service/night"::equals));
        assertThat(theirs.get().getMetadata().getResourceVersion())
                .isEqualTo(made.getMetadata().getResourceVersion());
        theirs.delete();
        cluster.awaitSettled();
        assertThat(cluster.has("Ready", "True")).isTrue();

        NodeClient node = cluster.nodes().getFirst();
        for (int i = 0; i < KEYS; i++) {
            assertThat(node.put("kept-" + i, "value " + i, "consistency=all").status())
                    .isEqualTo(200);
        }
        String id = cluster.status().orElseThrow().ring().clusterId();
        cluster.patchSpec("{\"stopped\": true}");
        cluster.awaitStatus("stopped", status -> "Stopped".equals(status.phase()));
        assertThat(cluster.podNames()).isEmpty();
        cluster.patchSpec("{\"stopped\": false}");
        cluster.awaitSettled();
        assertThat(cluster.status().orElseThrow().ring().clusterId()).isEqualTo(id);
        for (int i = 0; i < KEYS; i++) {
            assertThat(cluster.nodes()
                            .getFirst()
                            .get("kept-" + i, "consistency=local")
                            .value())
                    .isEqualTo("value " + i);
        }
        cluster.delete();
    }

    private Service applicationService() {
        return new ServiceBuilder()
                .withNewMetadata()
                .withName("night")
                .withNamespace(target.namespace())
                .endMetadata()
                .withNewSpec()
                .withSelector(Map.of("app", "night"))
                .addNewPort()
                .withPort(80)
                .withTargetPort(new IntOrString(80))
                .endPort()
                .endSpec()
                .build();
    }
}
