package io.kvcluster.raft;

import static io.kvcluster.raft.ScriptedReplica.CONFIG;
import static io.kvcluster.raft.ScriptedReplica.ELECTION_TICKS;
import static io.kvcluster.raft.ScriptedReplica.THREE;
import static io.kvcluster.raft.ScriptedReplica.leader;
import static io.kvcluster.raft.ScriptedReplica.stored;
import static io.kvcluster.raft.ScriptedReplica.term;
import static io.kvcluster.raft.ScriptedReplica.withCommitQuorum;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.raft.Message.ReplicaState;
import io.kvcluster.raft.ScriptedReplica.Output;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a leader gives up its office, and to whom. */
class LeadershipTransferTest {
    private static final RaftMembers A_LEAVES =
            new RaftMembers(1, List.of(VoterSet.of("a", "b", "c"), VoterSet.of("b", "c", "d")), Set.of());

    private static List<String> successors(Output output) {
        return output.recipientsOf(Message.TimeoutNow.class);
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 10", "1, 1, 100", "1, 2, 200"})
    void leadershipReturnsToTheFirstReplicaAfterADelay(int earlierElections, int timeoutFactor, int delay) {
        ScriptedReplica b = new ScriptedReplica("b", THREE, stored(term(earlierElections), List.of()));
        b.step(new Event.Congestion(timeoutFactor));
        b.ticks(3);
        b.elect().acknowledgedByAll();

        assertThat(successors(b.ticks(delay - 1, "a", "c"))).isEmpty();
        assertThat(successors(b.ticks(1, "a", "c"))).containsExactly("a");
    }

    @Test
    void theFirstReplicaKeepsLeadership() {
        assertThat(successors(leader("a", THREE).ticks(200, "b", "c"))).isEmpty();
    }

    @Test
    void aSilentFirstReplicaIsNotReplacedByTheNextOne() {
        assertThat(successors(leader("c", THREE).ticks(200, "b"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 0, true", "2, 1, false"})
    void aFirstReplicaThatLagsOrIsIncompleteDoesNotBlockProposals(long match, long generation, boolean complete) {
        ScriptedReplica b = leader("b", THREE);
        b.propose(1);
        for (int tick = 0; tick < ELECTION_TICKS + 1; tick++) {
            b.acknowledge("a", match, new ReplicaState(generation, complete));
            b.ticks(1, "c");
        }

        assertThat(b.propose(1).all(Effect.Refused.class)).isEmpty();
    }

    @Test
    void aLeavingLeaderTransfersAtOnceEvenToAFullDisk() {
        ScriptedReplica a = leader("a", A_LEAVES);
        a.step(new Event.DisksFull(Set.of("b")));

        assertThat(successors(a.ticks(1))).containsExactly("b");
    }

    @Test
    void aLeavingLeaderSkipsAMemberThatLags() {
        ScriptedReplica a = leader("a", A_LEAVES);
        a.propose(1);
        a.acknowledge("c", "d");

        assertThat(successors(a.ticks(1))).containsExactly("c");
    }

    @ParameterizedTest
    @CsvSource({
        "a b c,     a, a,     1,  b",
        "a b c d e, a, a b,   1,  c",
        "a b c,     a, a b,   20, ''",
        "a b c,     b, a,     20, ''",
        "a b c,     b, a b,   9,  ''",
        "a b c,     b, a b,   10, a"
    })
    void aFullDiskLeadsOnlyIfTheOthersCannotCommit(
            String voters, String self, String full, int ticks, String successor) {
        ScriptedReplica replica = leader(self, new RaftMembers(1, VoterSet.of(voters.split(" "))));
        replica.step(new Event.DisksFull(Set.of(full.split(" "))));
        String[] peers =
                Stream.of(voters.split(" ")).filter(each -> !each.equals(self)).toArray(String[]::new);

        assertThat(String.join(" ", successors(replica.ticks(ticks, peers)))).isEqualTo(successor);
    }

    @Test
    void aFailedTransferBlocksProposalsForOneTimeoutAndIsRepeatedAfterTheDelay() {
        ScriptedReplica b = leader("b", THREE);
        assertThat(successors(b.ticks(ELECTION_TICKS, "a", "c"))).containsExactly("a");

        b.ticks(ELECTION_TICKS, "a", "c");
        assertThat(b.propose(1).effects()).containsExactly(new Effect.Refused(Effect.Refused.Cause.NOT_THE_LEADER));
        b.ticks(1, "a", "c");
        assertThat(b.propose(1).all(Effect.Refused.class)).isEmpty();

        assertThat(successors(b.ticks(CONFIG.preferredLeaderDelayTicks() - 1, "a", "c")))
                .isEmpty();
        assertThat(successors(b.ticks(1, "a", "c"))).containsExactly("a");
    }

    @Test
    void aTransferIsIgnoredIfTheElectionCouldNotFinish() {
        ScriptedReplica a = leader("a", withCommitQuorum(1));
        a.ticks(ELECTION_TICKS + 1, "b");
        assertThat(successors(a.step(new Event.TransferLeadership("b")))).isEmpty();

        a.acknowledge("c");
        assertThat(successors(a.step(new Event.TransferLeadership("b")))).containsExactly("b");
    }

    @ParameterizedTest
    @CsvSource({"2, b c, false", "2, b, true", "1, b c, true", "3, b c, true"})
    void aLeaderWithAStalledDiskStepsDownOnlyIfTheOthersCanElectAndCommit(
            int commitQuorum, String responding, boolean stays) {
        ScriptedReplica a = leader("a", withCommitQuorum(commitQuorum));
        a.stallDisk();
        a.propose(1);

        a.ticks(4 * ELECTION_TICKS, responding.split(" "));
        assertThat(a.leads()).isTrue();
        a.ticks(1, responding.split(" "));
        assertThat(a.leads()).isEqualTo(stays);
    }
}
