package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.LinkScript.KEY;
import static io.kvcluster.node.simulation.LinkScript.SHARED;
import static io.kvcluster.node.simulation.LinkScript.SHARED_KEY;
import static io.kvcluster.node.simulation.LinkScript.first;
import static io.kvcluster.node.simulation.LinkScript.get;
import static io.kvcluster.node.simulation.LinkScript.put;
import static io.kvcluster.node.simulation.LinkScript.putSynchronously;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ReplicationMode;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.change.DesiredLink;
import io.kvcluster.ring.change.RingChange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The writes that linked clusters accept, synchronous writes, and the drain before a switchover. */
@Tag("slow")
class LinkWritesTest {
    static final String REASON = "the reason of the refusal";
    static final String OUTCOME = "the outcome";

    private static final long MILLIS = 1_000_000;

    // --- restrictions

    @Test
    void aSecondaryAcceptsOnlyWritesOfMultiWriterKeys() {
        LinkScript link = LinkScript.linked(1, 3, SHARED);
        MoveScript west = link.west;

        for (ConsistencyLevel level : ConsistencyLevel.values()) {
            assertRefused(west.put(first(west), KEY, "refused", level), Reason.READ_ONLY);
            assertRefused(west.delete(first(west), KEY, level), Reason.READ_ONLY);
        }
        assertRefused(west.read(first(west), KEY, ConsistencyLevel.STRONG), Reason.READ_ONLY);
        assertThat(LinkScript.records(west, KEY)).containsOnly(KeyRecord.EMPTY);
        StrongScript.applied(putSynchronously(west, SHARED_KEY, "accepted"));
        assertThat(get(link.east, SHARED_KEY)).containsExactly("accepted");
    }

    @Test
    void neitherClusterServesAMultiWriterKeyAtStrong() {
        LinkScript link = LinkScript.linked(1, 1, SHARED);

        for (MoveScript each : List.of(link.east, link.west)) {
            assertRefused(each.putIfVersion(first(each), SHARED_KEY, "lock", 0), Reason.MULTI_WRITER_KEY);
            assertRefused(
                    each.put(first(each), SHARED_KEY, "strong", ConsistencyLevel.STRONG), Reason.MULTI_WRITER_KEY);
            assertRefused(each.read(first(each), SHARED_KEY, ConsistencyLevel.STRONG), Reason.MULTI_WRITER_KEY);
        }
        StrongScript.applied(link.east.putIfVersion(first(link.east), KEY, "lock", 0));
    }

    // --- synchronous writes

    @Test
    void aSynchronousWriteIsNotAppliedWithoutAWorkingLink() {
        LinkScript link = new LinkScript(3, 1, List.of());
        assertRefused(putSynchronously(link.east, KEY, "no link"), Reason.LINK_DOWN);
        link.link();
        link.disconnect();

        assertRefused(putSynchronously(link.east, KEY, "link down"), Reason.LINK_DOWN);

        assertThat(LinkScript.records(link.east, KEY)).containsOnly(KeyRecord.EMPTY);
    }

