package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.StrongScript.applied;
import static io.kvcluster.node.simulation.StrongScript.core;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.proto.raft.GroupHeartbeats;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Raft groups without requests: their messages, their failover, and the first request of a dormant one. */
class IdleGroupsTest {
    private static final int SECONDS = 3;

    /** Each of the six directions has one batch of heartbeats and responses every 150 ms. */
    private static final int BATCHES = 6 * SECONDS * 1_000 / 150;

    /** Less than one retry interval of a coordinator. */
    private static final long ONE_ELECTION_MILLIS = 45;

    private static StrongScript idle() {
        StrongScript strong = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
        strong.put(strong.key, "old");
        strong.runForMillis(2_000);
        return strong;
    }

    private static List<Long> elections(StrongScript strong) {
        return strong.replicas().stream()
                .map(machine -> core(machine).groups().report().electionsWon())
                .toList();
    }

    /** The types of the Raft messages of some seconds, in which no group may change its leader. */
    private static List<BodyCase> raftMessages(StrongScript strong) {
        List<Long> before = elections(strong);
        List<PeerMessage> messages = new ArrayList<>();
        strong.script.cluster.network.edit((_, _, frame) -> {
            messages.addAll(frame.getMessagesList());
            return frame;
        });
        strong.runForMillis(SECONDS * 1_000);
        strong.script.cluster.network.edit((_, _, frame) -> frame);
        assertThat(elections(strong)).as("elections won").isEqualTo(before);
        assertThat(strong.script.cluster.violation()).isEmpty();
        return messages.stream()
                .filter(message -> message.hasGroupMessage() || message.hasGroupHeartbeats())
                .map(PeerMessage::getBodyCase)
                .toList();
    }

    @Test
    void allGroupsShareOneMessagePerPeerAndHeartbeat() {
        assertThat(raftMessages(idle()))
                .containsOnly(BodyCase.GROUP_HEARTBEATS)
                .hasSizeBetween(BATCHES - 6, BATCHES + 6);
    }

    @Test
    void aMemberWithMoreLoopsReceivesEveryHeartbeat() {
        StrongScript strong = idle();
        SimMachine follower = strong.followers().getFirst();
        strong.takeDown(follower);
        follower.loops = 2;
        follower.staysCold = true; // It only follows, so all batches span both of its loops.
        follower.bringOnline();
        strong.runForMillis(2_000);

        assertThat(raftMessages(strong)).containsOnly(BodyCase.GROUP_HEARTBEATS);
        assertThat(core(follower).groups().report().leaderless()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "8, 1", "-1, 1"})
    void aMalformedBatchIsCountedAndIgnored(int partition, int partitions) {
        StrongScript strong = idle();
        SimMachine follower = strong.followers().getFirst();
        GroupHeartbeats.Builder bad = GroupHeartbeats.newBuilder().addMessages(ByteString.EMPTY);
        IntStream.range(0, partitions).forEach(_ -> bad.addPartitions(partition));
        PeerMessage message = PeerMessage.newBuilder()
                .setDeadlineMillis(1_000)
                .setGroupHeartbeats(bad)
                .build();
        strong.script.cluster.network.edit((_, to, frame) -> to.equals(follower.name) ? with(frame, message) : frame);

        strong.runForMillis(1_000);

        assertThat(core(follower).peers().counters().messagesMalformed.sum()).isPositive();
        strong.put(strong.key, "new");
    }

    private static PeerFrame with(PeerFrame frame, PeerMessage message) {
        return frame.getMessagesCount() == 0
                ? frame
                : frame.toBuilder().addMessages(message).build();
    }

    enum Failure {
        KILLED,
        RESTARTED,
        PAUSED,
        PARTITIONED,
        CANNOT_SEND,
        CANNOT_RECEIVE
    }

