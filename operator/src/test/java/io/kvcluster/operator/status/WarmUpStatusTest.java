package io.kvcluster.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.operator.moves.MoveProgress;
import io.kvcluster.operator.nodeadmin.Liveness;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.ring.Loading;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.RingChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A warm-up is reported as progress, never as a failure, and hides no failure. */
class WarmUpStatusTest {
    private static final List<String> PODS = List.of("demo-0", "demo-1", "demo-2");
    private static final String ALL_WARM_UP =
            "WarmingUp: Ready=False/WarmingUp Available=False/WarmingUp Progressing=True/WarmingUp Degraded=False/FullyReplicated";

    private final FakeKubernetes world = FakeKubernetes.settled("{replicas: 3, partitions: 8}");

    @Test
    void oneMemberThatWarmsUpDelaysOnlyReady() {
        world.warmingUp("demo-1");
        assertThat(reconcile())
                .isEqualTo(
                        "WarmingUp: Ready=False/WarmingUp Available=True/QuorumsServed Progressing=True/WarmingUp Degraded=False/FullyReplicated");
        assertThat(status().members()).extracting(MemberStatus::warmingUp).containsExactly(null, true, null);
        assertThat(status().members()).extracting(MemberStatus::problem).containsOnlyNulls();
        assertThat(status().conditions().getFirst().getMessage()).startsWith("warming up: demo-1.");
        assertThat(status().ring().underReplicatedPartitions()).isZero();
    }

    @Test
    void aMemberThatWarmsUpCountsForQuorums() {
        world.warmingUp("demo-1").dead("demo-2");
        assertThat(reconcile()).startsWith("Degraded:").contains("Available=True");
    }

    @Test
    void aNewClusterIsUnavailableButNotDegradedUntilAPodIsReady() {
        PODS.forEach(world::warmingUp);
        assertThat(reconcile()).isEqualTo(ALL_WARM_UP);

        endWarmUps();
        assertThat(reconcile()).as("before the kubelet's next probe").isEqualTo(ALL_WARM_UP);

        PODS.forEach(pod -> world.startPod(pod, "any"));
        assertThat(reconcile()).startsWith("Ready: Ready=True");
        assertThat(status().members()).extracting(MemberStatus::warmingUp).containsOnlyNulls();
    }

    @Test
    void podsThatStayUnreadyAfterTheirWarmUpAreAFailure() {
        PODS.forEach(world::warmingUp);
        assertThat(reconcile()).isEqualTo(ALL_WARM_UP);
        endWarmUps();
        world.setTime(FakeKubernetes.NOW.plusSeconds(15));
        assertThat(reconcile()).contains("Available=False/PodsNotReady", "Degraded=True/PodsNotReady");
    }

    @Test
    void aLostQuorumIsNotHiddenByAWarmUp() {
        world.warmingUp("demo-0").dead("demo-1").dead("demo-2");
        assertThat(reconcile()).startsWith("Unavailable:").contains("Available=False/QuorumLost");
    }

    @Test
    void aRestoreIsNotHiddenByAWarmUp() {
        Loading plan = Loading.newBuilder().setPlanSha256("a".repeat(64)).build();
        world.writeRing(((RingCheck.Valid) RingChange.next(world.ring(), table -> table.setLoading(plan))).ring());
        PODS.forEach(world.serveAll()::warmingUp);
        assertThat(reconcile()).contains("Available=False/Loading", "Degraded=False");
    }

    @Test
    void aRestartOfTheOperatorChangesNothing() {
        PODS.forEach(world::warmingUp);
        assertThat(reconcile()).isEqualTo(ALL_WARM_UP);
        PODS.forEach(pod -> world.liveness(pod, Liveness.UNKNOWN));
        assertThat(reconcile()).isEqualTo(ALL_WARM_UP);
    }

    @Test
    void aPausedClusterIsNotReadyWhileAMemberWarmsUp() {
        world.edit("demo-0", report -> report.warmingUp = true);
        assertThat(reconcile(new Wait(Check.PAUSED, "spec.paused", "paused", "resume")))
                .contains("Ready=False/WarmingUp", "Progressing=False/Paused");
    }

    private void endWarmUps() {
        for (String pod : PODS) {
            world.edit(pod, report -> report.warmingUp = false);
            world.nodes().steadySince(FakeKubernetes.uid(pod), FakeKubernetes.NOW);
        }
    }

    /** Writes the status, and returns its phase and its main conditions. */
    private String reconcile(Wait... waits) {
        world.withStatus(Statuses.of(world.observe(), List.of(waits), false, new MoveProgress.Complete()));
        List<String> conditions = status().conditions().subList(0, 4).stream()
                .map(each -> each.getType() + "=" + each.getStatus() + "/" + each.getReason())
                .toList();
        return status().phase() + ": " + String.join(" ", conditions);
    }

    private KvClusterStatus status() {
        return world.cluster().getStatus();
    }
}
