package io.kvcluster.operator.cluster;

import static io.kvcluster.operator.cluster.LinkFixture.CARTS;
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

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.ring.Ring;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings that a link forbids. */
class HeldSettingsTest {
    private static final String PERIODIC = "durability: Periodic, fsyncIntervalMillis: 10";
    private static final String FORBIDDEN = "mode: SingleLeader, defaultConsistency: Strong, " + PERIODIC;

    @Test
    void aSecondaryAppliesRaftSettingsAndPeriodicSyncsOnlyAfterItsPromotion() {
        ClusterSimulator cluster = linkedSecondary(FORBIDDEN, "");

        assertThat(cluster.waits())
                .containsExactly(
                        "ChangeHeld spec.mode", "ChangeHeld spec.defaultConsistency", "ChangeHeld spec.durability");
        assertThat(state(cluster, "Ready")).isEqualTo("True Ready");
        assertThat(settings(cluster)).isEqualTo("LEADERLESS quorum Fsync, pods Fsync");
        assertThat(cluster.ring().read(0)).isEqualTo(2);
        assertThat(cluster.world.cluster().getMetadata().getAnnotations().get(Labels.LAST_VALID_SPEC))
                .contains("SingleLeader");

        unlink(cluster, FORBIDDEN);

        assertThat(settings(cluster)).isEqualTo("SINGLE_LEADER strong Periodic, pods Periodic:10");
        assertThat(cluster.waits()).isEmpty();
    }

    @Test
    void theSettingsStayHeldWhileTheRemovalOfAMultiWriterLinkIsUnconfirmed() {
        ClusterSimulator cluster =
                linkedPrimary("", CARTS).applySpec(spec(FORBIDDEN)).run();

        assertThat(settings(cluster)).isEqualTo("LEADERLESS quorum Fsync, pods Fsync");

        cluster.loseRing(lost -> lost.world.emptyRingMap()).reconcileTimes(1);

        assertThat(settings(cluster)).isEqualTo("LEADERLESS quorum Fsync, pods Fsync");
        assertThat(cluster.run().startedPods).isEmpty();
    }

    @Test
    void aPrimaryWithoutMultiWriterPrefixesMayUseThem() {
        ClusterSimulator cluster =
                linkedPrimary("", "").applySpec(primary(FORBIDDEN, "")).run();

        assertThat(settings(cluster)).isEqualTo("SINGLE_LEADER strong Periodic, pods Periodic:10");
        assertThat(linked(cluster)).isEqualTo("True InSync");
    }

    @Test
    void aMultiWriterLinkIsCreatedOnlyAfterEveryPodSyncsItsWrites() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec(FORBIDDEN)).run();
        cluster.startedPods.clear();
        cluster.applySpec(primary("", CARTS)).reconcileTimes(1);

        assertThat(cluster.waits()).contains("LinkPending spec.link");

        cluster.runUntil(now -> now.ring().link().exists());

        assertThat(cluster.startedPods).hasSize(3);
    }

    @Test
    void aBlockedRolloutDelaysAMultiWriterLink() {
        ClusterSimulator cluster = ClusterSimulator.justApplied(spec(PERIODIC)).run();
        cluster.applySpec(primary("image: missing", CARTS)).run();

        assertThat(cluster.ring().defaults().getDurability()).isEqualTo("Fsync");
        assertThat(cluster.ring().link().exists()).isFalse();
        assertThat(message(cluster, "Linked")).contains("every pod has restarted");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theConflictPolicyIsHeldUntilTheLinkIsRemoved(boolean primary) {
        String custom = "conflictResolution: Custom, resolver: union, defaultConsistency: All";
        ClusterSimulator cluster = primary
                ? linkedPrimary("", "").applySpec(primary(custom, ""))
                : linkedSecondary("", "").applySpec(secondary(custom, ""));
        cluster.run();

        assertThat(cluster.ring().defaults().getConflictResolution()).isEqualTo("LastWriterWins");
        assertThat(cluster.ring().defaults().getConsistency()).isEqualTo("all");
        assertThat(cluster.waits()).containsExactly("ChangeHeld spec.conflictResolution");

        unlink(cluster, custom);

        assertThat(cluster.ring().defaults().getResolver()).isEqualTo("union");
    }

    @Test
    void singleLeaderModeWaitsForAHeldConflictPolicy() {
        ClusterSimulator cluster = linkedPrimary("conflictResolution: Siblings", "")
                .applySpec(primary("mode: SingleLeader", ""))
                .run();

        assertThat(cluster.ring().table().getMode()).isEqualTo(Mode.LEADERLESS);
        assertThat(cluster.waits()).containsExactly("ChangeHeld spec.conflictResolution", "ChangeHeld spec.mode");
    }

    private static String settings(ClusterSimulator cluster) {
        Ring ring = cluster.ring();
        String ofPods = cluster
                .world
                .all(StatefulSet.class)
                .getFirst()
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .getFirst()
                .getEnv()
                .stream()
                .filter(variable -> variable.getName().equals("KV_DURABILITY"))
                .findFirst()
                .orElseThrow()
                .getValue();
        return ring.table().getMode() + " " + ring.defaults().getConsistency() + " "
                + ring.defaults().getDurability() + ", pods " + ofPods;
    }
}
