package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.LinkScript.KEY;
import static io.kvcluster.node.simulation.LinkScript.SHARED;
import static io.kvcluster.node.simulation.LinkScript.SHARED_KEY;
import static io.kvcluster.node.simulation.LinkScript.first;
import static io.kvcluster.node.simulation.LinkScript.get;
import static io.kvcluster.node.simulation.LinkScript.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.membership.RingDecision;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.LinkRole;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.change.DesiredLink;
import io.kvcluster.ring.change.LinkChange;
import io.kvcluster.ring.change.RingChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A link that would be unsafe is refused with its cause, and moves no data. */
@Tag("slow")
class LinkRefusalTest {
    static final String STATUS = "the link's status";
    static final String STEPS = "the operator's steps";
    static final String ADOPTED = "the node adopts the ring";

    // --- the handshake

    @Test
    void aLinkToTheClusterItselfIsRefused() {
        LinkScript link = new LinkScript(1, 1, List.of());
        link.eastLink.setDesired(Site.linkTo("east", List.of()));

        assertCreationRefused(link, "which is this cluster");
    }

    @Test
    void aLinkToAClusterThatIsNotASecondaryIsRefused() {
        LinkScript link = new LinkScript(1, 1, List.of(), west -> new Site(west.wan(), west.name()));
        put(link.west, KEY, "its own");

        assertCreationRefused(link, "is not a secondary");
        link.westLink.create();
        assertRefused(link, link.eastLink, "is a primary too");
        assertThat(get(link.west, KEY)).containsExactly("its own");
    }

    @Test
    void aLinkToTheSecondaryOfAnotherPrimaryIsRefused() {
        LinkScript link = LinkScript.linked(1, 1, List.of());
        put(link.east, KEY, "east");
        MoveScript north = LinkScript.start(new Site(link.wan, "north"), 1);
        put(north, KEY, "north");
        SimLinkOperator northLink = LinkScript.operate(north, Site.linkTo("west", List.of()));

        northLink.create();

        assertRefused(link, northLink, "is linked to another cluster");
        assertThat(get(link.west, KEY)).containsExactly("east");
    }

    @Test
    void aBoundLinkRefusesANewSecondaryAtTheSameAddress() {
        LinkScript link = LinkScript.linked(1, 1, List.of());
        DesiredLink toEast = Site.linkTo("east", List.of());
        MoveScript north = LinkScript.start(new Site(link.wan, "north").asSecondary(toEast), 1);
        SimLinkOperator northLink = LinkScript.operate(north, toEast);

        link.wan.attach(Site.address("west"), north.cluster);
        put(link.east, KEY, "east");

        assertRefused(
                link,
                link.eastLink,
                "this link accepts only cluster " + link.west.ring().clusterId());
        assertRefused(link, northLink, "is linked to another cluster");
        assertThat(LinkScript.records(north, KEY)).containsOnly(KeyRecord.EMPTY);
    }

    @Test
    void differentPartitionCountsAreRefused() {
        assertCreationRefused(
                new LinkScript(1, 1, List.of(), west -> west.withPartitions(16)), "spec.partitions is 8 here and 16");
    }

    @Test
    void differentConflictPoliciesAreRefused() {
        assertCreationRefused(
                new LinkScript(
                        1, 1, List.of(), west -> west.with(Defaults.newBuilder().setConflictResolution("Siblings"))),
                "spec.conflictResolution is LastWriterWins here and Siblings");
    }

    @Test
    void differentPrefixesAreRefused() {
        assertCreationRefused(
                new LinkScript(1, 1, SHARED, west -> west.asSecondary(Site.linkTo("east", List.of()))),
                "spec.link.multiWriterPrefixes is [\"shared/\"] here and []");
    }

    @Test
    void skewedClocksAreRefusedUntilTheyAgree() {
        LinkScript link = new LinkScript(1, 1, List.of());
        first(link.west).clock.offsetMillis(10_000);

        assertCreationRefused(link, "by about 10 s");

        first(link.east).clock.offsetMillis(10_000);
        link.awaitConnected();
        assertThat(get(link.west, KEY)).containsExactly("east");
    }

