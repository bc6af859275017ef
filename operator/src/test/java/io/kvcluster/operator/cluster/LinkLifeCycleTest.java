package io.kvcluster.operator.cluster;

import static io.kvcluster.operator.cluster.LinkFixture.CARTS;
import static io.kvcluster.operator.cluster.LinkFixture.acceptLoss;
import static io.kvcluster.operator.cluster.LinkFixture.confirm;
import static io.kvcluster.operator.cluster.LinkFixture.linked;
import static io.kvcluster.operator.cluster.LinkFixture.linkedPrimary;
import static io.kvcluster.operator.cluster.LinkFixture.linkedSecondary;
import static io.kvcluster.operator.cluster.LinkFixture.message;
import static io.kvcluster.operator.cluster.LinkFixture.primary;
import static io.kvcluster.operator.cluster.LinkFixture.secondary;
import static io.kvcluster.operator.cluster.LinkFixture.spec;
import static io.kvcluster.operator.cluster.LinkFixture.state;
import static io.kvcluster.operator.cluster.LinkFixture.unlink;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.crd.Blocker;
import io.kvcluster.crd.Link;
import io.kvcluster.crd.LinkState;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.proto.link.LinkStatus.Connection;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rings of a link, from its creation to its removal. */
class LinkLifeCycleTest {
    @Test
    void aPrimaryIsLinkedWithoutRestartingPods() {
        ClusterSimulator cluster = ClusterSimulator.settled(spec(""))
                .applySpec(primary("", "replication: Sync, bytesPerSecond: 1Mi"))
                .run();

        assertThat(cluster.ring().link().table().getRemoteClusterId()).isEqualTo(SimulatedLink.REMOTE_CLUSTER_ID);
        assertThat(cluster.ring().link().table().getBytesPerSecond()).isEqualTo(1 << 20);
        assertThat(cluster.status().link().replication()).isEqualTo(Link.Replication.ASYNC);
        assertThat(linked(cluster)).isEqualTo("False InitialCopy");
        assertThat(state(cluster, "Ready")).isEqualTo("True Ready");

        cluster.link.finishCopy();
        cluster.runUntil(now -> linked(now).equals("True InSync"));

        assertThat(cluster.status().link())
                .isEqualTo(new LinkState(
                        cluster.ring().link().id(),
                        Link.Role.PRIMARY,
                        "other:50051",
                        List.of(),
                        Link.Replication.SYNC,
                        "other",
                        SimulatedLink.REMOTE_CLUSTER_ID,
                        0L,
                        8,
                        8));
        assertThat(cluster.startedPods).isEmpty();
    }

    @Test
    void aSecondaryServesOnlyAfterItsInitialCopyWhichIsNoRestore() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(secondary("", ""));
        cluster.link.copiedPartitions = 7;
        cluster.run();

        assertThat(cluster.ring().link().id()).isEqualTo(SimulatedLink.OFFERED_ID);
        assertThat(cluster.status().phase()).isEqualTo("Copying");
        assertThat(cluster.status().restore()).isNull();
        assertThat(cluster.status().link().copiedPartitions()).isEqualTo(7);
        assertThat(cluster.waits()).containsExactly("InitialCopy spec.link");
        assertThat(state(cluster, "Available")).isEqualTo("False InitialCopy");
        assertThat(state(cluster, "Ready")).isEqualTo("False InitialCopy");
        assertThat(message(cluster, "Linked")).isEqualTo("received 7 of 8 partitions from the primary");

        cluster.link.finishCopy();
        cluster.run();

