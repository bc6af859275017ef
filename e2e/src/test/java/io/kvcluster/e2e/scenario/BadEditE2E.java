package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Scenario
@Tag(Scenario.TIER_2)
final class BadEditE2E {
    private final Target target;

    BadEditE2E(Target target) {
        this.target = target;
    }

    /** The pod template is the only field that the CRD schema cannot validate. */
    @Test
    void anInvalidPodTemplateKeepsTheLastValidSpecRunning() {
        Cluster cluster = Cluster.shared(target);
        Map<String, String> pods = cluster.incarnations();
        String warnings = cluster.condition("Warning").orElseThrow().getMessage();

        cluster.patchSpec("{\"podTemplate\": {\"nodeSelektor\": {\"disk\": \"fast\"}}}");
        cluster.awaitStatus(
                "warning of the spec",
                status -> status.conditions().stream()
                        .anyMatch(condition -> condition.getType().equals("Warning")
                                && condition.getStatus().equals("True")
                                && condition.getReason().equals("InvalidSpec")
                                && condition.getMessage().contains("spec.podTemplate.nodeSelektor")));
        assertThat(cluster.has("Available", "True")).isTrue();
        assertThat(cluster.incarnations()).isEqualTo(pods);
        NodeClient node = cluster.nodes().getFirst();
        assertThat(node.put("bad-edit", "served", "consistency=all").status()).isEqualTo(200);

        cluster.patchSpec("{\"podTemplate\": {\"nodeSelektor\": null}}");
        cluster.awaitSettled();
        assertThat(cluster.condition("Warning").orElseThrow().getMessage()).isEqualTo(warnings);
        assertThat(cluster.incarnations()).isEqualTo(pods);
    }
}
