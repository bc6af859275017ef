package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.Blocker;
import io.kvcluster.operator.nodeadmin.NodeReport.LeaderState;
import io.kvcluster.operator.nodeadmin.NodeReport.Load;
import io.kvcluster.operator.nodeadmin.NodeReport.PartitionHealth;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.ReportBuilder;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.SecuritySetup;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.LogName;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The forced recovery, from the offer in the status to the rebuilt cluster. */
class RecoveryTest {
    private static final String THREE = "{replicas: 3, partitions: 16}";
    private static final String WRITE_ONE =
            "{replicas: 2, replicationFactor: 2, partitions: 16, mode: SingleLeader, quorums: {read: 1, write: 1}}";

    @Test
    void twoLostVolumesAreRebuiltOnlyAfterAConfirmation() {
        for (String confirmation : List.of("1", "1:demo-2,demo-1")) {
            ClusterSimulator stage =
                    settledOnCurrentRelease(THREE).losePvc("demo-1").losePvc("demo-2");
            stage.run().world.setTime(FakeKubernetes.NOW.plusSeconds(86_400));
            assertThat(stage.run().ring().epoch()).isEqualTo(1);
            assertThat(blocker(stage, "MemberHeld").remedy()).contains("kubectl kv recover demo -n ns");
            assertThat(stage.waits()).noneMatch(wait -> wait.startsWith("ReplacementsLimited"));
            Blocker offer = blocker(stage, "RecoveryAvailable");
            assertThat(offer.object()).isEqualTo("kvcluster.io/force-recovery=1:demo-1,demo-2");
            assertThat(offer.message())
                    .contains("Surviving members: demo-0.", "may lose acknowledged writes: 16 (0-15).", "empty: none");

            confirm(stage, confirmation);

            assertRebuilt(stage, 2);
            assertThat(stage.executedSteps)
                    .anyMatch(step -> step.startsWith("apply a forced recovery at ring epoch 2"));
            assertThat(stage.world
                            .observe()
                            .ringMap()
                            .orElseThrow()
                            .getMetadata()
                            .getAnnotations())
                    .as("a recovery does not use up the hourly limit")
                    .doesNotContainKey(Labels.REPLACEMENT_TIMES);
        }
    }

    @Test
    void theConfirmationOfAnEarlierRecoveryIsNotReportedAsRefused() {
        ClusterSimulator stage = settledOnCurrentRelease(THREE);
        for (int loss = 0; loss < 2; loss++) {
            stage.losePvc("demo-1").losePvc("demo-2").run();
            confirm(stage, Long.toString(stage.ring().epoch()));
        }
        assertThat(stage.ring().recoveryEpoch()).isGreaterThan(2);
        assertThat(confirm(stage, "1").waits()).noneMatch(wait -> wait.startsWith("RecoveryRefused"));
    }

    @Test
    @Tag("tier2")
    void rebuildSurvivesOperatorCrashAtAnyWrite() {
        for (int writes = 0; ; writes++) {
            ClusterSimulator stage = settledOnCurrentRelease(THREE)
                    .losePvc("demo-1")
                    .wipeVolume("demo-2")
                    .run();
            try {
                confirm(stage.crashOperatorAfter(writes), "1");
                assertThat(writes).isGreaterThan(8);
                return;
            } catch (ClusterSimulator.OperatorCrash _) {
                assertRebuilt(stage.restartOperator().run(), 2);
            }
        }
    }

    @Test
    void theRingIsRestoredFromTheOnlySurvivorIfTheConfigMapIsLostToo() {
        ClusterSimulator stage =
                settledOnCurrentRelease(THREE).losePvc("demo-1").losePvc("demo-2");
        stage.loseRing(lost -> lost.world.withoutRingMap()).run();

        assertRebuilt(confirm(stage, "1"), 2);
    }

    @Test
    void withoutAnySurvivorTheClusterRestartsEmpty() {
        ClusterSimulator stage = settledOnCurrentRelease(THREE);
        stage.pods().forEach(stage::losePvc);
        assertThat(blocker(stage.run(), "RecoveryAvailable").message())
                .contains("Surviving members: none.", "restart empty: 16 (0-15)");

        assertRebuilt(confirm(stage, "1"), 3);
    }

    @Test
    void theNewVolumesRecordClientAuth() {
        ClusterSimulator stage = settledOnCurrentRelease(THREE);
        Map<String, String> modes = Map.of("kvcluster.io/client-auth", "Required");
        stage.world.security(new SecuritySetup(true, false, true, false, modes));
        stage.run().pods().forEach(stage::losePvc);

        assertRebuilt(confirm(stage.run(), "1"), 3);
        assertThat(stage.world.observe().claims())
                .hasSize(3)
                .allSatisfy(claim ->
                        assertThat(claim.getMetadata().getAnnotations()).containsAllEntriesOf(modes));
    }

