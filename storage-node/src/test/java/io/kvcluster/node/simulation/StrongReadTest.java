package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.PARTITION;
import static io.kvcluster.node.simulation.StrongScript.core;
import static io.kvcluster.node.simulation.StrongScript.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.SiblingMeta;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** When an operation that only reads a key writes to the Raft log, and when it must not. */
class StrongReadTest {
    private static final int HOUR_MILLIS = 3_600_000;

    @Test
    void aReadAtANodeWithoutAReplicaDoesNotPromoteTheKey() {
        StrongScript strong = StrongScript.leaderless(2, 1, 2, NodeSetup.DEFAULT);
        SimMachine outsider = MoveScript.firstNotIn(strong.script.cluster.machines, strong.replicas());
        Key owned = strong.keys(1).getFirst();
        strong.put(owned, "owned");
        long before = core(strong.leader()).groups().report().keysPromoted();

        assertThat(strong.script.read(outsider, strong.key, ConsistencyLevel.STRONG))
                .isInstanceOfSatisfying(Outcome.Read.class, read -> {
                    assertThat(read.siblings()).isEmpty();
                    assertThat(read.servedBy().level()).isEqualTo(ConsistencyLevel.STRONG);
                });

        assertThat(core(strong.leader()).groups().report().keysPromoted()).isEqualTo(before);
        assertThat(strong.script.get(outsider, owned, ConsistencyLevel.STRONG)).containsExactly("owned");
    }

    @Test
    void aMismatchCausedByExpiryHoldsUnderALeaderWhoseClockIsBehind() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        MoveScript script = strong.script;
        SimMachine leader = strong.leader();
        Outcome written = script.outcome(
                leader,
                new Command.Put(
                        strong.key,
                        new byte[] {1},
                        new byte[0],
                        HOUR_MILLIS,
                        RequestContexts.of(ConsistencyLevel.STRONG, leader.clock.nanos() + 1_000_000_000)));
        long version = ((Outcome.Applied) written).version();
        // The value has only just expired, so no background task has deleted it.
        setClocks(strong, HOUR_MILLIS - 500);
        strong.runForMillis(510);
        refused(script.putIfVersion(leader, strong.key, "too late", version), Reason.VERSION_MISMATCH);
        RecordMeta afterMismatch = visibleMeta(strong, leader);

        // Only a restart lets a node's HLC fall back.
        List<SimMachine> followers = strong.followers();
        leader.takeOffline();
        followers.forEach(SimMachine::kill);
        setClocks(strong, 0);
        followers.forEach(SimMachine::boot);
        script.await("the followers have restarted", () -> script.allOtherNodesUse(script.ring(), leader));
        Key other = strong.keys(1).getFirst();
        script.await(
                "a follower leads",
                () -> script.put(followers.getFirst(), other, "", ConsistencyLevel.STRONG) instanceof Outcome.Applied);

        refused(script.putIfVersion(strong.leader(), strong.key, "too late", version), Reason.VERSION_MISMATCH);
        assertThat(strong.get(strong.key)).isEmpty();
        assertThat(afterMismatch.siblings()).singleElement().matches(SiblingMeta::tombstone);
    }

    private static void setClocks(StrongScript strong, long offsetMillis) {
        strong.replicas().forEach(machine -> machine.clock.offsetMillis(offsetMillis));
    }

    private static RecordMeta visibleMeta(StrongScript strong, SimMachine machine) {
        AtomicReference<RecordMeta> shown = new AtomicReference<>();
        core(machine)
                .loops()
                .getFirst()
                .post(() -> shown.set(
                        core(machine).replicas().get(PARTITION).stateMachine().visibleMeta(strong.key)));
        strong.script.await("the record is read", () -> shown.get() != null);
        return shown.get();
    }
}
