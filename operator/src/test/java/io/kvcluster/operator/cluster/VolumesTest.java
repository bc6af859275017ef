package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.operator.resources.Labels;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Covers volume expansion and the volumes of removed members. {@link ClusterSimulator} checks each write against its safety rules.
 */
@Tag("slow")
class VolumesTest {
    private static final String THREE = "{replicas: 3, partitions: 32}";
    private static final String SIX = "{replicas: 6, partitions: 32}";
    private static final String LARGER = "{replicas: 3, partitions: 32, storage: {size: 20Gi}}";
    private static final String SIX_LARGER = "{replicas: 6, partitions: 32, storage: {size: 20Gi}}";
    private static final String THREE_QUARANTINE = "{replicas: 3, partitions: 32, storage: {reclaim: Quarantine}}";
    private static final String SIX_QUARANTINE = "{replicas: 6, partitions: 32, storage: {reclaim: Quarantine}}";
    private static final int MAX_WRITES = 400;

    // --- expansion

    @Test
    void expandsPvcsThenRecreatesStatefulSetWithoutRestarts() {
        ClusterSimulator stage =
                ClusterSimulator.settled(THREE).applySpec(LARGER).run();
        assertGrown(stage, 3);
        assertThat(stage.startedPods).isEmpty();
        assertThat(stage.executedSteps.indexOf("resize PersistentVolumeClaim/data-demo-2 from 10Gi to 20Gi"))
                .isBetween(0, indexOf(stage, "recreate StatefulSet/demo"));
        assertThat(indexOf(stage, "recreate StatefulSet/demo"))
                .isLessThan(stage.executedSteps.indexOf("create StatefulSet/demo"));
        assertThat(stage.ring().epoch()).isEqualTo(1);
    }

    @Test
    void newPodsGetTheLargerVolumeWithoutResize() {
        ClusterSimulator stage =
                ClusterSimulator.settled(THREE).applySpec(LARGER).run();
        stage.executedSteps.clear();
        stage.applySpec(SIX_LARGER).run();
        assertGrown(stage, 6);
        assertThat(stage.executedSteps).noneMatch(step -> step.startsWith("resize"));
    }

    @Test
    void expansionSurvivesOperatorCrashAtAnyWrite() {
        crashAfterEachWrite(THREE, LARGER, 5, stage -> {
            assertGrown(stage, 3);
            assertThat(stage.startedPods).isEmpty();
        });
    }

