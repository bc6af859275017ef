package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.consensus.RaftGroups;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GracefulShutdownTest {
    /** One loop can finish its transfer long before the others, and the first replica is offered the leadership at any time. */
    @Test
    @Tag("tier2")
    void aNodeThatRegainsLeadershipWhileStoppingLeavesNoWriteUnknown() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        strong.runForMillis(30_000);
        strong.put(strong.key, "before");
        SimMachine stopping = strong.leader();
        NodeCore core = StrongScript.core(stopping);
        core.groups().prepareShutdown(() -> {});
        strong.runForMillis(3_000);
        SimMachine other = strong.leader();
        assertThat(other).isNotSameAs(stopping);
        for (int second = 0; second < 30; second++) {
            strong.runForMillis(1_000);
            var _ = strong.script.put(
                    other, strong.keys(1).getFirst(), "keeps the group active", ConsistencyLevel.STRONG);
        }
        assertThat(strong.leader()).isSameAs(stopping);

        core.peers().beginGracefulShutdown(core::stopServing);
        assertThat(strong.script.put(other, strong.key, "during", ConsistencyLevel.STRONG))
                .isNotInstanceOf(Outcome.Unknown.class);
        strong.runForMillis(5_000);
        StrongScript.applied(strong.script.put(other, strong.key, "after", ConsistencyLevel.STRONG));
    }

    @Test
    void aSecondTransferDoesNotCancelAShutdown() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        strong.put(strong.key, "before");
        RaftGroups groups = StrongScript.core(strong.leader()).groups();
        List<String> ended = new ArrayList<>();

        groups.prepareShutdown(() -> ended.add("shutdown"));
        groups.transferLeadership(() -> ended.add("transfer"));
        strong.runForMillis(3_000);

        assertThat(ended).containsExactly("shutdown", "transfer");
    }

    @Test
    void aRestartedNodeReportsThatItCatchesUpUntilItHasTheMissedEntries() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        strong.put(strong.key, "before");
        SimMachine restarted = strong.followers().getFirst();
        strong.takeDown(restarted);
        strong.put(strong.key, "missed");
        List<SimMachine> others = strong.replicas().stream()
                .filter(machine -> !machine.equals(restarted))
                .toList();
        others.forEach(SimMachine::takeOffline);

        restarted.bringOnline();
        strong.runForMillis(10_000);
        assertThat(restarted.health().getCatchingUp()).isTrue();

        others.forEach(SimMachine::bringOnline);
        strong.runForMillis(10_000);
        assertThat(strong.replicas()).noneMatch(machine -> machine.health().getCatchingUp());
    }

    @Test
    void aNodeThatCannotCatchUpStopsReportingItAfterAMinute() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        strong.put(strong.key, "before");
        SimMachine alone = strong.leader();
        strong.replicas().forEach(strong::takeDown);

        alone.bringOnline();
        strong.runForMillis(50_000);
        assertThat(alone.health().getCatchingUp()).isTrue();
        strong.runForMillis(20_000);
        assertThat(alone.health().getCatchingUp()).isFalse();
    }
}
