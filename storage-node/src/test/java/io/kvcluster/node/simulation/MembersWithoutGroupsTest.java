package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.peer.PeerNetwork;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A member that runs a release without Raft takes part in quorums, but is unaware of fences and Raft-owned keys. */
class MembersWithoutGroupsTest {
    @Test
    void peersMustSupportRaftOnceAGroupHasStarted() {
        MoveScript script = new MoveScript(3, 3, MoveFault.NONE);
        assertThat(script.cluster.machines).noneMatch(MembersWithoutGroupsTest::requiresRaftFromPeers);

        assertThat(script.put(script.cluster.machines.getFirst(), Key.of("seat"), "ada", ConsistencyLevel.STRONG))
                .isInstanceOf(Outcome.Applied.class);
        script.await(
                "every member requires Raft support from its peers",
                () -> script.cluster.machines.stream().allMatch(MembersWithoutGroupsTest::requiresRaftFromPeers));
    }

    @Test
    void restartedReplicasStartAGroupForACoordinatorThatKnowsEveryMemberSupportsRaft() {
        MoveScript script = new MoveScript(5, 3, 2, 2, MoveFault.NONE);
        script.awaitSettled();
        List<SimMachine> replicas = script.machines(script.ring().replicas(0));
        SimMachine coordinator = MoveScript.firstNotIn(script.cluster.machines, replicas);
        replicas.getFirst().takeOffline();
        for (SimMachine replica : replicas.subList(1, 3)) {
            replica.kill();
            replica.boot();
        }
        script.cluster.world.runForMillis(3_000);

        assertThat(script.put(coordinator, script.keyOf(0), "ada", ConsistencyLevel.STRONG))
                .isInstanceOf(Outcome.Applied.class);
        assertThat(script.get(replicas.getLast(), script.keyOf(0), ConsistencyLevel.STRONG))
                .containsExactly("ada");
    }

    /** Whether the machine requires the Raft protocol version from all of its peers. */
    private static boolean requiresRaftFromPeers(SimMachine machine) {
        PeerNetwork peers = Objects.requireNonNull(machine.core()).peers();
        return peers.reports().stream()
                .allMatch(peer -> peers.requiresProtocol(PeerNetwork.PROTOCOL_RAFT, peer.storeId()));
    }
}