    private static void assertCreationRefused(LinkScript link, String cause) {
        put(link.east, KEY, "east");
        link.eastLink.create();

        assertRefused(link, link.eastLink, cause);
        assertThat(link.east.ring().link().isBound()).isFalse();
        assertThat(link.wan.imports()).isEmpty();
        assertThat(get(link.east, KEY)).containsExactly("east");
    }

    private static void assertRefused(LinkScript link, SimLinkOperator operator, String cause) {
        link.deliver();
        assertThat(operator.statuses().values())
                .as(STATUS)
                .isNotEmpty()
                .allMatch(status -> status.getConnection() == LinkStatus.Connection.REFUSED
                        && status.getMessage().contains(cause));
    }

    // --- binding

    @Test
    void aLinkIsWithdrawnIfRaftOwnsAMultiWriterKey() {
        LinkScript link = new LinkScript(3, 1, SHARED);
        StrongScript.applied(link.east.putIfVersion(first(link.east), SHARED_KEY, "lock", 0));

        link.eastLink.create();
        link.deliver();

        assertThat(link.eastLink.steps()).as(STEPS).containsExactly(LinkChange.Kind.WITHDRAW);
        assertThat(link.west.ring().link().isBound()).isFalse();
        assertThat(link.east.get(first(link.east), SHARED_KEY, ConsistencyLevel.STRONG))
                .containsExactly("lock");
    }

    @Test
    void aPrimaryIsBoundOnlyAfterEveryMemberHasAdoptedTheLink() {
        LinkScript link = new LinkScript(3, 1, List.of());
        SimMachine absent = link.east.cluster.machines.getLast();
        absent.takeOffline();

        link.eastLink.create();
        link.deliver();

        assertThat(link.eastLink.steps()).as(STEPS).isEmpty();
        absent.bringOnline();
        link.awaitConnected();
    }

    // --- later rings

    @Test
    void aNodeRefusesARingThatMakesItsClusterASecondary() {
        LinkScript link = LinkScript.linked(1, 1, List.of());

        assertRingRefused(link, table -> table.getLinkBuilder().setRole(LinkRole.SECONDARY));
    }

    @Test
    void aNodeRefusesARingThatBindsItsLinkToAnotherCluster() {
        assertRingRefused(
                LinkScript.linked(1, 1, List.of()),
                table -> table.getLinkBuilder().setRemoteClusterId(SimOperator.CLUSTER_ID));
    }

    @Test
    void aNodeRefusesARingThatChangesAComparedSetting() {
        LinkScript link = LinkScript.linked(1, 1, List.of());

        assertRingRefused(link, table -> table.getDefaultsBuilder().setConflictResolution("Siblings"));
        assertRingRefused(link, table -> table.getLinkBuilder().addAllMultiWriterPrefixes(SHARED));
    }

    @Test
    void aClusterThatImportsNeedsFsync() {
        Consumer<RingTable.Builder> periodic =
                table -> table.getDefaultsBuilder().setDurability("Periodic").setFsyncIntervalMillis(100);
        LinkScript link = LinkScript.linked(1, 1, List.of());

        assertThat(RingChange.next(link.west.ring(), periodic)).as(ADOPTED).isInstanceOf(RingCheck.Invalid.class);
        assertThat(RingChange.next(link.east.ring(), periodic)).isInstanceOf(RingCheck.Valid.class);
    }

    private static void assertRingRefused(LinkScript link, Consumer<RingTable.Builder> edit) {
        Ring next = ((RingCheck.Valid) RingChange.next(link.east.ring(), edit)).ring();
        List<RingDecision> decisions = new ArrayList<>();

        StrongScript.core(first(link.east)).keeper().offer(next.table(), "the script", decisions::add);
        link.east.await("the node decides", () -> !decisions.isEmpty());

        assertThat(decisions.getFirst()).as(ADOPTED).isNotInstanceOf(RingDecision.Adopted.class);
    }
}
