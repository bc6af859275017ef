package io.kvcluster.raft;

import static io.kvcluster.raft.ScriptedReplica.ELECTION_TICKS;
import static io.kvcluster.raft.ScriptedReplica.THREE;
import static io.kvcluster.raft.ScriptedReplica.entries;
import static io.kvcluster.raft.ScriptedReplica.leader;
import static io.kvcluster.raft.ScriptedReplica.position;
import static io.kvcluster.raft.ScriptedReplica.stored;
import static io.kvcluster.raft.ScriptedReplica.term;
import static io.kvcluster.raft.ScriptedReplica.withCommitQuorum;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.raft.Message.ReplicaState;
import io.kvcluster.raft.ScriptedReplica.Output;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who campaigns when, and which votes elect a leader after a data loss. */
class ElectionTest {
    /** Entries commit on one replica, so an election needs every vote. */
    private static final RaftMembers COMMIT_ON_ONE = withCommitQuorum(1);

    private static boolean startsPreVote(Output output) {
        return !output.recipientsOf(Message.PreVote.class).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "b, '', a b c, false",
        "a, '', a b c, true",
        "a, c,  a b c, false",
        "b, b,  a b c, true",
        "a, c,  a b d, true",
        "b, c,  a b d, false"
    })
    void afterAMembershipChangeThePreviousLeaderOrElseTheFirstVoterCampaigns(
            String self, String previousLeader, String voters, boolean campaigns) {
        ScriptedReplica replica = new ScriptedReplica(self, THREE);
        if (previousLeader.equals(self)) {
            replica.elect();
        } else if (!previousLeader.isEmpty()) {
            replica.receive(previousLeader, new Message.ConfirmLeader(term(1), 1, 0));
        }

        replica.step(new Event.MembershipChanged(new RaftMembers(2, VoterSet.of(voters.split(" ")))));

        assertThat(replica.raft.term()).isEqualTo(new Term(2, campaigns ? 1 : 0));
    }

    @Test
    void aChangeUnderTheSameEpochKeepsTheLeaderAndAppliesToQuorums() {
        ScriptedReplica a = leader("a", withCommitQuorum(3));
        a.propose(1);
        a.acknowledge("b");
        assertThat(a.raft.commitIndex()).isEqualTo(1);

        a.step(new Event.MembershipChanged(withCommitQuorum(3, "c")));

        assertThat(a.leads()).isTrue();
        assertThat(a.raft.commitIndex()).isEqualTo(2);
    }

    @Test
    void aVoteInTheCurrentTermIsDurableBeforeItIsSent() {
        ScriptedReplica b = new ScriptedReplica("b", THREE, stored(term(1), List.of()));
        b.stallDisk();

        Output output = b.receive("a", new Message.Vote(term(1), LogPosition.START));

        assertThat(output.effects()).singleElement().isInstanceOfSatisfying(Effect.Persist.class, write -> {
            assertThat(write.vote()).isEqualTo("a");
            assertThat(write.history().lastVotes()).isEqualTo(Map.of("a", term(1)));
        });
        assertThat(b.completeWrite().sentTo("a", Message.VoteResponse.class))
                .containsExactly(new Message.VoteResponse(term(1), true, Evidence.COMPLETE));
    }

    @Test
    void aPreVoteWithAnOlderLogMakesAReplicaCampaignOnItsNextTick() {
        ScriptedReplica b = new ScriptedReplica("b", THREE, stored(term(1), entries(1)));
        Message.PreVote stale = new Message.PreVote(term(2), LogPosition.START);

        b.receive("a", new Message.PreVote(term(2), position(1, 1)));
        assertThat(startsPreVote(b.ticks(1)))
                .as("after a pre-vote that it granted")
                .isFalse();
        b.receive("a", stale);
        assertThat(startsPreVote(b.ticks(1))).as("as a follower").isTrue();
        assertThat(startsPreVote(b.ticks(2))).isFalse();
        b.receive("a", stale);
        assertThat(startsPreVote(b.ticks(1))).as("during its own pre-vote").isTrue();
    }

    @Test
    void aPreVoteWithAnOlderLogDoesNotDisturbALeaderOrAnElection() {
        Message.PreVote stale = new Message.PreVote(term(3), LogPosition.START);
        ScriptedReplica follower = new ScriptedReplica("b", THREE, stored(term(1), entries(1)));
        follower.receive("c", new Message.ConfirmLeader(term(2), 1, 0));
        ScriptedReplica voter = new ScriptedReplica("b", THREE, stored(term(1), entries(1)));
        voter.receive("c", new Message.Vote(term(2), position(1, 1)));

        for (ScriptedReplica replica : List.of(follower, voter)) {
            replica.receive("a", stale);
            assertThat(startsPreVote(replica.ticks(ELECTION_TICKS))).isFalse();
        }
    }

    @Test
    void aTransferSkipsThePreVoteButDoesNotRestartAnElection() {
        ScriptedReplica b = new ScriptedReplica("b", THREE, stored(term(1), entries(1)));
        b.step(new Event.Campaign());

        b.receive("a", new Message.TimeoutNow(term(1)));
        assertThat(b.raft.term()).isEqualTo(term(2));
        b.receive("a", new Message.TimeoutNow(term(2)));
        assertThat(b.raft.term()).isEqualTo(term(2));
    }

    /** The voter c has lost data. Only a leader that was elected after a's last entry can have acknowledged more. */
    @ParameterizedTest
    @CsvSource({"b, 2, true", "c, 1, true", "c, 2, false", "c, 3, false"})
    void aReplicaWhoseVoteEveryElectionNeedsWinsUnlessAnIncompleteVoterMayHaveLed(
            String votedFor, long election, boolean wins) {
        VoterHistory history = new VoterHistory(0, null, Term.NONE, Map.of(votedFor, term(election)), 0);
        ScriptedReplica a =
                new ScriptedReplica("a", COMMIT_ON_ONE, stored(term(3), entries(2), ReplicaState.INITIAL, history));

        a.step(new Event.Campaign());
        a.receive("b", new Message.PreVoteResponse(term(4), true, Evidence.COMPLETE));
        a.receive("c", new Message.PreVoteResponse(term(4), true, Evidence.NONE));
        a.receive("b", new Message.VoteResponse(term(4), true, Evidence.COMPLETE));
        a.receive("c", new Message.VoteResponse(term(4), true, Evidence.NONE));

        assertThat(a.leads()).isEqualTo(wins);
    }

    @ParameterizedTest(name = "it held {0} entries, and has two")
    @CsvSource({"2, true", "3, false"})
    void anIncompleteReplicaWinsOnceItsLogIsAsLongAsBeforeTheLoss(long held, boolean wins) {
        VoterHistory history = new VoterHistory(1, position(held, 1), Term.NONE, Map.of(), 0);
        ScriptedReplica a =
                new ScriptedReplica("a", THREE, stored(term(1), entries(1, 1), new ReplicaState(2, false), history));

        a.campaign(Evidence.COMPLETE, "b");

        assertThat(a.leads()).isEqualTo(wins);
        assertThat(a.raft.isComplete()).isEqualTo(wins);
    }

    @Test
    void incompleteVotersElectNobodyWhoseVoteWasNotNeededOrWhoseVotesOfAnEarlierRingAreUnknown() {
        ScriptedReplica optional = new ScriptedReplica("a", THREE, stored(term(1), entries(1)));
        ScriptedReplica earlier = new ScriptedReplica(
                "a", new RaftMembers(2, COMMIT_ON_ONE.sets(), Set.of()), stored(term(1), entries(1)));

        for (ScriptedReplica a : List.of(optional, earlier)) {
            a.campaign(Evidence.NONE, "b", "c");
            assertThat(a.leads()).isFalse();
        }
    }

    /**
     * The replica a has an entry of ring 1, and no leader has been elected under the last ring when c loses its data.
     * A membership is a list of voter sets, each with its commit quorum.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the voters stay,                        a, abc1; abc1,            0, true",
        "the leader is complete,                 b, abc1; abc1; abc1,      0, true",
        "a move lowered the quorum,              b, abc2 abc1; abc1,       0, true",
        "a follower left,                        b, abd1 abc1; abc1,       0, true",
        "the leader lost its data,               c, abc1; abc1,            0, false",
        "the leader left,                        d, abd1 abc1; abc1,       0, false",
        "a ring in between did not need a,       b, abc1; abc2; abc1,      0, false",
        "a move may have rolled back in between, b, abc2 abc1; abc2 abc1; abc1, 0, false",
        "a recovery may have hidden a ring,      b, abc1; abc1,            2, false"
    })
    void aReplicaThatKnowsTheLeadersOfEarlierRingsWinsUnlessOneOfThemMayHaveMore(
            String name, String leader, String memberships, long recoveryEpoch, boolean wins) {
        String[] rings = memberships.split("; ");
        ScriptedReplica a = new ScriptedReplica("a", members(1, rings[0], 0));
        if (leader.equals("a")) {
            a.elect();
        } else {
            a.receive(leader, new Message.Vote(term(1), LogPosition.START));
            a.receive(leader, new Message.Append(term(1), LogPosition.START, entries(1), 0, 0, 0, 0));
        }
        assertThat(a.raft.last()).isEqualTo(position(1, 1));
        for (int i = 1; i < rings.length; i++) {
            a = a.restartedWith(members(i + 1, rings[i], recoveryEpoch));
            // A split vote, which must not erase the votes of earlier rings.
            a.receive("b", new Message.Vote(new Term(i + 1, 1), a.raft.last()));
        }

        a = a.restartedWith(members(rings.length, rings[rings.length - 1], recoveryEpoch));
        Term next = new Term(rings.length, 2);
        a.step(new Event.Campaign());
        a.receive("b", new Message.PreVoteResponse(next, true, Evidence.COMPLETE));
        a.receive("c", new Message.PreVoteResponse(next, true, Evidence.NONE));
        a.receive("b", new Message.VoteResponse(next, true, Evidence.COMPLETE));
        a.receive("c", new Message.VoteResponse(next, true, Evidence.NONE));

        assertThat(a.leads()).isEqualTo(wins);
    }

    private static RaftMembers members(long epoch, String sets, long recoveryEpoch) {
        List<VoterSet> parsed = Stream.of(sets.split(" "))
                .map(set -> new VoterSet(
                        List.of(set.substring(0, 3).split("")), Integer.parseInt(set.substring(3)), Set.of()))
                .toList();
        return new RaftMembers(epoch, parsed, Set.of(), recoveryEpoch);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void aForcedRecoveryLetsAReplicaLeadThatLostDataUnderAnEarlierRing(long lossEpoch, boolean leads) {
        VoterHistory history = new VoterHistory(lossEpoch, null, term(1), Map.of(), 0);
        ScriptedReplica a = new ScriptedReplica(
                "a",
                new RaftMembers(2, THREE.sets(), Set.of(), 2),
                stored(new Term(2, 0), List.of(), new ReplicaState(1, false), history));

        a.campaign(Evidence.LOSS_ACCEPTED, "b", "c");

        assertThat(a.leads()).isEqualTo(leads);
        assertThat(a.raft.isComplete()).isEqualTo(leads);
    }
}
