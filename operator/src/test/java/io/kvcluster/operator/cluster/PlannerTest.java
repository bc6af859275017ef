package io.kvcluster.operator.cluster;

import static io.kvcluster.operator.observation.FakeKubernetes.CLUSTER_ID;
import static io.kvcluster.operator.observation.FakeKubernetes.IMAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.kvcluster.operator.nodeadmin.Liveness;
import io.kvcluster.operator.nodeadmin.NodeReport.Phase;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.RingChange.NewMember;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Table-driven test of the steps and waits that the planner derives from an observation. */
class PlannerTest {
    private static final String SPEC = "{replicas: 3}";
    private static final String ZONES = "{replicas: 3, topology: {zones: [a, b, c]}}";
    private static final String OTHER_DEFAULTS = "{replicas: 3, defaultConsistency: All, conflictResolution: Siblings}";
    private static final String OTHER_ID = "99999999-2222-4333-8444-555555555555";

    /** @param world built on demand, because a mutation run creates the table again for each row */
    private record Row(String title, Supplier<FakeKubernetes> world, List<String> steps, List<String> waits)
            implements Arguments {
        @Override
        public Object[] get() {
            return new Object[] {title, this};
        }
    }

    private static Row row(String title, Supplier<FakeKubernetes> world, List<String> steps, String... waits) {
        return new Row(title, world, steps, List.of(waits));
    }

