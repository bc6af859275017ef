package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Startup;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.NodeStatefulSet;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.operator.status.ConditionEvents;
import io.kvcluster.operator.status.Statuses;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start raises no warning and suggests no recovery, unless it outlasts its grace period. */
class StartupTest {
    private static final String BACKUP = "backup: {s3: {bucket: backups}}";

    private FakeKubernetes world = FakeKubernetes.settled("{}");

    @Test
    void aFirstStartWarnsOnlyIfThePodsDoNotAppear() {
        world = FakeKubernetes.justApplied("{}");
        assertThat(warningsAt(0)).isEmpty();
        assertThat(warningsAt(29)).isEmpty();
        assertThat(warningsAt(31)).containsExactly("WaitingForMembers");
    }

    @Test
    void aScaleUpWarnsOnlyIfTheNewPodStaysPending() {
        world.withSpec("{replicas: 4}")
                .objectsAsDesired()
                .startPod("demo-3", NodeStatefulSet.podHash(world.cluster().getSpec()));
        create("demo-3");

        assertThat(warningsAt(0)).isEmpty();
        assertThat(warningsAt(170)).isEmpty();
        assertThat(warningsAt(220)).contains("WaitingForMembers");
    }

    @ParameterizedTest
    @ValueSource(strings = {"demo-0 demo-1", "demo-0 demo-1 demo-2"})
    void aSlowRestartOffersRecoveryOnlyAfterTheGracePeriod(String pods) {
        warningsAt(0);
        Splitter.on(' ').split(pods).forEach(this::create);

        for (int seconds : new int[] {1, 60, 170}) {
            assertThat(warningsAt(seconds)).isEmpty();
            assertThat(world.cluster().getStatus().phase()).isEqualTo("Starting");
            assertThat(status()).contains("starting: demo-0, demo-1").doesNotContain("kv recover", "force-recovery");
        }
        assertThat(warningsAt(181).contains("RecoveryAvailable"))
                .as("offered if a member survives")
                .isEqualTo(!pods.contains("demo-2"));
        assertThat(world.cluster().getStatus().phase()).isEqualTo("Unavailable");
        assertThat(status()).contains("kubectl kv recover");
    }

    @Test
    void theRestartOfTheOnlyMemberSuggestsNoRestore() {
        world = FakeKubernetes.settled("{replicas: 1, replicationFactor: 1, " + BACKUP + "}");
        world.podTerminating("demo-0");
        assertThat(warningsAt(0)).isEmpty();
        assertThat(status()).contains("starting: demo-0").doesNotContain("kv restore", "kv recover");

        world.podGone("demo-0");
        assertThat(warningsAt(5)).isEmpty();
        assertThat(world.cluster().getStatus().phase()).isEqualTo("Starting");
        assertThat(world.cluster().getStatus().backupState()).isEqualTo("Starting");
    }

    @Test
    void aFailureIsReportedAtOnceButRecoveryIsSuggestedLater() {
        world.dead("demo-0").dead("demo-1");
        warningsAt(0);
        assertThat(status()).contains("QuorumLost").doesNotContain("kv recover");
        assertThat(world.cluster().getStatus().backupState()).isEqualTo("Off");

        warningsAt(30);
        assertThat(status()).contains("kubectl kv recover");
    }

    @Test
    void aPodThatCannotBeScheduledIsNotStarting() {
        create("demo-0");
        create("demo-1");
        world.pod(
                "demo-1",
                pod -> pod.edit()
                        .editStatus()
                        .addNewCondition()
                        .withType("PodScheduled")
                        .withStatus("False")
                        .withReason("Unschedulable")
                        .withMessage("Insufficient cpu")
                        .endCondition()
                        .endStatus()
                        .build());

        assertThat(warningsAt(0)).contains("PodNotScheduled");
        assertThat(world.cluster().getStatus().phase()).isEqualTo("Unavailable");
    }

    @Test
    void theFinalRemovalOfAStoppedPodIsPartOfItsRestart() {
        world = FakeKubernetes.settled("{replicas: 1, replicationFactor: 1}");
        world.podTerminating("demo-0").dead("demo-0");
        warningsAt(0);

        world.pod(
                "demo-0",
                pod -> pod.edit()
                        .editMetadata()
                        .withDeletionTimestamp(FakeKubernetes.NOW.plusSeconds(4).toString())
                        .withDeletionGracePeriodSeconds(0L)
                        .endMetadata()
                        .build());

        warningsAt(4);
        assertThat(world.cluster().getStatus().phase()).isEqualTo("Starting");
    }

    @Test
    void aRestartedMemberHasTimeToConnect() {
        createDisconnected("demo-0");
        world.nodes().steadySince(FakeKubernetes.uid("demo-0"), FakeKubernetes.NOW.plusSeconds(10));

        warningsAt(11);
        assertThat(world.cluster().getStatus().phase()).isEqualTo("Updating");
        assertThat(status()).contains("starting: demo-0").doesNotContain("network policies");

        warningsAt(26);
        assertThat(world.cluster().getStatus().phase()).isEqualTo("Degraded");
        assertThat(status()).contains("network policies");
    }

    @Test
    void aMemberThatLosesItsConnectionsLaterIsReportedAtOnce() {
        createDisconnected("demo-0");
        world.nodes().steadySince(FakeKubernetes.uid("demo-0"), FakeKubernetes.NOW.plusSeconds(200));

        warningsAt(201);
        assertThat(world.cluster().getStatus().phase()).isEqualTo("Degraded");
        assertThat(status()).contains("network policies");
    }

    /** Makes the pod one that was created at second 1 and does not run yet. */
    private void create(String name) {
        world.pending(name);
        createDisconnected(name);
    }

    private void createDisconnected(String name) {
        world.unreachableFromPeers(name)
                .pod(
                        name,
                        pod -> pod.edit()
                                .editMetadata()
                                .withCreationTimestamp(
                                        FakeKubernetes.NOW.plusSeconds(1).toString())
                                .endMetadata()
                                .build());
    }

    /** Updates the status, and returns the reasons that call for a Warning event. */
    private List<String> warningsAt(int seconds) {
        Observation observation =
                world.setTime(FakeKubernetes.NOW.plusSeconds(seconds)).observe();
        Plan plan = new Planner(PodSettings.of(FakeKubernetes.IMAGE)).plan(observation);
        List<Wait> waits = Startup.withGracePeriod(observation, plan.waits());
        KvClusterStatus before = world.cluster().getStatus();
        world.withStatus(Statuses.of(observation, waits, false, plan.progress()));
        return Stream.concat(
                        waits.stream().filter(wait -> !wait.isRoutine()).map(Wait::name),
                        ConditionEvents.between(before, world.cluster().getStatus()).stream()
                                .filter(ConditionEvents.Transition::warning)
                                .map(ConditionEvents.Transition::reason))
                .toList();
    }

    private String status() {
        return Serialization.asJson(world.cluster().getStatus());
    }
}
