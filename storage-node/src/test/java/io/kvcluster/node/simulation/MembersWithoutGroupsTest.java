package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.peer.PeerNetwork;
import io.kvcluster.ring.PeerProtocol;
import java.util.List;
import java.util.Map;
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

    @Test
    void aMajorityStartsAGroupOnceTheOperatorReportsThatAnUnreachedMemberSupportsRaft() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        SimMachine coordinator = script.cluster.machines.getFirst();
        SimMachine unreached = script.cluster.machines.getLast();
        String storeId = StrongScript.core(unreached).store().identity().storeIdText();
        Key key = script.keyOf(0);
        unreached.takeOffline();
        script.othersThan(unreached).forEach(each -> new ReplicaProbe(script, each, 0).restart());
        assertThat(script.get(coordinator, key, ConsistencyLevel.QUORUM)).isEmpty();

        for (int protocol : List.of(0, PeerProtocol.RAFT - 1)) {
            StrongScript.core(coordinator).addresses().update(Map.of(), Map.of(storeId, protocol));
            script.cluster.world.runForMillis(1_000);
            assertThat(script.put(coordinator, key, "ada", ConsistencyLevel.STRONG))
                    .isInstanceOfSatisfying(Outcome.NotApplied.class, refused -> {
                        assertThat(refused.reason()).isEqualTo(Reason.NOT_ENOUGH_REPLICAS);
                        assertThat(refused.retryable()).isTrue();
                        assertThat(refused.message()).contains(unreached.name);
                    });
        }

        StrongScript.core(coordinator).addresses().update(Map.of(), Map.of(storeId, PeerProtocol.RAFT));
        script.await(
                "the report has arrived",
                () -> StrongScript.core(coordinator).groups().obstacle() == null);
        assertThat(script.put(coordinator, key, "ada", ConsistencyLevel.STRONG)).isInstanceOf(Outcome.Applied.class);
    }

    /** Whether the machine requires the Raft protocol version from all of its peers. */
    private static boolean requiresRaftFromPeers(SimMachine machine) {
        PeerNetwork peers = Objects.requireNonNull(machine.core()).peers();
        return peers.reports().stream().allMatch(peer -> peers.requiresProtocol(PeerProtocol.RAFT, peer.storeId()));
    }
}
