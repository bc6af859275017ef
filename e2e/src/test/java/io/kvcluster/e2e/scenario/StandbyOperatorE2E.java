package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Installation;
import io.kvcluster.e2e.testbed.Kubectl;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only the leading operator has a plan, and {@code kubectl kv plan} must find it among all operator pods. */
@Scenario
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_HELM)
@Tag(Ability.NEEDS_KUBECTL)
final class StandbyOperatorE2E {
    private final Target target;

    StandbyOperatorE2E(Target target) {
        this.target = target;
    }

    /**
     * Pods are listed in the order of NAMESPACE/NAME, so the run's own operator, which does not know this cluster, comes
     * first. A suffix that starts with a hyphen would sort before the slash.
     */
    @Test
    void thePlanComesFromTheLeaderOfTheOperatorThatWatchesTheCluster() {
        try (Target standby =
                target.openNamespace("0-standby", Installation.current().with("replicas=2"))) {
            Cluster cluster = new Cluster(standby, "planned");
            cluster.apply(Spec.single(standby).with("partitions", 8));
            cluster.awaitSettled();
            assertThat(standby.operatorPods()).hasSize(2);

            Kubectl.ExitResult plan = Kubectl.of(standby).kv("plan", "planned", "--replicas=2", "--output=json");
            assertThat(plan.exitCode()).as(plan.output()).isZero();
            assertThat(plan.output()).containsPattern("\"partitionsToMove\" ?: ?[1-7]");
            cluster.delete();
        }
    }
}
