package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.crd.Blocker;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.RingWatch;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every pod gets an empty volume at the same time, as after a faulty storage class or script. The operator must neither
 * replace members nor create a new ring: the old volumes may still exist, and a new cluster would look healthy but be
 * empty.
 */
@Scenario
@Tag(Scenario.LENGTHY)
final class AllDisksLostE2E {
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(10);

    private final Target target;

    AllDisksLostE2E(Target target) {
        this.target = target;
    }

    @Test
    void noMemberIsReplacedAndTheStatusReportsWhy() {
        Cluster cluster = new Cluster(target, "emptied");
        cluster.apply(Spec.of(target)
                .without("topology")
                .with("partitions", 32)
                .with("healing", Map.of("downAfter", "5s", "replaceAfter", REPLACE_AFTER.toSeconds() + "s")));
        cluster.awaitSettled();
        List<String> stores = stores(cluster);
        try (RingWatch record = RingWatch.of(cluster)) {
            LostVolumes.lose(cluster, cluster.podNames());
            await("the status reports the blockers")
                    .atMost(target.patience())
                    .pollInterval(Cluster.POLL)
                    .until(() -> isReplacementBlocked(cluster));
            await("still blocked long after replaceAfter")
                    .during(REPLACE_AFTER.multipliedBy(2))
                    .atMost(REPLACE_AFTER.multipliedBy(3))
                    .pollInterval(Cluster.POLL)
                    .until(() -> isReplacementBlocked(cluster));
            assertThat(stores(cluster)).isEqualTo(stores);
            assertThat(record.versions()).extracting(RingWatch.Version::epoch).containsOnly(1L);
        }
        assertThat(cluster.nodes()).noneMatch(node -> node.isReady());
        cluster.delete();
    }

    /** The replacement waits for a majority, and the status offers a forced recovery that names every lost store. */
    private static boolean isReplacementBlocked(Cluster cluster) {
        List<Blocker> blockers = cluster.blockers();
        return cluster.has("Available", "False")
                && blockers.stream()
                        .anyMatch(blocker -> blocker.check().equals("MemberHeld")
                                && blocker.message().contains("only 0 of 3 members are reachable"))
                && blockers.stream()
                        .anyMatch(blocker -> blocker.check().equals("RecoveryAvailable")
                                && cluster.podNames().stream()
                                        .allMatch(pod -> blocker.message().contains(pod + " (store ")))
                && blockers.stream().noneMatch(blocker -> blocker.check().equals("ReplacementsLimited"));
    }

    private static List<String> stores(Cluster cluster) {
        return cluster.status().orElseThrow().members().stream()
                .map(MemberStatus::storeId)
                .toList();
    }
}
