package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.consensus.GroupSettings;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A response to a fence request arrives after leadership has moved away and back. The simulations rarely produce this
 * sequence.
 */
class PromotionAcrossTermsTest {
    @Test
    void aPromotionOfAnEarlierTermIsAbandoned() {
        assertThat(valueAfterALateResponse(GroupSettings.DEFAULT)).containsExactly("new");
    }

    @Test
    @Tag("tier2")
    void promotingAcrossTermsRestoresAnOldValue() {
        assertThat(PlantedFault.PROMOTE_ACROSS_TERMS.apply(() -> valueAfterALateResponse(GroupSettings.DEFAULT)))
                .containsExactly("old");
    }

    private static List<String> valueAfterALateResponse(GroupSettings settings) {
        // With these quorums a key promotion waits for all three replicas.
        StrongScript strong = StrongScript.leaderless(3, 1, 3, NodeSetup.DEFAULT.with(settings));
        MoveScript script = strong.script;
        SimMachine first = strong.leader();
        SimMachine second = strong.followers().getFirst();
        SimMachine slow = strong.followers().getLast();

        applied(script.put(first, strong.key, "old", ConsistencyLevel.ALL));

        script.cluster.network.slow(slow.name, first.name, 350_000_000);
        first.submit(MoveScript.conditionalPut(first, strong.key, "never written", 42), _ -> {});
        strong.runForMillis(10);
        script.await("the transfer ends", transferLeadership(strong, first, second)::get);
        applied(script.put(second, strong.key, "new", ConsistencyLevel.STRONG));

        transferLeadership(strong, second, first);
        strong.runForMillis(1_000);

        return strong.get(strong.key);
    }

    private static AtomicBoolean transferLeadership(StrongScript strong, SimMachine from, SimMachine to) {
        AtomicBoolean done = new AtomicBoolean();
        core(from).groups().transferLeadership(() -> done.set(true));
        strong.script.await(to.name + " leads", () -> to.leads(StrongScript.PARTITION));
        return done;
    }
}