    static Stream<Row> table() {
        Ring second = FakeKubernetes.next(FakeKubernetes.settled(SPEC).ring());
        Ring third = FakeKubernetes.next(second);
        return Stream.of(
                row("a settled cluster needs nothing", () -> FakeKubernetes.settled(SPEC), List.of()),
                row("a settled cluster with zones needs nothing", () -> FakeKubernetes.settled(ZONES), List.of()),
                row(
                        "a new cluster gets its objects, StatefulSet last",
                        () -> FakeKubernetes.justApplied(SPEC),
                        List.of(
                                "RecordSpec",
                                "Created ServiceAccount/demo-node",
                                "Created Service/demo-nodes",
                                "Created Service/demo",
                                "Created PodDisruptionBudget/demo",
                                "Created NetworkPolicy/demo-nodes",
                                "CreateRingMap",
                                "Created StatefulSet/demo"),
                        "WaitingForMembers"),
                row(
                        "all members told their store: the first ring",
                        () -> FakeKubernetes.started(SPEC),
                        List.of("WriteFirstRing")),
                row(
                        "one member did not tell yet",
                        () -> FakeKubernetes.started(SPEC).podGone("demo-1"),
                        List.of(),
                        "WaitingForMembers"),
                row(
                        "one member is not heard any more",
                        () -> FakeKubernetes.started(SPEC).dead("demo-1"),
                        List.of(),
                        "WaitingForMembers"),
                row(
                        "one member still recovers",
                        () -> FakeKubernetes.started(SPEC).phase("demo-1", Phase.RECOVERING),
                        List.of(),
                        "WaitingForMembers"),
                row(
                        "two members have one store",
                        () -> FakeKubernetes.started(SPEC).store("demo-1", FakeKubernetes.storeId("demo-0")),
                        List.of(),
                        "DuplicateStore"),
                row(
                        "a ring that nobody acknowledged is pushed, and the claims are labelled",
                        () -> FakeKubernetes.started(SPEC)
                                .writeRing(FakeKubernetes.settled(SPEC).ring()),
                        List.of(
                                "PushRing demo-0,demo-1,demo-2",
                                "LabelClaim data-demo-0",
                                "LabelClaim data-demo-1",
                                "LabelClaim data-demo-2")),
                row(
                        "a member that came back is given the ring again",
                        () -> FakeKubernetes.settled(SPEC).forgetAcknowledgement("demo-2"),
                        List.of("PushRing demo-2")),
                row(
                        "a new address is told to all",
                        () -> FakeKubernetes.settled(SPEC).address("demo-2", "10.9.9.9"),
                        List.of("PushRing demo-0,demo-1,demo-2")),
                row(
                        "an address that is gone is nothing to tell",
                        () -> FakeKubernetes.settled(SPEC).podGone("demo-2"),
                        List.of()),
                row(
                        "a member that is down is not pushed to",
                        () -> FakeKubernetes.settled(SPEC)
                                .forgetAcknowledgement("demo-2")
                                .dead("demo-2"),
                        List.of()),
                row(
                        "a member that recovers is not pushed to",
                        () -> FakeKubernetes.settled(SPEC)
                                .forgetAcknowledgement("demo-2")
                                .phase("demo-2", Phase.RECOVERING),
                        List.of()),
                row(
                        "the ConfigMap is gone: it is made again, and filled from the members",
                        () -> allUseRing(
                                        FakeKubernetes.settled(SPEC),
                                        FakeKubernetes.settled(SPEC).ring())
                                .withoutRingMap(),
                        List.of("CreateRingMap", "RestoreRing 1")),
                row(
                        "the ConfigMap was emptied",
                        () -> allUseRing(
                                        FakeKubernetes.settled(SPEC),
                                        FakeKubernetes.settled(SPEC).ring())
                                .emptyRingMap(),
                        List.of("RestoreRing 1")),
                row(
                        "the ConfigMap was edited by hand",
                        () -> allUseRing(
                                        FakeKubernetes.settled(SPEC),
                                        FakeKubernetes.settled(SPEC).ring())
                                .ringText("{\"epoch\": 7}"),
                        List.of("RestoreRing 1")),
                row(
                        "the ConfigMap was restored from an older time",
                        () -> allUseRing(FakeKubernetes.settled(SPEC), second),
                        List.of("RestoreRing 2")),
                row(
                        "a minority has a newer ring",
                        () -> FakeKubernetes.settled(SPEC)
                                .usesRing("demo-0", third)
                                .dead("demo-1")
                                .dead("demo-2"),
                        List.of(),
                        "WaitingForMajority"),
                row(
                        "a newer ring cannot be read from the member that has it",
                        () -> FakeKubernetes.settled(SPEC)
                                .phase("demo-0", Phase.SERVING)
                                .usesUnreadableRing("demo-0", third),
                        List.of(),
                        "RingNotFetched"),
                row(
                        "a member whose ring is older than it said: a newer one exists, it is not written back",
                        () -> FakeKubernetes.settled(SPEC)
                                .usesRing("demo-0", third)
                                .returnsRingOnFetch("demo-0", second)
                                .dead("demo-1")
                                .dead("demo-2"),
                        List.of(),
                        "RingNotFetched"),
                row(
                        "one of those that have the newest gives it",
                        () -> allUseRing(FakeKubernetes.settled(SPEC), third).returnsRingOnFetch("demo-0", second),
                        List.of("RestoreRing 3")),
                row(
                        "retained claims of an earlier cluster, nobody told yet",
                        () -> FakeKubernetes.started(SPEC)
                                .claimLabel("demo-0", Labels.CLUSTER_ID, CLUSTER_ID)
                                .dead("demo-0")
                                .dead("demo-1")
                                .dead("demo-2"),
                        List.of(),
                        "RingOfEarlierCluster"),
                row(
                        "retained claims, but the members' disks are empty: never a second history",
                        () -> FakeKubernetes.started(SPEC).claimLabel("demo-1", Labels.CLUSTER_ID, CLUSTER_ID),
                        List.of(),
                        "RingOfEarlierCluster"),
                row(
                        "retained claims, one of three members told",
                        () -> FakeKubernetes.settled(SPEC)
                                .emptyRingMap()
                                .usesRing("demo-0", FakeKubernetes.settled(SPEC).ring())
                                .waitsForRing("demo-1")
                                .waitsForRing("demo-2"),
                        List.of(),
                        "WaitingForMajority"),
                row(
                        "retained claims, two of three members told: the ring is adopted",
                        () -> FakeKubernetes.settled(SPEC)
                                .emptyRingMap()
                                .usesRing("demo-0", FakeKubernetes.settled(SPEC).ring())
                                .usesRing("demo-1", FakeKubernetes.settled(SPEC).ring())
                                .waitsForRing("demo-2"),
                        List.of("RestoreRing 1")),
                row(
                        "claims of two clusters",
                        () -> FakeKubernetes.started(SPEC)
                                .claimLabel("demo-0", Labels.CLUSTER_ID, CLUSTER_ID)
                                .claimLabel("demo-1", Labels.CLUSTER_ID, OTHER_ID),
                        List.of(),
                        "ConflictingHistories"),
                row(
                        "garbage in the ConfigMap and nobody who knows better",
                        () -> FakeKubernetes.started(SPEC).ringText("garbage"),
                        List.of(),
                        "RingUnreadable"),
                row(
                        "a member has another ring of the same epoch",
                        () -> FakeKubernetes.settled(SPEC).usesFork("demo-1"),
                        List.of(),
                        "RingFork"),
                row(
                        "quarantined claims: no pods are started on them",
                        () -> FakeKubernetes.justApplied(SPEC)
                                .retainedClaim("demo-0", "")
                                .claimLabel("demo-0", Labels.QUARANTINED, "2026"),
                        List.of(
                                "RecordSpec",
                                "Created ServiceAccount/demo-node",
                                "Created Service/demo-nodes",
                                "Created Service/demo",
                                "Created PodDisruptionBudget/demo",
                                "Created NetworkPolicy/demo-nodes",
                                "CreateRingMap"),
                        "QuarantinedVolume"),
                row(
                        "a Service that somebody edited is applied again",
                        () -> FakeKubernetes.settled(SPEC).edit(Service.class, PlannerTest::withoutPorts),
                        List.of("Updated Service/demo-nodes", "Updated Service/demo")),
                row(
                        "a StatefulSet that is larger than is wanted is shrunk: there are no pods yet that hold anything",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec("{replicas: 5}")
                                .objectsAsDesired()
                                .withSpec(SPEC)
                                .rememberSpec(),
                        List.of("ShrinkStatefulSet 5->3")),
                row(
                        "a StatefulSet that somebody scaled down is applied again: the ring says how many",
                        () -> FakeKubernetes.settled(SPEC).edit(StatefulSet.class, set -> scaled(set, 2)),
                        List.of("Updated StatefulSet/demo")),
                row(
                        "what others add to an object is left alone",
                        () -> FakeKubernetes.settled(SPEC)
                                .edit(
                                        StatefulSet.class,
                                        set -> new StatefulSetBuilder(set)
                                                .editMetadata()
                                                .addToAnnotations("other", "x")
                                                .endMetadata()
                                                .build()),
                        List.of()),
                row(
                        "more replicas: pods first",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec("{replicas: 5}")
                                .rememberSpec(),
                        List.of("Updated PodDisruptionBudget/demo", "Updated StatefulSet/demo"),
                        "WaitingForMembers"),
                row(
                        "fewer replicas: the ring first",
                        () -> FakeKubernetes.settled("{replicas: 4}")
                                .withSpec("{replicas: 3}")
                                .rememberSpec(),
                        List.of("AdvanceRing 2")),
                row(
                        "another factor: the ring; the budget follows it, not the spec",
                        () -> FakeKubernetes.settled(
                                        "{replicas: 5, replicationFactor: 3, quorums: {read: 2, write: 2}}")
                                .withSpec("{replicas: 5, replicationFactor: 5, quorums: {read: 2, write: 2}}")
                                .rememberSpec(),
                        List.of("AdvanceRing 2 defaultConsistency quorum -> eventual")),
                row(
                        "other quorums: the ring",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec("{replicas: 3, quorums: {read: 1, write: 3}}")
                                .rememberSpec(),
                        List.of("AdvanceRing 2 defaultConsistency quorum -> eventual")),
                row(
                        "another default level and another conflict policy make the next ring, and no pod restarts",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec(OTHER_DEFAULTS)
                                .rememberSpec(),
                        List.of("AdvanceRing 2 defaultConsistency quorum -> all,"
                                + " conflictResolution LastWriterWins -> Siblings")),
                row(
                        "a resolver is named in the next ring",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec("{replicas: 3, conflictResolution: Custom, resolver: carts}")
                                .rememberSpec(),
                        List.of("AdvanceRing 2 conflictResolution LastWriterWins -> Custom carts")),
                row(
                        "a member that is down does not hold the next ring up",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec(OTHER_DEFAULTS)
                                .rememberSpec()
                                .dead("demo-2"),
                        List.of("AdvanceRing 2 defaultConsistency quorum -> all,"
                                + " conflictResolution LastWriterWins -> Siblings")),
                row(
                        "no next ring before each member that can be told has the present one",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec(OTHER_DEFAULTS)
                                .rememberSpec()
                                .forgetAcknowledgement("demo-2"),
                        List.of("PushRing demo-2")),
                row(
                        "no next ring on the word of a minority",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec(OTHER_DEFAULTS)
                                .rememberSpec()
                                .dead("demo-1")
                                .dead("demo-2"),
                        List.of(),
                        "WaitingForMajority"),
                row(
                        "other defaults and another factor: the first first",
                        () -> FakeKubernetes.settled(
                                        "{replicas: 3, replicationFactor: 3, quorums: {read: 2, write: 2}}")
                                .withSpec(
                                        "{replicas: 3, replicationFactor: 2, quorums: {read: 2, write: 2}, defaultConsistency: All}")
                                .rememberSpec(),
                        List.of("AdvanceRing 2 defaultConsistency quorum -> all")),
                row(
                        "a zone that gets no member is held",
                        () -> FakeKubernetes.settled("{replicas: 4, topology: {zones: [a, b, c]}}")
                                .withSpec("{replicas: 4, topology: {zones: [a, b, c, d]}}")
                                .rememberSpec(),
                        List.of(),
                        "ChangeHeld spec.topology.zones"),
                row(
                        "a pod that lost its disk is held and not given the ring",
                        () -> FakeKubernetes.settled(SPEC)
                                .forgetAcknowledgement("demo-1")
                                .store("demo-1", "00000000deadbeef"),
                        List.of(),
                        "StoreLost Pod/demo-1"),
                row(
                        "a pod whose clock is out of step is told",
                        () -> FakeKubernetes.settled(SPEC).clockSkewed("demo-1"),
                        List.of(),
                        "ClockSkew Pod/demo-1"),
                row(
                        "paused: nothing is done, whatever there is to do",
                        () -> FakeKubernetes.started("{replicas: 3, paused: true}"),
                        List.of(),
                        "Paused"),
                row(
                        "a cluster that is stopped sends its pods away, and touches neither ring nor claims",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec("{replicas: 3, stopped: true}")
                                .rememberSpec(),
                        List.of("StopPods 3"),
                        "Stopped"),
                row(
                        "a claim that was deleted under its pod is told, and no eviction is allowed",
                        () -> FakeKubernetes.settled(SPEC).claim("demo-1", PlannerTest::deleted),
                        List.of("Updated PodDisruptionBudget/demo"),
                        "ClaimDeleted PersistentVolumeClaim/data-demo-1"),
                row(
                        "what somebody else owns is left as it is, and named",
                        () -> FakeKubernetes.settled(SPEC)
                                .edit(Service.class, PlannerTest::withoutPorts)
                                .edit(Service.class, service -> ownedBy(service, "Shop", "shop-uid")),
                        List.of(),
                        "NameTaken Service/demo-nodes",
                        "NameTaken Service/demo"),
                row(
                        "what a KvCluster of that name left behind is not taken without a word",
                        () -> FakeKubernetes.settled(SPEC).edit(StatefulSet.class, PlannerTest::orphaned),
                        List.of(),
                        "NameTaken StatefulSet/demo"),
                row(
                        "with a human's word it is",
                        () -> FakeKubernetes.settled(SPEC).edit(StatefulSet.class, set -> adopted(orphaned(set))),
                        List.of("Updated StatefulSet/demo")),
                row(
                        "a larger size: each claim is to grow",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec("{replicas: 3, storage: {size: 20Gi}}")
                                .rememberSpec(),
                        List.of(
                                "GrowVolume data-demo-0 10Gi->20Gi",
                                "GrowVolume data-demo-1 10Gi->20Gi",
                                "GrowVolume data-demo-2 10Gi->20Gi")),
                row(
                        "the same size in other words is no growth",
                        () -> FakeKubernetes.settled("{replicas: 3, storage: {size: 1Gi}}")
                                .claim(
                                        "demo-0",
                                        claim -> new PersistentVolumeClaimBuilder(claim)
                                                .editSpec()
                                                .editResources()
                                                .withRequests(java.util.Map.of("storage", new Quantity("1024Mi")))
                                                .endResources()
                                                .endSpec()
                                                .build()),
                        List.of()),
                row(
                        "another image: the template first, no pod before the controller knows it",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec("{replicas: 3, image: 'node:2'}")
                                .rememberSpec(),
                        List.of("Updated StatefulSet/demo"),
                        "TemplateNotApplied"),
                row(
                        "another image, the template is known: one pod",
                        () -> FakeKubernetes.settled(SPEC)
                                .withSpec("{replicas: 3, image: 'node:2'}")
                                .objectsAsDesired(),
                        List.of("RestartPod demo-0")),
                row(
                        "another image while the ring is missing: first the ring",
                        () -> allUseRing(
                                FakeKubernetes.settled(SPEC)
                                        .withSpec("{replicas: 3, image: 'node:2'}")
                                        .objectsAsDesired()
                                        .emptyRingMap(),
                                FakeKubernetes.settled(SPEC).ring()),
                        List.of("RestoreRing 1"),
                        "RingUnknown"),
                row(
                        "a pod whose node is not heard of yet is no reason to push or to act",
                        () -> FakeKubernetes.settled(SPEC).liveness("demo-0", Liveness.UNKNOWN),
                        List.of()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("table")
    void plans(String title, Row row) {
        Plan plan = new Planner(PodSettings.of(IMAGE)).plan(row.world().get().observe());
        assertThat(plan.steps().stream().map(PlannerTest::text)).isEqualTo(row.steps());
        assertThat(plan.waits().stream().map(wait -> text(wait, row.waits()))).isEqualTo(row.waits());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("table")
    void onlyTheLastStepMayRestartAPod(String title, Row row) {
        List<Step> steps = new Planner(PodSettings.of(IMAGE))
                .plan(row.world().get().observe())
                .steps();
        assertThat(steps.subList(0, Math.max(0, steps.size() - 1))).noneMatch(step -> step instanceof Step.RestartPod);
    }

    @Test
    void theFirstRingNamesEveryPodWithItsStoreZoneAndStableAddress() {
        Plan plan = new Planner(PodSettings.of(IMAGE))
                .plan(FakeKubernetes.started(ZONES).observe());
        Step.WriteFirstRing first = (Step.WriteFirstRing) plan.steps().getFirst();
        assertThat(first.members()).hasSize(3);
        NewMember member = first.members().getFirst();
        assertThat(member.zone()).isEqualTo("a");
        assertThat(member.storeId()).isEqualTo(FakeKubernetes.storeId(member.name()));
        assertThat(member.address()).isEqualTo(member.name() + ".demo-nodes.ns.svc");
        assertThat(first.replicationFactor()).isEqualTo(3);
        assertThat(first.partitions()).isEqualTo(64);
        assertThat(first.defaults().getConsistency()).isEqualTo("quorum");
    }

    @Test
    void aPushedRingCarriesTheProtocolOfEachMemberThatReports() {
        Plan plan = new Planner(PodSettings.of(IMAGE))
                .plan(FakeKubernetes.settled(SPEC)
                        .forgetAcknowledgement("demo-0")
                        .podGone("demo-2")
                        .observe());
        assertThat(((Step.PushRing) plan.steps().getFirst()).publication().protocols())
                .isEqualTo(Map.of(
                        FakeKubernetes.storeId("demo-0"),
                        ProtocolLevel.NEWEST.version(),
                        FakeKubernetes.storeId("demo-1"),
                        ProtocolLevel.NEWEST.version()));
    }

    @Test
    void pushesTheRingAgainWhenAMemberReportsAnotherProtocol() {
        Plan plan = new Planner(PodSettings.of(IMAGE))
                .plan(FakeKubernetes.settled(SPEC)
                        .edit("demo-2", report -> report.protocol = 19)
                        .observe());
        assertThat(plan.steps()).first().isInstanceOfSatisfying(Step.PushRing.class, push -> {
            assertThat(push.publication().protocols()).containsEntry(FakeKubernetes.storeId("demo-2"), 19);
            assertThat(push.targets()).hasSize(3);
        });
    }

    @Test
    void startsPodsForAllRetainedPvcsDespiteSmallerSpec() {
        FakeKubernetes world = FakeKubernetes.justApplied("{replicas: 1, replicationFactor: 1}")
                .retainedClaim("demo-0", "")
                .retainedClaim("demo-1", "")
                .retainedClaim("demo-2", "");
        StatefulSet set = new Planner(PodSettings.of(IMAGE))
                .plan(world.observe()).steps().stream()
                        .flatMap(step ->
                                step instanceof Step.Create create && create.desired() instanceof StatefulSet found
                                        ? Stream.of(found)
                                        : Stream.empty())
                        .findFirst()
                        .orElseThrow();
        assertThat(set.getSpec().getReplicas()).isEqualTo(3);
    }

    @Test
    void followsLastValidSpecWhileSpecIsInvalid() {
        FakeKubernetes world = FakeKubernetes.settled(SPEC)
                .withSpec("{replicas: 3, image: 'node:2', podTemplate: {spec: {nonsense: 1}}}");
        assertThat(world.observe().effectiveSpec().problems())
                .containsExactly("spec.podTemplate.spec.nonsense is not a pod template field");
        assertThat(new Planner(PodSettings.of(IMAGE)).plan(world.observe()).isSettled())
                .isTrue();
    }

    private static FakeKubernetes allUseRing(FakeKubernetes world, Ring ring) {
        world.expectedPods().forEach(pod -> world.usesRing(pod, ring));
        return world;
    }

    private static StatefulSet scaled(StatefulSet set, int replicas) {
        return new StatefulSetBuilder(set)
                .editSpec()
                .withReplicas(replicas)
                .endSpec()
                .build();
    }

    private static PersistentVolumeClaim deleted(PersistentVolumeClaim claim) {
        return new PersistentVolumeClaimBuilder(claim)
                .editMetadata()
                .withDeletionTimestamp("2026-03-01T12:00:00Z")
                .endMetadata()
                .build();
    }

    private static Service ownedBy(Service service, String kind, String uid) {
        return new ServiceBuilder(service)
                .editMetadata()
                .withOwnerReferences(new OwnerReferenceBuilder()
                        .withKind(kind)
                        .withName("it")
                        .withUid(uid)
                        .withController(true)
                        .build())
                .endMetadata()
                .build();
    }

    private static StatefulSet orphaned(StatefulSet set) {
        return new StatefulSetBuilder(set)
                .editMetadata()
                .withOwnerReferences()
                .endMetadata()
                .build();
    }

    private static StatefulSet adopted(StatefulSet set) {
        return new StatefulSetBuilder(set)
                .editMetadata()
                .addToAnnotations(Labels.ADOPT, "demo")
                .endMetadata()
                .build();
    }

    private static Service withoutPorts(Service service) {
        return new ServiceBuilder(service).editSpec().withPorts().endSpec().build();
    }

    private static String text(Step step) {
        return switch (step) {
            case Step.WithdrawLink _, Step.RefuseUnlink _ -> step.describe();
            case Step.ForcedRecovery _, Step.RefuseRecovery _ -> step.name();
            case Step.Create create -> "Created " + object(create.desired());
            case Step.Apply apply -> "Updated " + object(apply.desired());
            case Step.Revert revert -> "Updated " + object(revert.desired());
            case Step.UpdateMetadata update -> "UpdateMetadata " + object(update.observed());
            case Step.PushRing push ->
                "PushRing "
                        + String.join(
                                ",",
                                push.targets().stream().map(NodeTarget::pod).toList());
            case Step.RestoreRing(Ring ring) -> "RestoreRing " + ring.epoch();
            case Step.AdvanceRing(Ring next, String change, boolean _) ->
                "AdvanceRing " + next.epoch() + (change.contains(" -> ") ? " " + change : "");
            case Step.ShrinkStatefulSet shrink -> "ShrinkStatefulSet " + shrink.from() + "->" + shrink.to();
            case Step.MarkDrained mark -> "MarkDrained " + mark.claim();
            case Step.UnmarkDrained mark -> "UnmarkDrained " + mark.claim();
            case Step.DeleteClaim delete -> "DeleteClaim " + delete.claim();
            case Step.LabelClaim label -> "LabelClaim " + label.claim();
            case Step.ProtectClaim protect -> "ProtectClaim " + protect.claim();
            case Step.QuarantineClaim set -> "QuarantineClaim " + set.claim();
            case Step.RecreateStatefulSet recreate -> "RecreateStatefulSet " + recreate.set();
            case Step.GrowVolume grow -> "GrowVolume " + grow.claim() + " " + grow.from() + "->" + grow.to();
            case Step.StopPods stop -> "StopPods " + stop.from();
            case Step.RestartPod restart -> "RestartPod " + restart.pod();
            case Step.PlanRestore _, Step.StorePlan _, Step.AssignPartitions _ -> step.name();
            case Step.RecordSpec _, Step.CreateRingMap _, Step.WriteFirstRing _ -> step.name();
        };
    }

    private static String object(HasMetadata object) {
        return object.getKind() + "/" + object.getMetadata().getName();
    }

    /** Formats a wait, including its object only if the expected text includes it. */
    private static String text(Wait wait, List<String> expected) {
        String full = wait.name() + " " + wait.object();
        return expected.contains(full) ? full : wait.name();
    }
}
