package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.peer.DataInUse;
import io.kvcluster.node.peer.PeerNetwork;
import org.junit.jupiter.api.Test;

/** Every member supports Raft, so no request waits to learn the release of one that is down. */
class ProtocolLevelSimTest {
    private final MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
    private final SimMachine first = script.cluster.machines.getFirst();
    private final Key key = script.keyOf(0);

    @Test
    void raftIsAnnouncedOnlyOnceAGroupHasStarted() {
        assertThat(script.put(first, key, "ada", ConsistencyLevel.QUORUM)).isInstanceOf(Outcome.Applied.class);
        assertThat(script.cluster.machines).noneMatch(ProtocolLevelSimTest::peersUseRaft);

        assertThat(script.put(first, key, "bob", ConsistencyLevel.STRONG)).isInstanceOf(Outcome.Applied.class);
        script.await(
                "every member has announced it",
                () -> script.cluster.machines.stream().allMatch(ProtocolLevelSimTest::peersUseRaft));
    }

    @Test
    void aMemberThatMissedTheFirstStrongWriteReturnsNoEarlierValue() {
        SimMachine absent = script.cluster.machines.getLast();
        assertThat(script.put(first, key, "ada", ConsistencyLevel.ALL)).isInstanceOf(Outcome.Applied.class);
        absent.takeOffline();
        script.othersThan(absent).forEach(each -> new ReplicaProbe(script, each, 0).restart());
        script.cluster.world.runForMillis(3_000);

        assertThat(script.put(first, key, "bob", ConsistencyLevel.STRONG)).isInstanceOf(Outcome.Applied.class);
        first.takeOffline();
        absent.bringOnline();
        script.cluster.world.runForMillis(10_000);

        assertThat(script.get(absent, key, ConsistencyLevel.QUORUM)).containsExactly("bob");
    }

    private static boolean peersUseRaft(SimMachine machine) {
        PeerNetwork peers = StrongScript.core(machine).peers();
        return peers.reports().stream().allMatch(peer -> peers.uses(peer.storeId(), DataInUse.RAFT));
    }
}
