package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Operations on a Raft group while one of its replicas is down. */
class MissingReplicaTest {
    @Test
    void aWriteThatCannotCommitIsRefusedImmediatelyAndReadsContinue() {
        StrongScript strong = StrongScript.singleLeader(3, 3, NodeSetup.DEFAULT);
        strong.put(strong.key, "before");
        SimMachine absent = strong.followers().getFirst();
        strong.takeDown(absent);

        long before = strong.nowMillis();
        refused(
                strong.script.put(strong.leader(), strong.key, "refused", ConsistencyLevel.STRONG),
                Reason.NOT_ENOUGH_REPLICAS);

        assertThat(strong.nowMillis() - before).isLessThan(50);
        assertThat(strong.get(strong.key)).containsExactly("before");
        absent.bringOnline();
        strong.runForMillis(2_000);
        assertThat(strong.get(strong.key)).containsExactly("before");
        strong.put(strong.key, "after");
    }

    @Test
    void aWriteWithoutAMajorityIsRefusedImmediately() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        SimMachine survivor = strong.leader();
        strong.followers().forEach(strong::takeDown);
        strong.runForMillis(1_000);

        long before = strong.nowMillis();
        refused(strong.script.put(survivor, strong.key, "refused", ConsistencyLevel.STRONG), Reason.NO_LEADER);

        assertThat(strong.nowMillis() - before).isLessThan(200);
    }

    @ParameterizedTest(name = "{0} replicas: {0} to {1}")
    @CsvSource({"3, 2", "5, 4", "5, 3"})
    void loweringTheWriteQuorumRestoresWrites(int replicas, int lower) {
        StrongScript strong = StrongScript.singleLeader(replicas, replicas, NodeSetup.DEFAULT);
        strong.put(strong.key, "before");
        strong.takeDown(strong.followers().getLast());

        strong.script.operator.setSingleLeaderMode(lower);
        strong.script.await("the change is complete", strong.script.operator::settled);
        strong.runForMillis(1_000);

        assertThat(strong.get(strong.key)).containsExactly("before");
        strong.put(strong.key, "after");
    }

    /** With either setting, a quorum of level eventual may consist of the absent replica alone. */
    @ParameterizedTest(name = "read {0}, write {1}")
    @CsvSource({"1, 3", "3, 1"})
    void aPromotionThatNeedsTheAbsentReplicaIsRefusedBeforeFencing(int read, int write) {
        StrongScript strong = StrongScript.leaderless(3, read, write, NodeSetup.DEFAULT);
        MoveScript script = strong.script;
        applied(script.put(strong.leader(), strong.key, "old", ConsistencyLevel.ALL));
        strong.followers().getFirst().takeOffline();
        strong.runForMillis(20); // its links are closed, but it does not count as down yet

        refused(
                script.put(strong.leader(), strong.key, "refused", ConsistencyLevel.STRONG),
                Reason.NOT_ENOUGH_REPLICAS);

        assertThat(script.get(strong.leader(), strong.key, ConsistencyLevel.QUORUM))
                .containsExactly("old");
        applied(script.put(strong.leader(), strong.key, "new", ConsistencyLevel.QUORUM));
    }

    @Test
    void aWriteThatExpiresDuringAPromotionIsNeverApplied() {
        StrongScript strong = StrongScript.leaderless(3, 3, 1, NodeSetup.DEFAULT);
        SimMachine leader = strong.leader();
        applied(strong.script.put(leader, strong.key, "old", ConsistencyLevel.ALL));
        SimMachine absent = strong.followers().getFirst();

        absent.pause(); // the leader has not noticed yet
        assertThat(strong.script.put(leader, strong.key, "expired", ConsistencyLevel.STRONG))
                .isInstanceOf(Outcome.NotApplied.class);
        absent.resume();
        strong.runForMillis(5_000);

        assertThat(strong.get(strong.key)).containsExactly("old");
    }

    @Test
    void anOwnedKeyNeedsOnlyAMajorityAtLevelAll() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        strong.put(strong.key, "owned");
        strong.takeDown(strong.followers().getFirst());

        applied(strong.script.put(strong.leader(), strong.key, "next", ConsistencyLevel.ALL));

        assertThat(strong.script.get(strong.leader(), strong.key, ConsistencyLevel.ALL))
                .containsExactly("next");
    }

    @Test
    void aLaterWriteOnAReplicaThatMissedThePromotionIsDiscardedAndCounted() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        MoveScript script = strong.script;
        SimMachine stale = strong.followers().getFirst();
        script.cut(stale, script.othersThan(stale));
        strong.put(strong.key, "strong");
        strong.runForMillis(1_000);

        applied(script.put(stale, strong.keys(1).getFirst(), "renews the timestamp reservation", ConsistencyLevel.ONE));
        strong.runForMillis(10);
        applied(script.put(stale, strong.key, "later", ConsistencyLevel.ONE));
        script.heal();
        strong.runForMillis(10_000);

        for (SimMachine machine : strong.replicas()) {
            assertThat(script.get(machine, strong.key, ConsistencyLevel.LOCAL)).containsExactly("strong");
            assertThat(machine.discardedWrites).isEqualTo(machine.equals(stale) ? 1 : 0);
        }
    }

    @Test
    void aForwardedWriteReportsTheLeadersReason() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        strong.put(strong.key, "owned");
        strong.replicas().forEach(machine -> machine.setDiskFull(true));
        strong.runForMillis(2_000);

        refused(
                strong.script.put(strong.followers().getFirst(), strong.key, "refused", ConsistencyLevel.STRONG),
                Reason.DISK_FULL);
    }
}
