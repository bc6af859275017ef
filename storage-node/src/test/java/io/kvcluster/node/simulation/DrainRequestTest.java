package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.LinkScript.KEY;
import static io.kvcluster.node.simulation.LinkScript.SHARED;
import static io.kvcluster.node.simulation.LinkScript.first;
import static io.kvcluster.node.simulation.LinkScript.get;
import static io.kvcluster.node.simulation.LinkScript.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.ClientRing;
import io.kvcluster.ring.change.DesiredLink;
import io.kvcluster.ring.change.LinkChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One cluster asks the other to drain, while clients keep writing there. */
@Tag("slow")
class DrainRequestTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRemovalOfTheLinkLosesNoAcknowledgedWrite(boolean promotion) {
        LinkScript link = LinkScript.linked(3, 3, SHARED);
        MoveScript staying = promotion ? link.west : link.east;
        MoveScript draining = promotion ? link.east : link.west;
        SimLinkOperator operator = promotion ? link.westLink : link.eastLink;
        // At the lowest rate, the delivery takes much longer than the exchange of the rings.
        String address = draining.ring().link().table().getAddress();
        (promotion ? link.eastLink : link.westLink).setDesired(new DesiredLink(address, SHARED, false, 1 << 10, false));
        link.deliver();
        String value = "v".repeat(300);
        List<Key> acknowledged = new ArrayList<>();

        staying.operator.install("asks for a drain", LinkChange.requestDrain(staying.ring()));
        for (int i = 0; !operator.reports().isRemoteDrained(); i++) {
            assertThat(i).as("writes before the drain is complete").isLessThan(20_000);
            Key key = Key.of("shared/" + i);
            if (draining.put(first(draining), key, value, ConsistencyLevel.ONE) instanceof Outcome.Applied) {
                acknowledged.add(key);
            }
            link.runForMillis(10);
        }
        link.wan.cut();
        operator.remove();
        link.deliver();

        assertThat(acknowledged).isNotEmpty().allMatch(key -> get(staying, key).equals(List.of(value)));
        assertThat(draining.put(first(draining), Key.of("shared/late"), "v", ConsistencyLevel.ONE))
                .isInstanceOfSatisfying(
                        Outcome.NotApplied.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.READ_ONLY));
        put(staying, KEY, "afterwards");
    }

    @Test
    void aWithdrawnRequestReleasesThePrimaryAndClientsNeverSeeIt() {
        LinkScript link = LinkScript.linked(1, 1, List.of());
        link.west.operator.install("asks for a drain", LinkChange.requestDrain(link.west.ring()));
        link.east.await("the primary is drained", () -> link.westLink.reports().isRemoteDrained());

        assertThat(List.of(link.east, link.west))
                .extracting(side ->
                        ClientRing.of(side.ring().table(), true, true, true).getLink())
                .noneMatch(shown -> shown.getDrainRequest() != 0 || shown.getDrainingFor() != 0 || shown.getDrained());

        link.west.operator.install("cancels", LinkChange.withdrawDrainRequest(link.west.ring()));
        link.east.await("the drain is cancelled", () -> !link.east.ring().link().isDraining());
        link.eastLink.setReadOnly(false);
        link.deliver();
        put(link.east, KEY, "again");
        link.deliver();

        assertThat(get(link.west, KEY)).containsExactly("again");
    }
}