    @Test
    @Tag("lengthy")
    void expansionWithScalingSurvivesOperatorCrashAtAnyWrite() {
        crashAfterEachWrite(THREE, SIX_LARGER, 17, stage -> assertGrown(stage, 6));
        crashAfterEachWrite(SIX, LARGER, 17, stage -> assertThat(stage.pods()).hasSize(3));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5, 8, 12, 16, 20})
    @Tag("tier2")
    void statefulSetDeletedDuringMovesIsRecreatedForAllPods(int passes) {
        for (String[] way : List.of(new String[] {SIX, THREE}, new String[] {THREE, SIX})) {
            ClusterSimulator stage =
                    ClusterSimulator.settled(way[0]).applySpec(way[1]).reconcileTimes(passes);
            List<String> pods = stage.pods();
            stage.world.remove(StatefulSet.class, "demo");
            stage.reconcileTimes(1);
            assertThat(stage.pods()).containsAll(pods);
            stage.run();
            assertThat(stage.pods()).hasSize(way[1].equals(SIX) ? 6 : 3);
            assertThat(stage.waits()).isEmpty();
        }
    }

    @Test
    void aSmallerSizeIsRefusedByNameAndNothingIsDone() {
        ClusterSimulator stage =
                ClusterSimulator.settled(LARGER).applySpec(THREE).run();
        assertThat(stage.executedSteps).isEmpty();
        assertThat(stage.status().conditions())
                .anySatisfy(condition -> assertThat(condition.getMessage())
                        .contains("spec.storage.size may only grow: it was 20Gi and cannot become 10Gi"));
    }

    @Test
    void pendingResizeIsReportedAndDoesNotBlockScaling() {
        ClusterSimulator stage =
                ClusterSimulator.settled(THREE).applySpec(LARGER).run();
        stage.world.claim(
                "demo-1",
                claim -> new PersistentVolumeClaimBuilder(claim)
                        .withNewStatus()
                        .addToCapacity("storage", new Quantity("10Gi"))
                        .addNewCondition()
                        .withType("FileSystemResizePending")
                        .withMessage("waiting for the pod")
                        .endCondition()
                        .endStatus()
                        .build());
        stage.reconcileTimes(1);
        assertThat(stage.waits()).containsExactly("VolumeNotResized PersistentVolumeClaim/data-demo-1");
        assertThat(stage.waitMessages())
                .isEqualTo(
                        "data-demo-1 requests 20Gi but its capacity is 10Gi; FileSystemResizePending: waiting for the pod");
        stage.applySpec(SIX_LARGER).run();
        assertThat(stage.ring().members()).hasSize(6);
    }

    @Test
    void offlineOnlyResizeRemedyOffersStopOrPvcReplacement() {
        ClusterSimulator stage =
                ClusterSimulator.settled(THREE).applySpec(LARGER).run();
        stage.world.claim(
                "demo-1",
                claim -> new PersistentVolumeClaimBuilder(claim)
                        .withNewStatus()
                        .addToCapacity("storage", new Quantity("10Gi"))
                        .addNewCondition()
                        .withType("ControllerResizeError")
                        .withMessage("failed to expand pvc with rpc error: code = FailedPrecondition desc = in use")
                        .endCondition()
                        .endStatus()
                        .build());
        stage.reconcileTimes(1);
        assertThat(stage.status().blockedBy())
                .singleElement()
                .satisfies(
                        blocker -> assertThat(blocker.remedy())
                                .contains("set spec.stopped to true")
                                .contains(
                                        "kubectl delete pvc data-demo-1 -n ns --wait=false, then kubectl delete pod demo-1 -n ns"));
    }

    @Test
    void replacedPvcIsLargerAndItsReplicasAreRestored() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE)
                .applySpec(LARGER)
                .run()
                .losePvc("demo-1")
                .run();
        assertGrown(stage, 3);
        assertThat(stage.startedPods).containsExactly("demo-1");
        assertThat(stage.status().phase()).isEqualTo("Ready");
    }

    // --- quarantine

    @Test
    void quarantinesPvcsOfRemovedMembersWithoutBlocking() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX_QUARANTINE)
                .applySpec(THREE_QUARANTINE)
                .run();
        assertThat(stage.waits()).isEmpty();
        assertThat(quarantined(stage)).containsExactly("data-demo-3", "data-demo-4", "data-demo-5");
        assertThat(stage.status().phase()).isEqualTo("Ready");
        int before = stage.executedSteps.size();
        stage.reconcileTimes(3);
        assertThat(stage.executedSteps).hasSize(before);
    }

    @Test
    void noPodStartsOnQuarantinedPvcUntilLabelIsRemoved() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX_QUARANTINE)
                .applySpec(THREE_QUARANTINE)
                .run()
                .applySpec(SIX_QUARANTINE);
        stage.run();
        assertThat(stage.pods()).hasSize(3);
        assertThat(stage.waits()).contains("QuarantinedVolume PersistentVolumeClaim/data-demo-3");
        release(stage, "demo-3");
        stage.run();
        assertThat(stage.pods()).hasSize(4);
        assertThat(stage.waits()).contains("QuarantinedVolume PersistentVolumeClaim/data-demo-4");
        release(stage, "demo-4");
        release(stage, "demo-5");
        stage.run();
        assertThat(stage.waits()).isEmpty();
        assertThat(stage.ring().members()).hasSize(6);
        assertThat(stage.drainedLabels()).isEmpty();
        assertThat(quarantined(stage)).isEmpty();
    }

    @Test
    void settingTheSpecBackEndsTheWaitForAVolumeInQuarantine() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX_QUARANTINE)
                .applySpec(THREE_QUARANTINE)
                .run()
                .applySpec(SIX_QUARANTINE);
        stage.run().applySpec(THREE_QUARANTINE).run();
        assertThat(stage.waits()).isEmpty();
        assertThat(stage.status().phase()).isEqualTo("Ready");
    }

    @Test
    @Tag("tier2")
    void quarantineSurvivesOperatorCrashAtAnyWrite() {
        crashAfterEachWrite(SIX_QUARANTINE, THREE_QUARANTINE, 17, stage -> {
            assertThat(stage.pods()).hasSize(3);
            assertThat(quarantined(stage)).containsExactly("data-demo-3", "data-demo-4", "data-demo-5");
        });
    }

    @Test
    void quarantinedPvcSurvivesSwitchToReclaimDelete() {
        ClusterSimulator stage = ClusterSimulator.settled(SIX_QUARANTINE)
                .applySpec(THREE_QUARANTINE)
                .run();
        stage.applySpec("{replicas: 3, partitions: 32, storage: {reclaim: Delete}}")
                .run();
        assertThat(stage.world.claims()).hasSize(6);
        release(stage, "demo-4");
        stage.run();
        assertThat(stage.world.claims()).hasSize(5).doesNotContainKey("data-demo-4");
    }

    @Test
    void quarantinedPvcOfAMemberBlocksScaling() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE);
        stage.world.claimLabel("demo-1", Labels.QUARANTINED, "2026");
        stage.applySpec(SIX).run();
        assertThat(stage.waits()).containsExactly("QuarantinedVolume PersistentVolumeClaim/data-demo-1");
        assertThat(stage.pods()).hasSize(3);
    }

    // --- reuse of retained volumes

    @Test
    void podOnRetainedPvcGetsNewMemberIndexEachTime() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE);
        Map<String, Integer> index = new TreeMap<>();
        for (int round = 0; round < 3; round++) {
            stage.applySpec(SIX).run();
            assertThat(stage.waits()).isEmpty();
            for (String pod : List.of("demo-3", "demo-4", "demo-5")) {
                int now = stage.ring().member(stage.storeOf(pod)).orElseThrow().getIndex();
                Integer before = index.put(pod, now);
                assertThat(before == null || now > before)
                        .as("%s joins as another member each time", pod)
                        .isTrue();
            }
            stage.applySpec(THREE).run();
            assertThat(stage.waits()).isEmpty();
            assertThat(stage.pods()).hasSize(3);
            assertThat(stage.world.claims()).hasSize(6);
        }
    }

    private static void release(ClusterSimulator stage, String pod) {
        stage.world.claim(pod, ClusterSimulator::released);
    }

    private static List<String> quarantined(ClusterSimulator stage) {
        return stage.world.claims().values().stream()
                .filter(claim -> claim.getMetadata().getLabels().containsKey(Labels.QUARANTINED))
                .map(claim -> claim.getMetadata().getName())
                .sorted()
                .toList();
    }

    private static void crashAfterEachWrite(String from, String to, int atLeast, Consumer<ClusterSimulator> ends) {
        for (int writes = 0; writes < MAX_WRITES; writes++) {
            ClusterSimulator stage =
                    ClusterSimulator.settled(from).applySpec(to).crashOperatorAfter(writes);
            try {
                stage.run();
                assertThat(writes).as("deaths").isGreaterThanOrEqualTo(atLeast);
                return;
            } catch (ClusterSimulator.OperatorCrash _) {
                ends.accept(stage.restartOperator().run());
            }
        }
        throw new AssertionError("not done after " + MAX_WRITES + " writes");
    }

    private static void assertGrown(ClusterSimulator stage, int members) {
        assertThat(stage.waits()).isEmpty();
        assertThat(stage.pods()).hasSize(members);
        assertThat(stage.ring().members()).hasSize(members);
        assertThat(stage.world.claims().values())
                .hasSize(members)
                .allMatch(claim -> sizeOf(claim).equals("20Gi"));
        assertThat(stage.world.all(StatefulSet.class)).singleElement().satisfies(set -> {
            assertThat(set.getSpec().getReplicas()).isEqualTo(members);
            assertThat(sizeOf(set.getSpec().getVolumeClaimTemplates().getFirst()))
                    .isEqualTo("20Gi");
        });
    }

    private static String sizeOf(PersistentVolumeClaim claim) {
        return claim.getSpec().getResources().getRequests().get("storage").toString();
    }

    private static int indexOf(ClusterSimulator stage, String part) {
        for (int i = 0; i < stage.executedSteps.size(); i++) {
            if (stage.executedSteps.get(i).contains(part)) {
                return i;
            }
        }
        throw new AssertionError(part + " was not done: " + stage.executedSteps);
    }
}