        assertThat(linked(cluster)).isEqualTo("True InSync");
        assertThat(state(cluster, "Ready")).isEqualTo("True Ready");
    }

    @Test
    void aPrimaryIsBoundOnlyAfterEveryMemberHasCheckedItsKeys() {
        ClusterSimulator cluster = linkedPrimary("", "");
        unlink(cluster, "");
        cluster.makeUnreachable("demo-2").applySpec(primary("", CARTS)).run();

        assertThat(cluster.ring().link().isPrimary()).isTrue();
        assertThat(cluster.ring().link().isBound()).isFalse();
        assertThat(message(cluster, "Linked")).endsWith("waiting for demo-2");

        assertThat(cluster.makeReachable("demo-2").run().ring().link().isBound())
                .isTrue();
    }

    @Test
    void aWithdrawnLinkIsTriedAgainOnlyAfterAChangeOfTheSpec() {
        ClusterSimulator cluster = ClusterSimulator.settled(spec(""));
        cluster.link.raftKeys = 12;
        cluster.applySpec(primary("", CARTS)).run();
        cluster.world.cluster().setStatus(null);
        cluster.restartOperator().run();

        assertThat(cluster.written()).extracting(ring -> ring.link().exists()).containsExactly(false, true, false);
        assertThat(linked(cluster)).isEqualTo("False Refused");
        assertThat(message(cluster, "Linked"))
                .contains("Raft controls at least 12 of the keys", "Remedy: choose prefixes");
        assertThat(cluster.status().link()).isNull();

        cluster.link.raftKeys = 0;
        cluster.applySpec(primary("", "multiWriterPrefixes: [sessions/]")).run();

        assertThat(cluster.ring().link().isBound()).isTrue();
    }

    @Test
    void aSecondaryIsNeverPromotedWithoutTheConfirmation() {
        ClusterSimulator cluster = linkedSecondary("", "replication: Sync");
        Ring linked = cluster.ring();
        cluster.link.fail(Connection.DISCONNECTED, "no response");
        cluster.world.setTime(FakeKubernetes.NOW.plus(Duration.ofDays(30)));
        cluster.run().applySpec(spec("")).run();
        cluster.world.annotate(Link.UNLINK_ANNOTATION, "0123456789abcdef");
        cluster.run();

        assertThat(cluster.ring().hash()).isEqualTo(linked.hash());
        assertThat(cluster.status().blockedBy())
                .singleElement()
                .extracting(Blocker::remedy)
                .asString()
                .endsWith(
                        "kubectl annotate --overwrite kvc demo -n ns kvcluster.io/unlink=" + SimulatedLink.OFFERED_ID);
        assertThat(new Planner(PodSettings.of(FakeKubernetes.IMAGE))
                        .plan(cluster.world.observe())
                        .isSettled())
                .isFalse();

        cluster.applySpec(secondary("", "replication: Sync")).run();

        assertThat(state(cluster, "Warning")).as("the removal can be reverted").isEqualTo("False None");
    }

    @Test
    void theAnnotationAloneRemovesNothing() {
        ClusterSimulator cluster = linkedSecondary("", "");
        confirm(cluster);
        cluster.run().applySpec(secondary("", CARTS)).run();

        assertThat(cluster.ring().link().isSecondary()).isTrue();
        assertThat(cluster.waits()).containsExactly("ChangeHeld spec.link.multiWriterPrefixes");
    }

    @Test
    void aBoundPrimaryKeepsItsLinkUntilAChangeOfPrefixesIsConfirmed() {
        ClusterSimulator cluster = linkedPrimary("", "");
        String first = cluster.ring().link().id();
        cluster.applySpec(primary("", CARTS + ", paused: true")).run();

        assertThat(cluster.waits()).containsExactly("UnlinkNotConfirmed spec.link");
        assertThat(cluster.ring().link().id()).isEqualTo(first);
        assertThat(cluster.ring().link().table().getPaused()).isTrue();

        confirm(cluster);
        cluster.run();

        assertThat(cluster.ring().link().id()).isNotEqualTo(first);
        assertThat(cluster.status().link().multiWriterPrefixes()).containsExactly("carts/");
    }

    @Test
    void anUnboundPrimaryFollowsTheSpecWithoutAConfirmation() {
        ClusterSimulator cluster = ClusterSimulator.settled(spec(""));
        cluster.modifyReports(
                (_, report) -> report.siblings = Optional.of(new NodeReport.SiblingCount(report.epoch, Map.of())));
        cluster.link.fail(Connection.REFUSED, "the settings differ");
        cluster.applySpec(primary("", ""))
                .run()
                .applySpec(primary("conflictResolution: Siblings", CARTS))
                .run();

        assertThat(cluster.ring().link().table().getMultiWriterPrefixesList()).containsExactly("carts/");

        cluster.applySpec(primary("", CARTS)).run();

        assertThat(cluster.ring().defaults().getConflictResolution()).isEqualTo("LastWriterWins");
        assertThat(cluster.ring().link().isPrimary()).isTrue();

        cluster.applySpec(spec("")).run();

        assertThat(cluster.ring().link().exists()).isFalse();
        assertThat(linked(cluster)).isEqualTo("absent");
    }

    @Test
    void aPromotionDuringTheInitialCopyIsRefusedAndDoesNotApplyLater() {
        ClusterSimulator cluster =
                ClusterSimulator.justApplied(secondary("", "")).run();
        unlink(cluster, "");

        assertThat(cluster.waits()).contains("PromotionRefused spec.link");
        assertThat(cluster.waitMessages()).contains("its initial copy is incomplete");

        cluster.link.finishCopy();
        cluster.run();

        assertThat(cluster.ring().isLoading()).isFalse();
        assertThat(cluster.ring().link().isSecondary()).isTrue();
        assertThat(cluster.waits()).containsExactly("UnlinkNotConfirmed spec.link");
    }

    @Test
    void pauseReadOnlyAndPromotionEachTakeOneRingDuringMovesARolloutAndOutages() {
        ClusterSimulator cluster = linkedSecondary("", "");
        cluster.applySpec(secondary("replicas: 5", ""))
                .runUntil(now -> !now.ring().moving().isEmpty());
        cluster.link.fail(Connection.DISCONNECTED, "no response");
        cluster.reconcileTimes(1).makeUnreachable("demo-1");
        String busy = "replicas: 5, image: new";

        assertThat(nextRing(cluster.applySpec(secondary(busy, "paused: true")))
                        .link()
                        .table()
                        .getPaused())
                .isTrue();
        assertThat(nextRing(cluster.applySpec(secondary(busy + ", readOnly: true", "paused: true")))
                        .isReadOnly())
                .isTrue();
        confirm(cluster);
        acceptLoss(cluster);
        assertThat(nextRing(cluster.applySpec(spec(busy + ", readOnly: true")))
                        .link()
                        .exists())
                .isFalse();
        assertThat(cluster.ring().moving()).isNotEmpty();
    }

    /** One reconciliation may be needed to push the previous ring. */
    private static Ring nextRing(ClusterSimulator cluster) {
        int rings = cluster.written().size();
        return cluster.reconcileTimes(2).written().get(rings);
    }

    @Test
    void aMemberThatDoesNotAcknowledgeRingsDoesNotDelayAPromotion() {
        ClusterSimulator cluster = linkedSecondary("", "");
        cluster.link.fail(Connection.DISCONNECTED, "no response");
        confirm(cluster.run());
        acceptLoss(cluster);
        cluster.world.forgetAcknowledgement("demo-2");

        assertThat(cluster.applySpec(spec("")).reconcileTimes(1).ring().link().exists())
                .isFalse();
    }

    @Test
    void aPromotionNeedsAMajority() {
        ClusterSimulator cluster = linkedSecondary("", "").makeUnreachable("demo-1", "demo-2");
        unlink(cluster, "");

        assertThat(cluster.ring().link().isSecondary()).isTrue();
        assertThat(cluster.waits()).contains("WaitingForMajority KvCluster/demo");
    }

    @Test
    void aClusterWithoutALinkBecomesReadOnlyWhileAMemberIsDown() {
        ClusterSimulator cluster = ClusterSimulator.settled(spec("")).makeUnreachable("demo-0");

        assertThat(cluster.applySpec(spec("readOnly: true"))
                        .reconcileTimes(1)
                        .ring()
                        .isReadOnly())
                .isTrue();
        assertThat(cluster.applySpec(spec("")).run().ring().isReadOnly()).isFalse();
        assertThat(linked(cluster)).isEqualTo("absent");
    }

    @Test
    void aFailbackIsOneEditAndTheOldAnnotationDoesNotConfirmTheNextRemoval() {
        ClusterSimulator cluster = linkedSecondary("", "");
        Ring before = cluster.ring();
        cluster.applySpec(spec("link: {role: Primary, address: 'new:50051'}")).run();

        assertThat(cluster.ring().hash()).isEqualTo(before.hash());

        confirm(cluster);
        cluster.run();

        assertThat(cluster.status().link().role()).isEqualTo(Link.Role.PRIMARY);
        assertThat(cluster.status().link().address()).isEqualTo("new:50051");
        assertThat(linked(cluster)).isEqualTo("True InSync");
        assertThat(cluster.applySpec(spec("")).run().waits()).containsExactly("UnlinkNotConfirmed spec.link");
    }

    @Test
    void retainedVolumesNeverBecomeASecondary() {
        ClusterSimulator cluster = linkedPrimary("", "");
        Ring before = cluster.ring();
        cluster.world.recreate(spec("link: {role: Secondary, address: 'new:50051'}"));
        cluster.run();

        assertThat(cluster.ring().hash()).isEqualTo(before.hash());
        assertThat(linked(cluster)).isEqualTo("False Refused");
        assertThat(state(cluster, "Ready")).isEqualTo("False SecondaryNotEmpty");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bothSidesScaleHealAndRestartDuringTheInitialCopy(boolean primary) {
        UnaryOperator<String> side = fields -> primary ? primary(fields, "") : secondary(fields, "");
        ClusterSimulator cluster = ClusterSimulator.justApplied(side.apply("")).run();

        assertThat(cluster.applySpec(side.apply("replicas: 5")).run().ring().members())
                .hasSize(5);
        assertThat(cluster.applySpec(side.apply("replicas: 4")).run().pods()).hasSize(4);
        assertThat(cluster.losePvc("demo-1").run().ring().member(cluster.storeOf("demo-1")))
                .isPresent();
        cluster.startedPods.clear();
        assertThat(cluster.applySpec(side.apply("replicas: 4, image: new")).run().startedPods)
                .hasSize(4);
        assertThat(linked(cluster)).isEqualTo("False InitialCopy");

        cluster.link.finishCopy();

        assertThat(linked(cluster.run())).isEqualTo("True InSync");
        assertThat(state(cluster, "Ready")).isEqualTo("True Ready");
    }

    @Test
    void aForcedRecoveryKeepsTheLinkAndCopiesTheSecondaryAgain() {
        ClusterSimulator cluster = linkedSecondary("", "")
                .modifyReports((_, report) -> report.health = Optional.of(
                        new NodeReport.PartitionHealth(Set.of(), Set.of(), Set.of(), Set.of(), false, false)))
                .wipeVolume("demo-1")
                .wipeVolume("demo-2")
                .run();

        assertThat(cluster.waitMessages()).contains("The primary then sends all its data again");

        cluster.world.annotate(
                Labels.FORCE_RECOVERY, String.valueOf(cluster.ring().epoch()));
        cluster.run();

        assertThat(cluster.ring().recoveryEpoch()).isPositive();
        assertThat(cluster.ring().link().id()).isEqualTo(SimulatedLink.OFFERED_ID);
        assertThat(linked(cluster)).isEqualTo("False Recopying");
        assertThat(cluster.status().link().lagSeconds()).isNull();
        cluster.modifyReports((_, report) -> report.link =
                report.link.map(status -> status.toBuilder().setSwept(true).build()));
        assertThat(linked(cluster.run())).isEqualTo("True InSync");
    }

    @Test
    @Tag("tier2")
    @Tag("link")
    void theWholeLifeCycleWritesTheSameRingsWhereverTheOperatorCrashes() {
        ClusterSimulator undisturbed = lifeCycle(Integer.MAX_VALUE);
        List<String> rings = undisturbed.written().stream().map(Ring::hash).toList();
        assertThat(undisturbed.written())
                .extracting(ring -> ring.link().table().getRole().name().charAt(0)
                        + (ring.link().isBound() ? " bound" : "")
                        + (ring.isLoading() ? " loading" : "")
                        + (ring.isReadOnly() ? " read-only" : ""))
                .containsExactly(
                        "S loading",
                        "S bound loading",
                        "S bound",
                        "S bound",
                        "S bound",
                        "L",
                        "P",
                        "L",
                        "P",
                        "P bound",
                        "P bound",
                        "P bound read-only",
                        "L read-only");

        for (int writes = 0; writes < undisturbed.executedSteps.size(); writes++) {
            assertThat(lifeCycle(writes).written())
                    .as("crash after %d writes", writes)
                    .extracting(Ring::hash)
                    .isEqualTo(rings);
        }
    }

    /** A secondary is copied, paused and promoted. It then becomes a primary at the second attempt, drains and is unlinked. */
    private static ClusterSimulator lifeCycle(int writesBeforeCrash) {
        ClusterSimulator cluster =
                ClusterSimulator.justApplied(secondary("", "")).crashOperatorAfter(writesBeforeCrash);
        cluster.link.raftKeys = 1;
        List<Runnable> stages = List.of(
                () -> {},
                cluster.link::finishCopy,
                () -> cluster.applySpec(secondary("", "paused: true")),
                () -> cluster.applySpec(spec("")),
                () -> confirm(cluster),
                () -> cluster.applySpec(primary("", CARTS)),
                () -> cluster.applySpec(primary("", "replication: Sync")),
                () -> cluster.applySpec(primary("readOnly: true", "replication: Sync")),
                () -> confirm(cluster.applySpec(spec("readOnly: true"))));
        for (Runnable stage : stages) {
            stage.run();
            try {
                cluster.run();
            } catch (ClusterSimulator.OperatorCrash _) {
                cluster.restartOperator().run();
            }
        }
        assertThat(cluster.status().link()).isNull();
        assertThat(state(cluster, "Ready")).isEqualTo("True Ready");
        return cluster;
    }
}