    @Test
    void refusesRecoveryWhenNoMemberIsReachable() {
        ClusterSimulator stage = settledOnCurrentRelease(THREE);
        unreachable(stage, 3_600, "demo-0", "demo-1", "demo-2");

        assertThat(stage.waits()).noneMatch(wait -> wait.startsWith("RecoveryAvailable"));
        assertRefused(confirm(stage, "1:demo-0,demo-1,demo-2"), "no member is reachable");
    }

    @Test
    void unreachableMembersMustBeNamedAndCannotRejoin() {
        ClusterSimulator stage = settledOnCurrentRelease(THREE);
        unreachable(stage, 30, "demo-1", "demo-2");
        assertThat(blocker(stage, "RecoveryAvailable").message()).contains("is unreachable; its volume may be intact");
        assertRefused(confirm(stage, "1"), "does not name the unreachable members");
        assertRefused(confirm(stage, "1:demo-1"), "the lost members are: demo-1, demo-2");

        confirm(stage, "1:demo-1,demo-2").makeReachable("demo-1", "demo-2").run();

        assertThat(stage.ring().epoch()).isEqualTo(2);
        assertThat(stage.world.observe().pod("demo-1").orElseThrow().ringEpoch())
                .isEqualTo(2);
        assertThat(blocker(stage, "ExcludedStore").remedy()).contains("kubectl delete pvc data-demo-1 -n ns");
        assertRebuilt(stage.losePvc("demo-1").losePvc("demo-2").run(), 2);
    }

    @Test
    void aMemberThatIsRestartingOrOnlyCutOffFromTheOperatorIsNeverExcluded() {
        ClusterSimulator restarting = settledOnCurrentRelease(THREE).losePvc("demo-1");
        unreachable(restarting, 29, "demo-2");
        ClusterSimulator ready = settledOnCurrentRelease(THREE)
                .losePvc("demo-1")
                .makeUnreachable("demo-2")
                .run();
        ready.world.setTime(FakeKubernetes.NOW.plusSeconds(60));
        ClusterSimulator heardByPeers =
                settledOnCurrentRelease(THREE).losePvc("demo-1").cutOffFromOperator("demo-2");
        unreachable(heardByPeers, 60, "demo-2");

        for (ClusterSimulator stage : List.of(restarting, ready, heardByPeers)) {
            assertThat(stage.run().waits()).noneMatch(wait -> wait.startsWith("RecoveryAvailable"));
            assertRefused(confirm(stage, "1:demo-1,demo-2"), "neither serving nor unreachable for 30s: demo-2");
        }
    }

    @Test
    void restartedOperatorDelaysRecovery() {
        ClusterSimulator stage = settledOnCurrentRelease(THREE);
        unreachable(stage, 60, "demo-1", "demo-2");
        stage.world.nodes().watchedSince(FakeKubernetes.NOW.plusSeconds(59));

        assertThat(blocker(confirm(stage, "1:demo-1,demo-2"), "RecoveryHeld").message())
                .contains("has just started");
        stage.makeReachable("demo-2").world.setTime(FakeKubernetes.NOW.plusSeconds(70));
        assertRefused(stage.run(), "needs no forced recovery");
    }

    @Test
    void aRefusedConfirmationDoesNotApplyToALaterLoss() {
        Map<String, String> reasons = Map.of(
                "1", "needs no forced recovery",
                "7", "the current ring epoch is 1",
                "yes", "it must be the ring epoch",
                "", "it must be the ring epoch",
                "1:demo-1,", "it must be the ring epoch");
        reasons.forEach((value, reason) -> {
            ClusterSimulator stage = confirm(settledOnCurrentRelease(THREE), value);
            assertRefused(stage, reason);
            assertRefused(stage.losePvc("demo-1").losePvc("demo-2").run(), reason);
        });
    }

