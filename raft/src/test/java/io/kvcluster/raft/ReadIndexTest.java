package io.kvcluster.raft;

import static io.kvcluster.raft.ScriptedReplica.CONFIG;
import static io.kvcluster.raft.ScriptedReplica.ELECTION_TICKS;
import static io.kvcluster.raft.ScriptedReplica.THREE;
import static io.kvcluster.raft.ScriptedReplica.leader;
import static io.kvcluster.raft.ScriptedReplica.stored;
import static io.kvcluster.raft.ScriptedReplica.term;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.raft.Message.ReplicaState;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Leadership checks for reads, by the core and by the host. */
class ReadIndexTest {
    private static final Message.Append HEARTBEAT =
            new Message.Append(term(1), LogPosition.START, List.of(), 0, 0, 0, 0);

    @Test
    void aLeaderServesReadsOnceAnEntryOfItsTermIsCommitted() {
        ScriptedReplica a = new ScriptedReplica("a", THREE);
        assertThat(a.raft.servesReads()).isFalse();
        assertThat(a.raft.confirmers()).isNull();

        a.elect();
        assertThat(a.raft.servesReads()).isFalse();
        assertThat(a.raft.confirmers()).isNull();

        a.acknowledge("b");
        assertThat(a.raft.servesReads()).isTrue();
        assertThat(a.raft.confirmers()).containsExactly("b");
    }

    @Test
    void aConfirmerIsReplacedAfterTwoMissedHeartbeats() {
        ScriptedReplica a = leader("a", THREE);

        a.ticks(2 * CONFIG.heartbeatTicks(), "c");
        assertThat(a.raft.confirmers()).containsExactly("b");
        a.ticks(1, "c");
        assertThat(a.raft.confirmers()).containsExactly("c");
    }

    @Test
    void afterAFailedCheckReadsQueryAllMembersUntilTheNextTick() {
        ScriptedReplica a = leader("a", THREE);

        a.step(new Event.ConfirmFailed("b"));
        assertThat(a.raft.confirmers()).isNull();
        a.ticks(1);
        assertThat(a.raft.confirmers()).containsExactly("b");
    }

    @Test
    void aConfirmationCountsOnlyForTheCurrentTermAndDataGeneration() {
        ScriptedReplica a = leader("a", THREE);
        a.acknowledge("b", 1, new ReplicaState(2, true));

        assertThat(a.raft.isFollowedBy("b", term(1), 2)).isTrue();
        assertThat(a.raft.isFollowedBy("b", term(1), 1)).isFalse();
        assertThat(a.raft.isFollowedBy("b", term(0), 2)).isFalse();

        a.ticks(ELECTION_TICKS + 1);
        assertThat(a.raft.isFollowedBy("b", term(1), 2))
                .as("after stepping down")
                .isFalse();
    }

    @Test
    void aDeposedLeaderFailsTheReadsInFlightAndThoseThatWaitForARound() {
        ScriptedReplica a = leader("a", THREE);
        assertThat(Stream.of(1L, 2L, 3L)
                        .flatMap(token ->
                                a.step(new Event.Read(token)).sentTo("b", Message.ConfirmLeader.class).stream()))
                .extracting(Message.ConfirmLeader::round)
                .containsExactly(1L, 2L);

        assertThat(a.receive("b", new Message.StaleTerm(term(2))).effects())
                .contains(new Effect.ReadsFailed(List.of(1L, 2L, 3L)));
    }

    @Test
    void theHostMayConfirmALeaderOnlyOnceItsTermIsDurable() {
        ScriptedReplica b = new ScriptedReplica("b", THREE);
        b.ticks(1);
        assertThat(b.raft.followed()).isNull();

        b.stallDisk();
        b.receive("a", HEARTBEAT);
        assertThat(b.raft.followed()).isNull();
        b.completeWrite();
        Raft.FollowedLeader followed = b.raft.followed();
        assertThat(followed).isEqualTo(new Raft.FollowedLeader("a", term(1), 0));

        b.receive("a", HEARTBEAT);
        assertThat(b.raft.followed()).isSameAs(followed);
        b.receive("a", new Message.ConfirmLeader(term(2), 1, 0));
        b.completeWrite();
        assertThat(b.raft.followed()).isEqualTo(new Raft.FollowedLeader("a", term(2), 0));
    }

    @Test
    void theHostConfirmsNothingForALeaderOrAnIncompleteFollower() {
        assertThat(leader("a", THREE).raft.followed()).isNull();

        ScriptedReplica b = new ScriptedReplica(
                "b", THREE, stored(term(1), List.of(), new ReplicaState(3, false), VoterHistory.EMPTY));
        b.receive("a", HEARTBEAT);
        assertThat(b.raft.followed()).isNull();

        b.receive("a", new Message.Append(term(1), LogPosition.START, List.of(), 0, 0, 0, 3));
        assertThat(b.raft.followed()).isEqualTo(new Raft.FollowedLeader("a", term(1), 3));
    }
}
