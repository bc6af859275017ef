package io.kvcluster.operator.cluster;

import static io.kvcluster.operator.cluster.LinkFixture.CARTS;
import static io.kvcluster.operator.cluster.LinkFixture.acceptLoss;
import static io.kvcluster.operator.cluster.LinkFixture.linked;
import static io.kvcluster.operator.cluster.LinkFixture.linkedPrimary;
import static io.kvcluster.operator.cluster.LinkFixture.linkedSecondary;
import static io.kvcluster.operator.cluster.LinkFixture.secondary;
import static io.kvcluster.operator.cluster.LinkFixture.unlink;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.operator.observation.Confirmation;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.proto.link.LinkStatus.Connection;
import io.kvcluster.proto.link.RemoteDrain;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The drain that precedes the removal of a link, on both sides. */
class LinkDrainTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClusterThatImportsKeepsItsLinkUntilTheOtherHasDrained(boolean primary) {
        ClusterSimulator cluster = draining(primary ? linkedPrimary("", CARTS) : linkedSecondary("", ""));

        assertThat(cluster.ring().link().table().getDrainRequest())
                .isEqualTo(cluster.ring().epoch());
        assertThat(cluster.waits()).containsExactly("LinkDraining spec.link");

        cluster.link.servesDrainRequests = true;

        assertThat(cluster.restartOperator().run().ring().link().exists()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"DISCONNECTED", "PAUSED", "REFUSED"})
    void aFailoverNeedsTheLossToBeAccepted(Connection state) {
        ClusterSimulator cluster = linkedSecondary("", "");
        cluster.link.fail(state, "the cause");
        cluster.world.annotate(Confirmation.Loss.ANNOTATION, "undelivered-writes:0123456789abcdef");
        unlink(cluster.run(), "");

        assertThat(cluster.waits()).containsExactly("LossNotConfirmed spec.link");
        assertThat(cluster.waitMessages()).contains("asynchronous writes that the primary has acknowledged");
        assertThat(cluster.status().blockedBy().getFirst().remedy())
                .endsWith("kvcluster.io/accept-loss=undelivered-writes:" + SimulatedLink.OFFERED_ID);

        acceptLoss(cluster);

        assertThat(cluster.reconcileTimes(1).ring().link().exists()).isFalse();
    }

    @Test
    void anAcceptedLossStillGivesAConnectedPrimaryTimeToDrain() {
        ClusterSimulator cluster = linkedSecondary("", "");
        acceptLoss(cluster);

        assertThat(draining(cluster).ring().link().exists()).isTrue();

        cluster.world.setTime(FakeKubernetes.NOW.plusSeconds(31));

        assertThat(cluster.run().ring().link().exists()).isFalse();
    }

    @Test
    void aPrimaryOfThePreviousReleaseGetsNoRequestAndLosesNothing() {
        ClusterSimulator cluster = linkedSecondary("", "");
        cluster.link.remote = null;
        cluster.modifyReports((_, _) -> {});
        long epoch = cluster.ring().epoch();

        unlink(cluster, "");
        assertThat(cluster.ring().epoch()).isEqualTo(epoch);
        assertThat(cluster.waitMessages()).contains("the primary runs a release without drain requests");

        cluster.link.setRemoteRing(1, 0);
        assertThat(cluster.run().ring().link().exists()).isFalse();
    }

    @Test
    void theDrainForAWithdrawnRequestDoesNotCountForTheNext() {
        ClusterSimulator cluster = draining(linkedSecondary("", ""));
        long first = cluster.ring().link().table().getDrainRequest();

        assertThat(cluster.applySpec(secondary("", ""))
                        .run()
                        .ring()
                        .link()
                        .table()
                        .getDrainRequest())
                .isZero();

        cluster.link.remote = RemoteDrain.newBuilder().setRingEpoch(5).setDrainedFor(first);

        assertThat(draining(cluster).ring().link().exists()).isTrue();
    }

    @Test
    void aPrimaryStaysReadOnlyUntilALaterRingOfTheSecondaryCancelsTheRequest() {
        ClusterSimulator cluster = linkedPrimary("", "");
        cluster.link.setRemoteRing(7, 7);

        assertThat(cluster.run().ring().isReadOnly()).isTrue();
        assertThat(cluster.ring().link().table().getDrained()).isFalse();
        assertThat(cluster.waits()).containsExactly("LinkDraining spec.readOnly");

        cluster.link.drained = true;

        assertThat(cluster.run().ring().link().table().getDrained()).isTrue();
        assertThat(linked(cluster)).isEqualTo("True Drained");

        cluster.link.fail(Connection.DISCONNECTED, "no response");
        assertThat(cluster.restartOperator().run().ring().isReadOnly()).isTrue();
        cluster.link.connection = Connection.CONNECTED;
        cluster.link.setRemoteRing(6, 0);
        assertThat(cluster.run().ring().isReadOnly()).isTrue();

        cluster.link.setRemoteRing(8, 0);

        assertThat(cluster.run().ring().isReadOnly()).isFalse();
        assertThat(cluster.waits()).isEmpty();
    }

    @Test
    void aPrimaryThatCannotDrainKeepsAcceptingWrites() {
        ClusterSimulator cluster = linkedPrimary("", "").makeUnreachable("demo-2");
        cluster.link.setRemoteRing(7, 7);

        assertThat(cluster.run().ring().isReadOnly()).isFalse();
        assertThat(cluster.makeReachable("demo-2").run().ring().isReadOnly()).isTrue();
    }

    @Test
    void aPrimaryKeepsItsLinkDuringAPromotionUnlessTheSecondaryIsGone() {
        ClusterSimulator cluster = linkedPrimary("", "");
        cluster.link.setRemoteRing(7, 7);
        unlink(cluster.run(), "");

        assertThat(cluster.waitMessages()).contains("once the secondary is promoted");

        cluster.link.fail(Connection.DISCONNECTED, "no response");

        assertThat(cluster.run().ring().link().exists()).isFalse();
        assertThat(cluster.ring().isReadOnly()).isFalse();
    }

    /** Confirms the removal while the other cluster has not finished its drain. */
    private static ClusterSimulator draining(ClusterSimulator cluster) {
        cluster.link.servesDrainRequests = false;
        unlink(cluster, "");
        return cluster;
    }
}