    /**
     * A broken connection is noticed on the next tick of 50 ms. Otherwise the first follower waits for up to 14 ticks: the
     * election timeout, its stagger and its jitter. The election itself takes less than another tick.
     */
    @ParameterizedTest
    @CsvSource({
        "KILLED, 100",
        "RESTARTED, 750",
        "PAUSED, 750",
        "PARTITIONED, 750",
        "CANNOT_SEND, 750",
        "CANNOT_RECEIVE, 750"
    })
    @Tag("tier2")
    void anIdleGroupReplacesItsLeaderAndBecomesQuietAgain(Failure failure, long maxMillis) {
        StrongScript strong = idle();
        SimMachine leader = strong.leader();
        List<SimMachine> followers = strong.followers();
        switch (failure) {
            case KILLED -> leader.kill();
            case RESTARTED -> {
                leader.kill();
                leader.boot();
            }
            case PAUSED -> leader.pause();
            case PARTITIONED -> strong.script.cut(leader, followers);
            case CANNOT_SEND ->
                followers.forEach(each -> strong.script.cluster.network.partitionOneWay(leader.name, each.name));
            case CANNOT_RECEIVE ->
                followers.forEach(each -> strong.script.cluster.network.partitionOneWay(each.name, leader.name));
        }

        long millis = strong.millisUntil(
                "another replica leads",
                () -> followers.stream().anyMatch(each -> each.leads(StrongScript.PARTITION))
                        || (failure == Failure.RESTARTED && leader.leads(StrongScript.PARTITION)));

        assertThat(millis).isLessThanOrEqualTo(maxMillis);
        strong.runForMillis(100);
        applied(strong.script.put(followers.getFirst(), strong.key, "new", ConsistencyLevel.STRONG));
        strong.script.heal();
        leader.resume();
        leader.boot();
        strong.runForMillis(14_000);
        assertThat(strong.leader()).isSameAs(leader);
        assertThat(strong.get(strong.key)).containsExactly("new");
        assertThat(raftMessages(strong)).containsOnly(BodyCase.GROUP_HEARTBEATS);
    }

    private static MoveScript fresh() {
        MoveScript script = new MoveScript(3, 3, 2, 2, NodeSetup.DEFAULT);
        script.awaitSettled();
        script.cluster.world.runForMillis(1_000);
        applied(script.put(script.cluster.machines.getFirst(), script.keyOf(0), "old", ConsistencyLevel.ALL));
        return script;
    }

    private static long millisOf(MoveScript script, Runnable request) {
        long start = script.cluster.world.nanos();
        request.run();
        return (script.cluster.world.nanos() - start) / 1_000_000;
    }

    @Test
    void theFirstWriteOfAGroupWaitsOnlyForItsElection() {
        MoveScript script = fresh();
        SimMachine coordinator = script.cluster.machines.getFirst();
        assertThat(core(coordinator).groups().health().usesRaft()).isFalse();

        assertThat(IntStream.range(0, SimCluster.PARTITIONS)
                        .mapToLong(partition -> millisOf(
                                script,
                                () -> applied(script.put(
                                        coordinator, script.keyOf(partition), "new", ConsistencyLevel.STRONG))))
                        .max()
                        .orElseThrow())
                .isLessThan(ONE_ELECTION_MILLIS);
    }

    /** The home partition elects first, and then all others at once. */
    @Test
    void theFirstTransactionElectsTheLeadersOfItsPartitionsTogether() {
        MoveScript script = fresh();
        SimMachine coordinator = script.cluster.machines.getFirst();
        Transaction txn = new Transaction(
                List.of(),
                IntStream.range(0, SimCluster.PARTITIONS)
                        .<Transaction.Operation>mapToObj(
                                partition -> new Transaction.Put(script.keyOf(partition), new byte[1], 0, false))
                        .toList());
        Command command = new Command.Txn(
                txn, RequestContexts.of(ConsistencyLevel.STRONG, coordinator.clock.nanos() + 5_000_000_000L));

        long millis = millisOf(
                script, () -> assertThat(script.outcome(coordinator, command)).isInstanceOf(Outcome.Committed.class));

        assertThat(millis).isLessThan(2 * ONE_ELECTION_MILLIS);
    }
}
