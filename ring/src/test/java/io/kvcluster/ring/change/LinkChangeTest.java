package io.kvcluster.ring.change;

import static io.kvcluster.ring.LinkedRings.ADDRESS;
import static io.kvcluster.ring.LinkedRings.LINK_ID;
import static io.kvcluster.ring.LinkedRings.OTHER_REMOTE;
import static io.kvcluster.ring.LinkedRings.RATE;
import static io.kvcluster.ring.LinkedRings.REMOTE;
import static io.kvcluster.ring.LinkedRings.loadingSecondary;
import static io.kvcluster.ring.LinkedRings.primary;
import static io.kvcluster.ring.LinkedRings.ring;
import static io.kvcluster.ring.LinkedRings.secondary;
import static io.kvcluster.ring.LinkedRings.unboundPrimary;
import static io.kvcluster.ring.LinkedRings.unboundSecondary;
import static io.kvcluster.ring.LinkedRings.withLink;
import static io.kvcluster.ring.LinkedRings.withMember;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.link.LinkStatus.Connection;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Move;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.Rings;
import io.kvcluster.ring.change.LinkChange.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LinkChangeTest {
    private static final DesiredLink ASYNC = new DesiredLink(ADDRESS, List.of(), false, RATE, false);
    private static final DesiredLink SYNC = new DesiredLink(ADDRESS, List.of(), true, RATE, false);
    private static final LinkStatus SILENT =
            LinkStatus.newBuilder().setRingEpoch(1).build();
    private static final LinkStatus CHECKED =
            SILENT.toBuilder().setOwnershipChecked(true).build();
    private static final LinkStatus OFFER = CHECKED.toBuilder()
            .setOfferedClusterId(REMOTE)
            .setOfferedLinkId(LINK_ID)
            .build();
    private static final LinkStatus RAFT_KEYS = OFFER.toBuilder().setRaftKeys(2).build();

    /** The reports of the stores 1, 2 and so on. The ring has three. */
    private static Map<String, LinkStatus> reports(LinkStatus... statuses) {
        Map<String, LinkStatus> reports = new HashMap<>();
        for (int i = 0; i < statuses.length; i++) {
            reports.put("%016x".formatted(i + 1), statuses[i]);
        }
        return reports;
    }

    private static Optional<LinkChange.Step> advance(
            RingTable.Builder table, DesiredLink desired, LinkStatus... statuses) {
        return LinkChange.advance(ring(table), desired, reports(statuses));
    }

    private static Ring next(Kind expected, Optional<LinkChange.Step> step) {
        assertThat(step.map(LinkChange.Step::kind)).contains(expected);
        return valid(step.orElseThrow().next());
    }

    private static Ring valid(RingCheck check) {
        assertThat(check).isInstanceOf(RingCheck.Valid.class);
        return ((RingCheck.Valid) check).ring();
    }

    private static LinkStatus copied(Integer... partitions) {
        return SILENT.toBuilder().addAllCopiedPartitions(List.of(partitions)).build();
    }

    private static LinkStatus drained(Integer... partitions) {
        return SILENT.toBuilder().addAllDrainedPartitions(List.of(partitions)).build();
    }

    private static LinkStatus ofEpoch(long epoch, LinkStatus status) {
        return status.toBuilder().setRingEpoch(epoch).build();
    }

    @Test
    void aNewPrimaryIsUnboundAndAsynchronous() {
        DesiredLink desired = new DesiredLink(ADDRESS, List.of("b", "a", "b"), true, RATE, true);

        assertThat(valid(LinkChange.create(Rings.ring(), desired, LINK_ID))
                        .link()
                        .table())
                .isEqualTo(withLink(unboundPrimary("a", "b"), link -> link.setPaused(true))
                        .getLink());
    }

    @Test
    void theFirstRingOfASecondaryIsLoadingAndUnbound() {
        var member = new RingChange.NewMember("demo-0", "0123456789abcdef", 1, "demo-0", "");
        var first = new RingChange.InitialRing("demo", Rings.CLUSTER_ID, List.of(member), 1, 1, 1, 8, Rings.defaults());

        Ring ring = ((RingChange.Created) RingChange.firstSecondary(first, SYNC)).ring();

        assertThat(ring.isLoading()).isTrue();
        assertThat(ring.link().table()).isEqualTo(unboundSecondary().getLink());
    }

    @Test
    void aSecondaryIsPromotedOnlyAfterItsCopy() {
        assertThat(valid(LinkChange.remove(ring(secondary()))).link().exists()).isFalse();
        assertThat(LinkChange.remove(ring(loadingSecondary()))).isInstanceOf(RingCheck.Invalid.class);
    }

    @Test
    void aPrimaryIsBoundOnceEveryMemberPassedTheCheckUnderThisRing() {
        assertThat(advance(unboundPrimary(), ASYNC, OFFER, OFFER)).isEmpty();
        assertThat(advance(unboundPrimary(), ASYNC, OFFER, OFFER, SILENT)).isEmpty();
        assertThat(advance(unboundPrimary(), ASYNC, OFFER, OFFER, ofEpoch(2, OFFER)))
                .isEmpty();
        assertThat(advance(unboundPrimary(), ASYNC, CHECKED, CHECKED, CHECKED)).isEmpty();

        assertThat(next(Kind.BIND, advance(unboundPrimary(), ASYNC, CHECKED, OFFER, CHECKED))
                        .link()
                        .table())
                .isEqualTo(primary().getLink());
        assertThat(advance(primary(), ASYNC, OFFER, OFFER, OFFER)).isEmpty();
    }

    @Test
    void aReplacedMemberNeedsNoCheckButAJoiningOneDoes() {
        assertThat(new LinkReports(
                                ring(withMember(unboundPrimary(), 3, MemberState.REPLACED)),
                                reports(CHECKED, CHECKED, CHECKED))
                        .unchecked())
                .isEmpty();
        assertThat(new LinkReports(
                                ring(withMember(unboundPrimary(), 3, MemberState.JOINING)),
                                reports(CHECKED, RAFT_KEYS, CHECKED))
                        .unchecked())
                .extracting(Member::getName)
                .containsExactly("demo-1", "added");
    }

    @Test
    void aPrimaryIsNotBoundWhileAPartitionMoves() {
        RingTable.Builder moving = unboundPrimary();
        moving.getPartitionsBuilder(0)
                .setMove(Move.newBuilder()
                        .addAllReplicas(List.of(2, 1, 0))
                        .setRead(3)
                        .setWrite(3)
                        .setPhase(MovePhase.COPY)
                        .setCopyEpoch(1));

        assertThat(advance(moving, ASYNC, OFFER, OFFER, OFFER)).isEmpty();
    }

    @Test
    void noRingIsBoundWhileMembersFindDifferentClusters() {
        LinkStatus other = OFFER.toBuilder().setOfferedClusterId(OTHER_REMOTE).build();

        assertThat(advance(unboundPrimary(), ASYNC, OFFER, OFFER, other)).isEmpty();
        assertThat(advance(unboundSecondary(), ASYNC, OFFER, other)).isEmpty();
    }

    @Test
    void oneOfferBindsASecondaryUnlessItComesFromAnotherStore() {
        LinkStatus unchecked = OFFER.toBuilder().clearOwnershipChecked().build();
        assertThat(advance(unboundSecondary(), ASYNC, SILENT, SILENT, SILENT, unchecked))
                .isEmpty();

        Ring bound = next(Kind.BIND, advance(unboundSecondary(), ASYNC, unchecked));

        assertThat(bound.link().table()).isEqualTo(secondary().getLink());
        assertThat(bound.isLoading()).isTrue();
    }

    @Test
    void raftKeysWithdrawOnlyAnUnboundLink() {
        assertThat(next(Kind.WITHDRAW, advance(unboundPrimary("a"), ASYNC, OFFER, RAFT_KEYS, OFFER))
                        .link()
                        .exists())
                .isFalse();
        assertThat(advance(primary("a"), ASYNC, OFFER, RAFT_KEYS, OFFER)).isEmpty();
        assertThat(new LinkReports(ring(unboundPrimary("a")), reports(RAFT_KEYS, OFFER, RAFT_KEYS)).raftKeys())
                .isEqualTo(2);
    }

    @Test
    void theCopyEndsWhenEveryPartitionWasReportedUnderThisRing() {
        LinkStatus firstHalf = copied(0, 1, 2, 3);
        assertThat(advance(loadingSecondary(), ASYNC, firstHalf, firstHalf)).isEmpty();
        assertThat(advance(loadingSecondary(), ASYNC, firstHalf, copied(4, 5, 6)))
                .isEmpty();
        assertThat(advance(loadingSecondary(), ASYNC, firstHalf, ofEpoch(2, copied(4, 5, 6, 7))))
                .isEmpty();

        assertThat(next(Kind.FINISH_COPY, advance(loadingSecondary(), ASYNC, firstHalf, copied(3, 4, 5, 6, 7)))
                        .isLoading())
                .isFalse();
        assertThat(advance(secondary(), ASYNC, firstHalf, copied(4, 5, 6, 7))).isEmpty();
    }

    @Test
    void settingsAreUpdatedWithoutReportsButPrefixesAreNot() {
        DesiredLink desired = new DesiredLink("other:1", List.of("a"), false, 2 * RATE, true);

        assertThat(next(Kind.UPDATE, advance(primary(), desired)).link().table())
                .isEqualTo(withLink(
                                primary(),
                                link -> link.setAddress("other:1")
                                        .setBytesPerSecond(2 * RATE)
                                        .setPaused(true))
                        .getLink());
    }

    @Test
    void theSynchronousDefaultStartsAfterTheCopy() {
        LinkStatus connected =
                SILENT.toBuilder().setConnection(Connection.CONNECTED).build();
        assertThat(advance(
                        primary(),
                        SYNC,
                        SILENT.toBuilder()
                                .setConnection(Connection.DISCONNECTED)
                                .build()))
                .isEmpty();
        assertThat(advance(
                        primary(),
                        SYNC,
                        connected.toBuilder().setRemoteLoading(true).build()))
                .isEmpty();
        assertThat(advance(loadingSecondary(), SYNC, connected)).isEmpty();
        assertThat(advance(primary(), ASYNC, connected)).isEmpty();

        assertThat(next(Kind.UPDATE, advance(primary(), SYNC, SILENT, connected))
                        .link()
                        .table()
                        .getSynchronous())
                .isTrue();
        assertThat(next(Kind.UPDATE, advance(secondary(), SYNC)).link().table().getSynchronous())
                .isTrue();
    }

    @Test
    void onlyTheUserEndsTheSynchronousDefault() {
        RingTable.Builder synchronous = withLink(primary(), link -> link.setSynchronous(true));

        assertThat(advance(synchronous, SYNC, SILENT)).isEmpty();
        assertThat(next(Kind.UPDATE, advance(synchronous, ASYNC, SILENT))
                        .link()
                        .table()
                        .getSynchronous())
                .isFalse();
    }

    @Test
    void aClusterIsDrainedIfItIsReadOnlyAndEveryPartitionWasDeliveredUnderThisRing() {
        Ring readOnly = ring(primary().setReadOnly(true));
        LinkStatus firstHalf = drained(0, 1, 2, 3);
        LinkStatus secondHalf = drained(4, 5, 6, 7);

        assertThat(new LinkReports(readOnly, reports(firstHalf, secondHalf)).isDrained())
                .isTrue();
        assertThat(new LinkReports(readOnly, reports(firstHalf, firstHalf)).isDrained())
                .isFalse();
        assertThat(new LinkReports(readOnly, reports(firstHalf, ofEpoch(2, secondHalf))).isDrained())
                .isFalse();
        assertThat(new LinkReports(ring(primary()), reports(firstHalf, secondHalf)).isDrained())
                .isFalse();
    }
}