    @Test
    void aGroupThatLostEntriesIsRecoveredWithoutExcludingAMember() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE).modifyReports(reporting((pod, told) -> {
            Set<Integer> stuck = told.epoch == 1 ? Set.of(3, 4, 9) : Set.of();
            told.health = Optional.of(new PartitionHealth(
                    stuck, pod.equals("demo-0") ? Set.of() : stuck, Set.of(), Set.of(), true, false));
        }));
        assertThat(blocker(stage.run(), "RecoveryAvailable").message())
                .contains("exclude permanently: none.", "writes: 3 (3-4, 9).");

        assertRebuilt(confirm(stage, "1"), 0);
    }

    @Test
    void partitionsShareALogOnlyWhileAllTheirGroupsWork() {
        Set<Integer> stuck = new HashSet<>(Set.of(3));
        ClusterSimulator stage = ClusterSimulator.settled(THREE)
                .modifyReports(reporting((_, told) -> told.health =
                        Optional.of(new PartitionHealth(stuck, Set.of(), Set.of(), Set.of(), true, false))));
        assertThat(stage.run().ring().logs()).noneMatch(LogName::shared);

        stuck.clear();
        assertThat(stage.run().ring().logs()).singleElement().matches(LogName::shared);
        assertThat(stage.waits()).isEmpty();
    }

    @Test
    void withWriteOneALostFollowerIsReplacedAutomatically() {
        ClusterSimulator stage = ClusterSimulator.settled(WRITE_ONE).modifyReports(reporting((pod, told) -> {
            if (pod.equals("demo-0")) {
                told.load = new Load(0, 1L << 40, 1L << 40, 0, 0, 0, leadsAll(), 0);
            }
        }));

        stage.losePvc("demo-1").run();

        assertThat(stage.waits()).isEmpty();
        assertThat(stage.ring().member(stage.storeOf("demo-1"))).isPresent();
    }

    @Test
    void theStoreLostRemedyIsACompleteCommand() {
        ClusterSimulator stage = ClusterSimulator.settled(THREE);
        String store = stage.storeOf("demo-1");
        stage.wipeVolume("demo-1").run();

        assertThat(blocker(stage, "StoreLost").remedy())
                .contains("kubectl annotate --overwrite kvc demo -n ns kvcluster.io/replace-store=" + store);
    }

    @Test
    void withWriteOneALostLeaderIsReplacedOnlyByAPerson() {
        for (boolean recover : new boolean[] {true, false}) {
            ClusterSimulator stage = settledOnCurrentRelease(WRITE_ONE);
            String store = stage.storeOf("demo-0");
            assertThat(stage.losePvc("demo-0").run().ring().epoch()).isEqualTo(1);
            assertThat(blocker(stage, "OnlyCopyLost").remedy())
                    .contains(
                            "kubectl kv recover demo -n ns,",
                            "kubectl annotate --overwrite kvc demo -n ns kvcluster.io/replace-store=" + store);

            stage.world.annotate(recover ? Labels.FORCE_RECOVERY : Labels.REPLACE_STORE, recover ? "1" : store);

            assertThat(stage.run().waits()).isEmpty();
            assertThat(stage.ring().member(stage.storeOf("demo-0"))).isPresent();
        }
    }

    @Test
    void theWriteQuorumIsLoweredWhileAFollowersPodIsDeleted() {
        String spec = "{replicas: 3, partitions: 16, mode: SingleLeader, quorums: {read: 1, write: %d}}";
        ClusterSimulator stage = down(settledOnCurrentRelease(spec.formatted(3)), "demo-2");

        assertThat(stage.applySpec(spec.formatted(2)).run().ring().write(0)).isEqualTo(2);
    }

    /** The pod was recreated and cannot start, so the operator has no report from its store. */
    private static ClusterSimulator down(ClusterSimulator stage, String down) {
        return stage.makeUnreachable(down)
                .modifyReports(reporting((pod, told) -> told.storeId = pod.equals(down) ? "" : told.storeId));
    }

    private static Map<Integer, LeaderState> leadsAll() {
        return IntStream.range(0, 16).boxed().collect(Collectors.toMap(p -> p, _ -> new LeaderState(1, 1, 0)));
    }

    /** A cluster whose nodes run a release with forced recovery. */
    private static ClusterSimulator settledOnCurrentRelease(String spec) {
        return ClusterSimulator.settled(spec).modifyReports(reporting((_, _) -> {}));
    }

    private static BiConsumer<String, ReportBuilder> reporting(BiConsumer<String, ReportBuilder> more) {
        return (pod, told) -> {
            if (told.epoch > 0) {
                told.health = Optional.of(new PartitionHealth(Set.of(), Set.of(), Set.of(), Set.of(), false, false));
            }
            more.accept(pod, told);
        };
    }

    private static void unreachable(ClusterSimulator stage, int seconds, String... pods) {
        stage.makeUnreachable(pods);
        List.of(pods).forEach(stage.world::notReady);
        stage.run().world.setTime(FakeKubernetes.NOW.plusSeconds(seconds));
        stage.run();
    }

    private static ClusterSimulator confirm(ClusterSimulator stage, String value) {
        stage.world.annotate(Labels.FORCE_RECOVERY, value);
        return stage.run();
    }

    private static Blocker blocker(ClusterSimulator stage, String check) {
        assertThat(stage.status().blockedBy()).extracting(Blocker::check).contains(check);
        return stage.status().blockedBy().stream()
                .filter(blocker -> blocker.check().equals(check))
                .findFirst()
                .orElseThrow();
    }

    private static void assertRefused(ClusterSimulator stage, String reason) {
        assertThat(blocker(stage, "RecoveryRefused").message()).contains(reason);
        assertThat(stage.ring().recoveryEpoch()).isZero();
    }

    private static void assertRebuilt(ClusterSimulator stage, int excluded) {
        assertThat(stage.waits()).isEmpty();
        assertThat(stage.ring().recoveryEpoch()).isEqualTo(2);
        assertThat(stage.ring().table().getRecovery().getExcludedStoresList()).hasSize(excluded);
        assertThat(stage.ring().moving()).isEmpty();
        assertThat(stage.ring().members())
                .extracting(Member::getStoreId)
                .containsExactlyInAnyOrderElementsOf(
                        stage.pods().stream().map(stage::storeOf).toList());
    }
}
