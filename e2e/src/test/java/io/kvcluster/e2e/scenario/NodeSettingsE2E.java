package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The documented node settings take effect through the pod template. */
@Scenario
@Tag(Scenario.TIER_2)
final class NodeSettingsE2E {
    private final Target target;

    NodeSettingsE2E(Target target) {
        this.target = target;
    }

    @Test
    void allowedOriginsTakeEffect() {

        ObjectNode template = new ObjectMapper().valueToTree(target.podTemplate());
        ArrayNode containers = template.withArray("/spec/containers");
        ObjectNode container = containers.isEmpty()
                ? containers.addObject().put("name", Cluster.CONTAINER)
                : (ObjectNode) containers.get(0);
        container
                .withArrayProperty("env")
                .addObject()
                .put("name", "KV_ALLOWED_ORIGINS")
                .put("value", "https://shop.example");

        // The only annotation with this prefix that a pod template may have: kubectl kv restart sets it.
        template.withObject("/metadata/annotations").put("kvcluster.io/restarted-at", "2026-01-01T00:00:00Z");
        Cluster cluster = new Cluster(target, "settings");

        cluster.apply(Spec.single(target).with("partitions", 8).with("podTemplate", template));

        cluster.awaitSettled();
        NodeClient node = cluster.nodes().getFirst();
        assertThat(node.getPath("/kv/absent", Map.of("Origin", "https://shop.example"))
                        .status())
                .isEqualTo(404);
        assertThat(node.getPath("/kv/absent", Map.of("Origin", "https://other.example"))
                        .reason())
                .isEqualTo("FOREIGN_ORIGIN");
        cluster.delete();
    }
}
