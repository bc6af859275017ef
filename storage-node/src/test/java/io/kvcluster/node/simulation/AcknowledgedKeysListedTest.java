package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Listings and prefix searches include every acknowledged Raft write, or fail. */
class AcknowledgedKeysListedTest {
    private static final int PARTITION = 0;

    private final MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
    private final Key key = script.keyOf(PARTITION);

    @Test
    void everyReplicaListsAKeyRightAfterItsWriteAtQuorumThree() {
        SimMachine leader = singleLeader(3);
        put(leader, ConsistencyLevel.QUORUM);

        for (SimMachine machine : script.cluster.machines) {
            KeyLister.Result.Page page = (KeyLister.Result.Page) probe(machine).listKeys();
            assertThat(page.keys()).as(machine.name).containsExactly(key);
            assertThat(page.source().leader()).as(machine.name).isEqualTo(machine.equals(leader));
        }
    }

    /** The fence of an absent key has no version and is not listed. These fill more than one scan of the index. */
    @Test
    void aSearchContinuesPastTheFencesOfAbsentKeys() {
        List<Key> keys = IntStream.iterate(100_000, i -> i + 1)
                .mapToObj(i -> Key.of("p/" + i))
                .filter(each -> script.ring().partitionOf(each.bytes()) == PARTITION)
                .limit(130)
                .toList();
        SimMachine first = script.cluster.machines.getFirst();
        StrongScript.applied(script.put(first, keys.getLast(), "value", ConsistencyLevel.ALL));
        for (SimMachine machine : script.cluster.machines) {
            keys.subList(0, keys.size() - 1).forEach(probe(machine)::fence);
        }

        assertThat(((KeyFinder.Result.Page) probe(first).search(Key.of("p/"))).keys())
                .containsExactly(keys.getLast());
    }

    @Test
    void aRestartedReplicaDoesNotListBeforeItHasAppliedItsLog() {
        SimMachine leader = singleLeader(3);
        put(leader, ConsistencyLevel.QUORUM);
        script.cluster.machines.forEach(SimMachine::kill);
        leader.boot();
        script.await("the store is open", () -> leader.core() != null);

        List<KeyLister.Result> answers =
                IntStream.range(0, 10).mapToObj(_ -> probe(leader).listKeys()).toList();

        assertThat(answers).hasOnlyElementsOfType(KeyLister.Result.Refused.class);
    }

    @Test
    void aReplicaThatLostRaftEntriesDoesNotList() {
        SimMachine leader = singleLeader(3);
        put(leader, ConsistencyLevel.QUORUM);
        SimMachine follower = script.othersThan(leader).getFirst();
        script.othersThan(follower).forEach(SimMachine::kill);
        script.discardReplica(follower, PARTITION);
        script.await("it is incomplete", () -> probe(follower).core().groups().isIncomplete(PARTITION));
        probe(follower).clearSuspicion();

        assertThat(probe(follower).listKeys()).isInstanceOf(KeyLister.Result.Refused.class);
    }

    @Test
    void followersThatMissedAWriteAtQuorumOneDoNotCompleteASearch() {
        SimMachine leader = singleLeader(1);
        List<SimMachine> followers = script.othersThan(leader);
        script.cut(leader, followers);
        put(leader, ConsistencyLevel.QUORUM);

        assertThat(probe(followers.getFirst()).search(key))
                .isInstanceOfSatisfying(
                        KeyFinder.Result.Refused.class,
                        refused -> assertThat(refused.error().reason()).isEqualTo(Reason.NOT_ENOUGH_REPLICAS));
    }

    @Test
    void theLeaderCompletesASearchAtQuorumOneWhileAFollowerIsDown() {
        SimMachine leader = singleLeader(1);
        List<SimMachine> followers = script.othersThan(leader);
        followers.getLast().kill();
        put(leader, ConsistencyLevel.QUORUM);

        assertThat(probe(followers.getFirst()).search(key))
                .isInstanceOfSatisfying(
                        KeyFinder.Result.Page.class,
                        page -> assertThat(page.keys()).containsExactly(key));
    }

    /** Switches to single-leader mode and waits until one machine leads every partition. */
    private SimMachine singleLeader(int write) {
        script.operator.setSingleLeaderMode(write);
        script.awaitSettled();
        script.operator.setPaused(true);
        script.await(
                "one machine leads every partition",
                () -> script.cluster.machines.stream()
                        .anyMatch(
                                machine -> probe(machine).core().groups().led().size() == SimCluster.PARTITIONS));
        script.cluster.world.runForMillis(2_000);
        return script.leader(PARTITION);
    }

    private void put(SimMachine machine, ConsistencyLevel level) {
        assertThat(script.put(machine, key, "value", level)).isInstanceOf(Outcome.Applied.class);
    }

    private ReplicaProbe probe(SimMachine machine) {
        return new ReplicaProbe(script, machine, PARTITION);
    }
}
