package io.kvcluster.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.SecurityState.PeerTlsStage;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Rollout;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Installation;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Release b0fcee6 has no TLS. Its clusters must reach strict peer TLS, and its node image must keep working. */
@Scenario
@Tag(Scenario.SECURITY)
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_HELM)
@Tag(Ability.NEEDS_EARLIER_IMAGES)
@Tag(Scenario.UPGRADE)
final class SecurityUpgradeE2E {

    private final Target target;

    SecurityUpgradeE2E(Target target) {
        this.target = target;
    }

    @Test
    void anUpgradeReachesStrictPeerTlsAndTheImageRollsBackWithoutAFailedOperation(@TempDir Path directory) {
        Installation earlier = Installation.earlier(directory);
        Installation current = Installation.current();
        try (Target upgraded = target.openNamespace("-upgrade", earlier)) {
            Cluster cluster = new Cluster(upgraded, "upgraded");
            SecuredCluster secured = new SecuredCluster(cluster);
            cluster.apply(Spec.of(upgraded).without(Spec.WARM_UP).with("partitions", 16));
            Rollout.awaitImage(cluster, earlier.nodeImage());

            try (LeakCheck leaks = new LeakCheck(cluster);
                    MixedLoad load = new MixedLoad(upgraded, "security-upgrade", cluster::connect)) {
                Map<String, String> pods = cluster.incarnations();
                load.during("operatorUpgrade", () -> {
                    upgraded.upgradeOperator(new Installation(
                            current.chart(), current.operatorImage(), earlier.nodeImage(), current.values()));
                    secured.awaitStage(PeerTlsStage.ACCEPT);
                });
                assertThat(cluster.incarnations())
                        .as("an operator upgrade restarts no pod")
                        .isEqualTo(pods);

                load.during("nodeUpgrade", () -> {
                    upgraded.upgradeOperator(current);
                    cluster.limitWarmUp();
                    Rollout.setImage(cluster, current.nodeImage());
                });
                load.during("strict", () -> secured.awaitStage(PeerTlsStage.STRICT));
                leaks.collect();

                load.during("rollback", () -> {
                    Rollout.setImage(cluster, earlier.nodeImage());
                    secured.awaitStage(PeerTlsStage.ACCEPT);
                });
                load.assertNoFailure();
                assertThat(secured.condition().getMessage()).contains("image");
                leaks.assertNoLeak();
            }
            cluster.delete();
        }
    }

    @Test
    void aNewClusterWithTheEarlierImagePinnedServes() {
        Cluster cluster = new Cluster(target, "pinned");
        SecuredCluster secured = new SecuredCluster(cluster);
        cluster.apply(Spec.of(target).with("partitions", 16).with("image", Installation.earlierNodeImage()));
        secured.awaitStage(PeerTlsStage.ACCEPT);
        try (MixedLoad load = new MixedLoad(target, "pinned-image", cluster::connect)) {
            load.assertNoFailure();
        }
        assertThat(secured.condition().getStatus()).isEqualTo("False");
        assertThat(secured.condition().getMessage()).contains("image");
        cluster.delete();
    }
}
