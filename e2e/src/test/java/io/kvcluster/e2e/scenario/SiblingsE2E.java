package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Scenario
@Tag(Scenario.TIER_2)
final class SiblingsE2E {
    private final Target target;

    SiblingsE2E(Target target) {
        this.target = target;
    }

    @Test
    void concurrentWritesRemainSiblingsUntilAWriteWithTheirContext() {
        Cluster cluster = new Cluster(target, "siblings");
        cluster.apply(Spec.single(target).with("conflictResolution", "Siblings"));
        cluster.awaitSettled();
        NodeClient node = cluster.nodes().getFirst();

        String base = node.put("cart", "empty", "consistency=quorum").context();
        node.putAfter(base, "cart", "milk", "consistency=quorum");
        NodeClient.Response second = node.putAfter(base, "cart", "bread", "consistency=quorum");
        assertThat(second.status()).as("%s", second).isEqualTo(200);

        NodeClient.Response both = node.get("cart", "consistency=quorum");
        assertThat(both.json().path("siblings").findValuesAsText("value")).containsExactlyInAnyOrder("milk", "bread");

        node.putAfter(both.context(), "cart", "milk and bread", "consistency=quorum");
        NodeClient.Response merged = node.get("cart", "consistency=quorum");
        assertThat(merged.value()).isEqualTo("milk and bread");
        assertThat(merged.json().has("siblings")).isFalse();

        cluster.delete();
    }
}
