package io.kvcluster.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.crd.Operation;
import io.kvcluster.operator.moves.MoveProgress;
import io.kvcluster.operator.nodeadmin.Liveness;
import io.kvcluster.operator.nodeadmin.NodeReport.Phase;
import io.kvcluster.operator.nodeadmin.NodeReport.RefusedRedisCommand;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.RingChange;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusCalculatorTest {
    private static final String SPEC = "{replicas: 3}";
    private static final Wait STORE_LOST = new Wait(Check.STORE_LOST, "Pod/demo-1", "its disk is gone", "give it back");

    @Test
    void aSettledClusterIsReady() {
        KvClusterStatus status = status(FakeKubernetes.settled(SPEC));
        assertThat(status.phase()).isEqualTo("Ready");
        assertThat(status.ready()).isEqualTo("3/3");
        assertThat(status.quorums()).isEqualTo("2/2");
        assertThat(status.replicas()).isEqualTo(3);
        assertThat(status.readyReplicas()).isEqualTo(3);
        assertThat(status.version()).isEqualTo("1.0");
        assertThat(status.ring().epoch()).isEqualTo(1);
        assertThat(status.ring().clusterId()).isEqualTo(FakeKubernetes.CLUSTER_ID);
        assertThat(status.ring().underReplicatedPartitions()).isZero();
        assertThat(conditions(status))
                .containsExactly(
                        "Ready=True Ready",
                        "Available=True QuorumsServed",
                        "Progressing=False Settled",
                        "Degraded=False FullyReplicated",
                        "Warning=False None",
                        "Secured=True Secured");
        assertThat(status.conditions())
                .allSatisfy(condition ->
                        assertThat(condition.getObservedGeneration()).isEqualTo(1));
        assertThat(status.members()).hasSize(3).allSatisfy(member -> {
            assertThat(member.live()).isTrue();
            assertThat(member.state()).isEqualTo("NORMAL");
            assertThat(member.ownedPartitions()).isEqualTo(64);
            assertThat(member.epoch()).isEqualTo(1);
            assertThat(member.storeId()).isEqualTo(FakeKubernetes.storeId(member.name()));
        });
    }

    @Test
    void aClusterIsReadyOnlyWhenEverythingIs() {
        assertThat(ready(FakeKubernetes.started(SPEC))).isEqualTo("False NoRing");
        assertThat(ready(FakeKubernetes.settled(SPEC).dead("demo-1"))).isEqualTo("False MembersMissing");
        assertThat(ready(FakeKubernetes.settled(SPEC).notReady("demo-1"))).isEqualTo("False PodsNotReady");
        assertThat(ready(FakeKubernetes.settled(SPEC).withSpec("{replicas: 3, podTemplate: {spec: {nonsense: 1}}}")))
                .as("the applied spec is not the effective spec")
                .isEqualTo("False InvalidSpec");
    }

    private static String ready(FakeKubernetes world) {
        Condition ready = condition(status(world), "Ready");
        return ready.getStatus() + " " + ready.getReason();
    }

    @Test
    void stoppedClusterIsNotDegraded() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC);
        world.withStatus(status(world)).withSpec("{replicas: 3, stopped: true}").rememberSpec();
        assertThat(status(world).phase()).isEqualTo("Stopping");
        world.observe().pods().keySet().forEach(world::podGone);
        KvClusterStatus status = status(world);
        assertThat(status.phase()).isEqualTo("Stopped");
        assertThat(conditions(status))
                .containsExactly(
                        "Ready=False Stopped",
                        "Available=False Stopped",
                        "Progressing=False Stopped",
                        "Degraded=False Stopped",
                        "Warning=False None",
                        "Secured=True Secured");
        assertThat(status.members())
                .as("no member has a down time that could trigger a replacement")
                .hasSize(3)
                .allMatch(member -> member.since() == null);
    }

    @Test
    void statusDoesNotChangeWithTimeAlone() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC);
        KvClusterStatus first = status(world);
        world.withStatus(first).setTime(FakeKubernetes.NOW.plusSeconds(3600));
        assertThat(status(world)).isEqualTo(first);
    }

    @Test
    void waitsKeepTheTimeTheyBegan() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC).store("demo-1", "00000000deadbeef");
        KvClusterStatus first = Statuses.of(world.observe(), List.of(STORE_LOST), false, new MoveProgress.Complete());
        world.withStatus(first).setTime(FakeKubernetes.NOW.plusSeconds(3600));
        assertThat(Statuses.of(world.observe(), List.of(STORE_LOST), false, new MoveProgress.Complete()))
                .isEqualTo(first);
        assertThat(first.blockedBy().getFirst().since()).isEqualTo("2026-03-01T12:00:00Z");
        assertThat(first.blockedBy().getFirst().message()).isEqualTo("its disk is gone");
    }

    @Test
    void aMemberOneEpochBehindServesAndOneThatIsTwoBehindDoesNot() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC);
        Ring second = FakeKubernetes.next(world.ring());
        world.writeRing(second);
        assertThat(conditions(status(world)))
                .contains("Available=True QuorumsServed", "Degraded=False FullyReplicated");
        world.writeRing(FakeKubernetes.next(second));
        assertThat(conditions(status(world))).contains("Available=False QuorumLost");
        world.nodes().acknowledgeCurrentRing(world.observe());
        assertThat(conditions(status(world)))
                .as("an acknowledgement overrides the epoch of an earlier report")
                .contains("Available=True QuorumsServed", "Degraded=False FullyReplicated");
    }

    @Test
    void aPartitionThatMovesNeedsItsOldAndItsNewReplicas() {
        FakeKubernetes world = FakeKubernetes.settled("{replicas: 4, replicationFactor: 1, partitions: 8}");
        int from = world.ring().primary(0).getIndex();
        int to = (from + 1) % 4;
        Ring moving = ((RingCheck.Valid) RingChange.next(
                        world.ring(),
                        table -> table.getPartitionsBuilder(0)
                                .getMoveBuilder()
                                .addReplicas(to)
                                .setRead(1)
                                .setWrite(1)
                                .setPhase(MovePhase.COPY)
                                .setCopyEpoch(2)))
                .ring();
        world.writeRing(moving).serveAll();
        assertThat(conditions(status(world))).contains("Available=True QuorumsServed");
        KvClusterStatus status = status(world.dead(moving.target(0).getFirst().getName()));
        assertThat(condition(status, "Available").getMessage())
                .as("the member's two partitions and the one that moves to it")
                .contains("3 of 8 partitions");
    }

    @Test
    void pendingPodsAreListedAndDoNotDegrade() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC).withSpec("{replicas: 4}");
        KvClusterStatus status = status(world);
        assertThat(status.members()).extracting(MemberStatus::name).contains("demo-3");
        assertThat(member(status, "demo-3").state()).isEqualTo("PENDING");
        assertThat(conditions(status)).contains("Available=True QuorumsServed", "Degraded=False FullyReplicated");
    }

    @Test
    void operationKeepsStartTimeAndTotalsUntilGoalChanges() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC);
        world.withStatus(Statuses.of(world.observe(), List.of(), true, inProgress("six", 24, "")));
        world.setTime(FakeKubernetes.NOW.plusSeconds(60));
        KvClusterStatus later = Statuses.of(world.observe(), List.of(), true, inProgress("six", 20, "a copy"));
        assertThat(later.operation())
                .isEqualTo(new Operation(
                        "ScaleUp",
                        "six",
                        2,
                        4,
                        24,
                        2000,
                        2400,
                        2,
                        PENDING_CHANGES.joining(),
                        PENDING_CHANGES.leaving(),
                        "a copy",
                        "2026-03-01T12:00:00Z"));
        assertThat(conditions(later)).contains("Progressing=True ScaleUp");
        assertThat(condition(later, "Progressing").getMessage())
                .contains("4 of 24 replicas copied", "waiting for: a copy");
        world.withStatus(later);
        assertThat(Statuses.of(world.observe(), List.of(), true, new MoveProgress.Unknown())
                        .operation())
                .as("a reconciliation with unknown move progress keeps the operation")
                .isEqualTo(later.operation());
        Operation other = Statuses.of(world.observe(), List.of(), true, inProgress("three", 5, ""))
                .operation();
        assertThat(other)
                .isEqualTo(new Operation(
                        "ScaleUp",
                        "three",
                        2,
                        0,
                        5,
                        500,
                        500,
                        2,
                        PENDING_CHANGES.joining(),
                        PENDING_CHANGES.leaving(),
                        null,
                        "2026-03-01T12:01:00Z"));
        assertThat(status(world).operation()).isNull();
    }

    private static final MoveProgress.PendingChanges PENDING_CHANGES =
            new MoveProgress.PendingChanges(List.of("demo-3"), List.of("demo-0"), 2);

    private static MoveProgress inProgress(String goal, int copiesLeft, String waitingFor) {
        return new MoveProgress.InProgress(
                "ScaleUp", goal, 2, copiesLeft, copiesLeft * 100L, waitingFor, PENDING_CHANGES);
    }

    @Test
    void beforeTheFirstRingItIsPending() {
        KvClusterStatus status = status(FakeKubernetes.started(SPEC));
        assertThat(status.phase()).isEqualTo("Pending");
        assertThat(status.ring()).isNull();
        assertThat(conditions(status)).contains("Available=False NoRing", "Degraded=False NoRing");
        assertThat(status.members())
                .extracting(MemberStatus::state)
                .containsExactly("WAITING_FOR_RING", "WAITING_FOR_RING", "WAITING_FOR_RING");
    }

    @Test
    void oneDeadMemberDegradesButQuorumsAreServed() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC);
        world.withStatus(status(world))
                .setTime(FakeKubernetes.NOW.plusSeconds(60))
                .dead("demo-1");
        KvClusterStatus status = status(world);
        assertThat(conditions(status)).contains("Available=True QuorumsServed", "Degraded=True MembersMissing");
        assertThat(status.phase()).isEqualTo("Degraded");
        assertThat(status.ring().underReplicatedPartitions()).isEqualTo(64);
        assertThat(member(status, "demo-1").live()).isFalse();
        assertThat(member(status, "demo-1").since()).isEqualTo("2026-03-01T12:01:00Z");
        assertThat(member(status, "demo-0").since()).isEqualTo("2026-03-01T12:00:00Z");
        assertThat(condition(status, "Degraded").getLastTransitionTime()).isEqualTo("2026-03-01T12:01:00Z");
        assertThat(condition(status, "Available").getLastTransitionTime()).isEqualTo("2026-03-01T12:00:00Z");
    }

    @Test
    void twoDeadMembersLoseTheQuorum() {
        KvClusterStatus status =
                status(FakeKubernetes.settled(SPEC).dead("demo-1").podGone("demo-2"));
        assertThat(condition(status, "Available").getStatus()).isEqualTo("False");
        assertThat(condition(status, "Available").getReason()).isEqualTo("QuorumLost");
        assertThat(condition(status, "Available").getMessage()).contains("64 of 64", "demo-1, demo-2");
        assertThat(status.phase()).isEqualTo("Unavailable");
    }

    @Test
    void availabilityNeedsAMajorityEvenWithWeakQuorums() {
        FakeKubernetes world = FakeKubernetes.settled("{replicas: 3, quorums: {read: 1, write: 1}}")
                .dead("demo-1");
        KvClusterStatus status = status(world);
        assertThat(conditions(status)).contains("Available=True QuorumsServed", "Warning=True WeakQuorums");
        assertThat(condition(status(world.dead("demo-2")), "Available").getStatus())
                .isEqualTo("False");
    }

    @Test
    void aPossibleLossIsAWarningThatNamesThePod() {
        KvClusterStatus status =
                status(FakeKubernetes.settled(SPEC).edit("demo-1", report -> report.possibleLoss = true));

        assertThat(conditions(status)).contains("Warning=True PossibleLoss");
        assertThat(condition(status, "Warning").getMessage()).startsWith("a repair on demo-1 could not");
    }

    @Test
    void refusedRedisCommandsOfAllNodesAreOneWarning() {
        KvClusterStatus status = status(FakeKubernetes.settled(SPEC)
                .edit(
                        "demo-0",
                        report -> report.refusedRedisCommands = List.of(
                                new RefusedRedisCommand("flushdb", "allowFlushAll"),
                                new RefusedRedisCommand("zadd", "unsupported")))
                .edit(
                        "demo-2",
                        report -> report.refusedRedisCommands = List.of(
                                new RefusedRedisCommand("eval", "scripts"),
                                new RefusedRedisCommand("lpush", "unsupported"),
                                new RefusedRedisCommand("zadd", "unsupported"))));

        assertThat(conditions(status)).contains("Warning=True RedisCommandsRefused");
        assertThat(status.phase()).isEqualTo("Ready");
        assertThat(condition(status, "Warning").getMessage())
                .endsWith(
                        "FLUSHDB (needs spec.resp.allowFlushAll); EVAL (needs the permission Script in spec.security.access,"
                                + " or spec.resp.scripts for all clients); LPUSH, ZADD (not supported)");
    }

    @Test
    void aMemberThatRecoversIsLiveButDoesNotCount() {
        KvClusterStatus status = status(FakeKubernetes.settled(SPEC).phase("demo-0", Phase.RECOVERING));
        assertThat(member(status, "demo-0").live()).isTrue();
        assertThat(status.ring().underReplicatedPartitions()).isEqualTo(64);
    }

    @Test
    void aPodWithAnotherDiskIsNotLiveAndDegradesTheCluster() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC).store("demo-1", "00000000deadbeef");
        KvClusterStatus status = Statuses.of(world.observe(), List.of(STORE_LOST), false, new MoveProgress.Complete());
        assertThat(member(status, "demo-1").state()).isEqualTo("LOST_STORE");
        assertThat(member(status, "demo-1").live()).isFalse();
        assertThat(member(status, "demo-1").storeId()).isEqualTo(FakeKubernetes.storeId("demo-1"));
        assertThat(conditions(status)).contains("Degraded=True StoreLost", "Progressing=False Settled");
    }

    @Test
    void restartedOperatorKeepsStatusUntilLivenessIsKnown() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC);
        KvClusterStatus before = status(world);
        world.withStatus(before);
        world.expectedPods().forEach(pod -> world.liveness(pod, Liveness.UNKNOWN));
        assertThat(status(world)).isEqualTo(before);
        world.nodes().hideWatches(true);
        assertThat(status(world))
                .as("the first reconciliation has no watches yet")
                .isEqualTo(before);
        world.nodes().hideWatches(false);
        world.address("demo-0", "10.9.9.9");
        assertThat(member(status(world), "demo-0").live())
                .as("a pod at another address is another process")
                .isFalse();
        world.address("demo-0", "10.0.0.1");
        world.expectedPods().forEach(pod -> world.liveness(pod, Liveness.DOWN));
        assertThat(condition(status(world), "Available").getStatus())
                .as("members that are known to be down change the status")
                .isEqualTo("False");
    }

    @Test
    void ignoresReportOfTerminatingPod() {
        KvClusterStatus status = status(FakeKubernetes.settled(SPEC).podTerminating("demo-2"));
        assertThat(member(status, "demo-2").live()).isFalse();
        assertThat(status.replicas()).isEqualTo(2);
    }

    @Test
    void heldChangesAreAWarningAndDoNotProgress() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC).withSpec("{replicas: 5}");
        KvClusterStatus status = Statuses.of(
                world.observe(),
                List.of(new Wait(Check.CHANGE_HELD, "spec.replicas", "spec.replicas is 5 but 3", "set it back")),
                false,
                new MoveProgress.Complete());
        assertThat(conditions(status)).contains("Warning=True ChangeHeld", "Progressing=False Settled");
        assertThat(condition(status, "Warning").getMessage()).contains("spec.replicas is 5 but 3", "set it back");
        assertThat(status.ready()).isEqualTo("3/5");
        assertThat(status.observedGeneration()).isEqualTo(2);
    }

    @Test
    void anInvalidSpecIsAWarningThatNamesTheProblemAndWhatStaysInForce() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC).withSpec("{replicas: 3, quorums: {read: 7}}");
        KvClusterStatus status = status(world);
        assertThat(condition(status, "Warning").getReason()).isEqualTo("InvalidSpec");
        assertThat(condition(status, "Warning").getMessage())
                .contains("spec.quorums.read is 7 but must be from 1 to 3", "the last valid spec remains in effect");
        assertThat(condition(status, "Available").getStatus()).isEqualTo("True");
    }

    @Test
    void aSpecThatNeverWasValidIsInvalid() {
        FakeKubernetes world = FakeKubernetes.justApplied("{replicas: 2}");
        KvClusterStatus status = StatusCalculator.invalid(
                world.cluster(),
                io.kvcluster.operator.observation.SpecRules.effectiveSpec(world.cluster()),
                Statuses.SECURED,
                FakeKubernetes.NOW);
        assertThat(status.phase()).isEqualTo("Invalid");
        assertThat(status.blockedBy().getFirst().message())
                .contains("spec.replicationFactor is 3 but must be at most spec.replicas, which is 2");
    }

    @Test
    void reportsPausedPhase() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC).withSpec("{replicas: 3, paused: true}");
        KvClusterStatus status = Statuses.of(
                world.observe(),
                List.of(new Wait(Check.PAUSED, "spec.paused", "nothing is done", "unset it")),
                false,
                new MoveProgress.Complete());
        assertThat(status.phase()).isEqualTo("Paused");
        assertThat(conditions(status)).contains("Progressing=False Paused");
    }

    private static KvClusterStatus status(FakeKubernetes world) {
        return Statuses.of(world.observe(), List.of(), false, new MoveProgress.Complete());
    }

    private static MemberStatus member(KvClusterStatus status, String name) {
        return status.members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Condition condition(KvClusterStatus status, String type) {
        return status.conditions().stream()
                .filter(condition -> condition.getType().equals(type))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> conditions(KvClusterStatus status) {
        return status.conditions().stream()
                .map(condition -> condition.getType() + "=" + condition.getStatus() + " " + condition.getReason())
                .toList();
    }
}