    @Test
    void aSynchronousWriteThatIsNotConfirmedHasAnUnknownOutcome() {
        LinkScript link = LinkScript.linked(3, 1, List.of());
        link.wan.drop(_ -> true);

        assertThat(putSynchronously(link.east, KEY, "unconfirmed")).as(OUTCOME).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aSynchronousWriteIsSentOnlyAfterItsLocalQuorum() {
        LinkScript link = LinkScript.linked(3, 1, List.of());
        SimMachine coordinator = first(link.east);
        // An fsync takes at least half of this time.
        link.east.othersThan(coordinator).forEach(other -> other.timed.forceNanos(850 * MILLIS));
        List<Outcome> outcomes = new ArrayList<>();

        coordinator.submit(
                LinkScript.putCommand(link.east, KEY, "slow", ConsistencyLevel.ONE, ReplicationMode.SYNC),
                outcomes::add);
        link.runForMillis(400);

        assertThat(get(link.west, KEY)).as(LinkRulesTest.VALUE).isEmpty();
        link.east.await("the write ends", () -> !outcomes.isEmpty());
        StrongScript.applied(outcomes.getFirst());
        assertThat(get(link.west, KEY)).containsExactly("slow");
    }

    @Test
    void theSynchronousDefaultAppliesUnlessAWriteOptsOut() {
        LinkScript link = new LinkScript(3, 1, List.of());
        link.eastLink.setDesired(new DesiredLink(Site.address("west"), List.of(), true, 1 << 20, false));
        link.link();
        link.deliver();

        put(link.east, KEY, "by default");
        assertThat(get(link.west, KEY)).containsExactly("by default");

        link.disconnect();
        assertRefused(link.east.put(first(link.east), KEY, "refused", ConsistencyLevel.QUORUM), Reason.LINK_DOWN);
        StrongScript.applied(link.east.outcome(
                first(link.east),
                LinkScript.putCommand(link.east, KEY, "async", ConsistencyLevel.QUORUM, ReplicationMode.ASYNC)));
    }

    // --- switchover

    @Test
    void theDrainWaitsForAWriteThatOneReplicaHolds() {
        LinkScript link = LinkScript.linked(3, 1, List.of());
        List<SimMachine> replicas =
                link.east.machines(link.east.ring().replicas(LinkScript.partitionOf(link.east, KEY)));
        SimMachine holder = replicas.getLast();
        assertThat(link.east.putThatReachesOnly(holder, KEY, "on one disk", ConsistencyLevel.LOCAL))
                .isInstanceOf(Outcome.Applied.class);
        link.east
                .othersThan(holder)
                .forEach(other -> link.east.cluster.network.roundTrip(holder.name, other.name, 300 * MILLIS));
        link.eastLink.setReadOnly(true);
        link.deliver();
        assertThat(link.eastLink.reports().isDrained()).isFalse();

        holder.boot();
        link.east.await("the primary is drained", () -> link.eastLink.reports().isDrained());

        assertThat(get(link.west, KEY)).as(LinkRulesTest.VALUE).containsExactly("on one disk");
    }

    @Test
    void theDrainWaitsForAWriteInFlight() {
        LinkScript link = LinkScript.linked(1, 1, List.of());
        SimMachine machine = first(link.east);
        machine.timed.forceNanos(6_000 * MILLIS);
        AtomicReference<Outcome> outcome = link.east.putAsync(machine, KEY, "in flight", ConsistencyLevel.QUORUM);
        link.runForMillis(50);
        machine.timed.forceNanos(MILLIS); // only the write's fsync is slow

        link.eastLink.setReadOnly(true);

        link.east.await("the primary is drained", () -> link.eastLink.reports().isDrained());

        List<String> whenDrained = get(link.west, KEY);
        link.east.await("the write ends", () -> outcome.get() != null);
        StrongScript.applied(outcome.get());
        assertThat(whenDrained).as(LinkRulesTest.VALUE).containsExactly("in flight");
        assertRefused(link.east.put(machine, KEY, "refused", ConsistencyLevel.LOCAL), Reason.READ_ONLY);
    }

    private static void assertRefused(Outcome outcome, Reason reason) {
        assertThat(outcome instanceof Outcome.NotApplied refused ? refused.reason() : outcome)
                .as(REASON)
                .isEqualTo(reason);
    }

    private static LinkScript linkedWithSiblings() {
        LinkScript link = new LinkScript(
                3, 3, LinkScript.SHARED, west -> west.with(Defaults.newBuilder().setConflictResolution("Siblings")));
        link.east.operator.install(
                "keeps siblings",
                RingChange.next(
                        link.east.ring(), table -> table.getDefaultsBuilder().setConflictResolution("Siblings")));
        link.link();
        return link;
    }

    @Test
    void aRestartedSecondaryAcceptsSiblingsIfItsAddressLeadsToAnotherLinkedCluster() {
        LinkScript link = linkedWithSiblings();
        MoveScript other = LinkScript.start(new Site(link.wan, "east").recreated(), 1);
        LinkScript.operate(other, Site.linkTo("north", LinkScript.SHARED)).create();
        link.east.cluster.machines.forEach(SimMachine::kill);
        link.deliver();

        LinkScript.restart(link.west);
        link.deliver();

        LinkScript.put(link.west, LinkScript.SHARED_KEY, "accepted");
        assertThat(LinkScript.get(link.west, LinkScript.SHARED_KEY)).containsExactly("accepted");
    }

    @Test
    void aSecondaryThatWasRolledBackKeepsTheSiblingThatOnlyThePrimaryHas() {
        LinkScript link = linkedWithSiblings();
        List<SimMachine> machines = link.west.cluster.machines;
        machines.forEach(SimMachine::kill);
        Runnable rollBack = link.west.cluster.snapshotVolumes();
        for (String value : List.of("before", "after")) {
            rollBack.run();
            link.runForMillis(300);
            link.west.await(
                    "the secondary accepts a write",
                    () -> link.west.put(machines.getFirst(), LinkScript.SHARED_KEY, value, ConsistencyLevel.QUORUM)
                            instanceof Outcome.Applied);
            link.runForMillis(10_000);
        }

        assertThat(LinkScript.get(link.east, LinkScript.SHARED_KEY)).containsExactlyInAnyOrder("before", "after");
        assertThat(LinkScript.get(link.west, LinkScript.SHARED_KEY)).containsExactlyInAnyOrder("before", "after");
    }
}
