package io.kvcluster.raft;

import static io.kvcluster.raft.ScriptedReplica.CONFIG;
import static io.kvcluster.raft.ScriptedReplica.ELECTION_TICKS;
import static io.kvcluster.raft.ScriptedReplica.THREE;
import static io.kvcluster.raft.ScriptedReplica.entries;
import static io.kvcluster.raft.ScriptedReplica.leader;
import static io.kvcluster.raft.ScriptedReplica.position;
import static io.kvcluster.raft.ScriptedReplica.stored;
import static io.kvcluster.raft.ScriptedReplica.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.raft.Message.ReplicaState;
import io.kvcluster.raft.ScriptedReplica.Output;
import io.kvcluster.testing.SourcePatch;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader's limits and its replication to followers that lag, differ or have lost data. */
class LeaderTest {
    private static final Effect OVERLOADED = new Effect.Refused(Effect.Refused.Cause.OVERLOADED);

    private static List<Long> resentAfter(Output output, String peer) {
        return output.sentTo(peer, Message.Append.class).stream()
                .filter(append -> !append.entries().isEmpty())
                .map(append -> append.previous().index())
                .toList();
    }

    @Test
    void uncommittedBytesLimitProposalsUntilTheyCommit() {
        ScriptedReplica a = leader("a", THREE);
        a.propose(CONFIG.maxUncommittedBytes() - 1);
        assertThat(a.propose(1).effects()).doesNotContain(OVERLOADED);
        assertThat(a.propose(1).effects()).containsExactly(OVERLOADED);

        a.acknowledge("b");
        assertThat(a.propose(1).effects()).doesNotContain(OVERLOADED);
    }

    @Test
    void uncommittedEntriesLimitProposals() {
        ScriptedReplica a = leader("a", THREE);
        for (int i = 0; i < CONFIG.maxUncommittedEntries(); i++) {
            assertThat(a.propose(1).effects()).doesNotContain(OVERLOADED);
        }
        assertThat(a.propose(1).effects()).containsExactly(OVERLOADED);
    }

    @Test
    void uncommittedEntriesOfEarlierTermsCountAgainstTheLimit() {
        List<Entry> log = List.of(new Entry(term(1), CONFIG.maxUncommittedBytes()));
        ScriptedReplica a = new ScriptedReplica("a", THREE, stored(term(1), log)).elect();

        assertThat(a.propose(1).effects()).containsExactly(OVERLOADED);
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "200, 2"})
    void appendsInFlightAreLimitedByNumberAndBytes(int bytes, long appends) {
        ScriptedReplica a = leader("a", THREE);

        assertThat(Stream.generate(() -> a.propose(bytes)).limit(5).flatMap(each -> resentAfter(each, "b").stream()))
                .hasSize((int) appends);
    }

    @Test
    void lagIsThatOfTheSlowestMember() {
        ScriptedReplica a = leader("a", THREE);
        a.propose(1, 1, 1);
        a.acknowledge("b");

        assertThat(a.raft.lag()).isEqualTo(3);
        assertThat(a.raft.durableIndex()).isEqualTo(4);
    }

    @Test
    void unacknowledgedEntriesAreResentAtOnceAfterALostLinkOrAChangeOfDiskSpace() {
        ScriptedReplica a = leader("a", THREE);
        a.propose(1);

        assertThat(resentAfter(a.step(new Event.LinkLost("b")), "b")).containsExactly(1L);
        assertThat(resentAfter(a.step(new Event.DisksFull(Set.of())), "c")).containsExactly(1L);
    }

    /** The leader has the terms 1 1 3 3 5 5, and the follower rejects the append after index 6. */
    @ParameterizedTest
    @CsvSource({"3, 3, 4", "2, 2, 1", "5, 2, 2", "4, 4, 3"})
    void aRejectionSkipsTheWholeConflictingTerm(long firstIndex, long election, long resumesAfter) {
        ScriptedReplica a = new ScriptedReplica("a", THREE, stored(term(5), entries(1, 1, 3, 3, 5, 5))).elect();

        Output output = a.receive(
                "b", new Message.Rejected(term(6), 6, position(firstIndex, election), 9, 0, ReplicaState.INITIAL));

        assertThat(resentAfter(output, "b")).containsExactly(resumesAfter);
    }

    @Test
    void anAcknowledgementFromBeforeADataLossCommitsNothing() {
        ScriptedReplica a = leader("a", THREE);
        a.propose(1);
        a.acknowledge("b", 0, new ReplicaState(1, false));

        a.acknowledge("b");

        assertThat(a.raft.commitIndex()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"NONE, 1", "UNRESPONSIVE, 3", "ANY, 4"})
    void compactionLeavesBehindOnlyTheMembersThatItMay(Event.LeftBehind leftBehind, long start) {
        ScriptedReplica a = leader("a", new RaftMembers(1, VoterSet.of("a", "b", "c", "d", "e")));
        a.propose(1, 1);
        a.ticks(ELECTION_TICKS + 1, "b", "c", "d");
        a.propose(1);
        a.acknowledge("b", "c");
        a.propose(1);

        a.step(new Event.Compact(5, leftBehind));

        assertThat(a.raft.start()).isEqualTo(position(start, 1));
    }

    @Test
    void theLogRetainsALimitedNumberOfAppliedEntries() {
        ScriptedReplica a = leader("a", THREE);
        for (int i = 0; i < 20; i++) {
            a.propose(1);
            a.acknowledge("b");
        }

        assertThat(a.raft.start()).isEqualTo(position(21 - CONFIG.retainedEntries(), 1));
    }

    @Test
    void aMemberThatNeedsCompactedEntriesIsAskedToCopyTheStateUntilItHas() {
        ScriptedReplica a = leader("a", THREE);
        a.propose(1, 1);
        a.acknowledge("b");
        a.step(new Event.Compact(3, Event.LeftBehind.ANY));
        Message.StateTransfer request = new Message.StateTransfer(term(1), position(3, 1), 0, true);

        assertThat(a.step(new Event.LinkLost("c")).sentTo("c", Message.StateTransfer.class))
                .containsExactly(request);
        assertThat(a.ticks(CONFIG.heartbeatTicks(), "b").sentTo("c", Message.StateTransfer.class))
                .containsExactly(request);

        a.acknowledge("c");
        assertThat(resentAfter(a.propose(1), "c")).containsExactly(3L);
    }

    @Test
    void aMemberMaySkipEntriesOnlyIfACommitQuorumHasThemWithoutAGap() {
        ScriptedReplica a = leader("a", THREE);
        a.propose(1, 1);
        a.receive("b", new Message.Appended(term(1), 3, 0, new Message.ReplicaState(0, true, true)));
        a.step(new Event.Compact(3, Event.LeftBehind.ANY));

        assertThat(a.step(new Event.LinkLost("c")).sentTo("c", Message.StateTransfer.class))
                .containsExactly(new Message.StateTransfer(term(1), position(3, 1), 0, false));
    }

    @Test
    void aLeaderWithAGapTransfersItsLeadership() {
        ScriptedReplica a = leader("a", THREE);
        a.acknowledge("b");
        a.step(new Event.Restoring(true));

        assertThat(a.ticks(CONFIG.heartbeatTicks(), "b").sentTo("b", Message.TimeoutNow.class))
                .isNotEmpty();
    }

    @Test
    @Tag("tier2")
    void plantedFaultsInTheRulesForGapsAreDetected() {
        String leader = "io.kvcluster.raft.Leader";

        assertThat(SourcePatch.replacing(leader, "hasQuorumWithRecords(place.index())", "true")
                        .apply(() -> catchThrowable(this::aMemberMaySkipEntriesOnlyIfACommitQuorumHasThemWithoutAGap)))
                .isInstanceOf(AssertionError.class);
        assertThat(SourcePatch.replacing(leader, "|| state.restoring;", ";")
                        .apply(() -> catchThrowable(this::aLeaderWithAGapTransfersItsLeadership)))
                .isInstanceOf(AssertionError.class);
    }

    /** An overloaded node drops large messages. While member c is lost, nothing commits until b has the entry. */
    @Test
    void anAppendIsResentAfterOneElectionTimeoutIfTheHeartbeatBehindItIsRejected() {
        ScriptedReplica a = leader("a", THREE);
        a.step(new Event.Congestion(4));
        a.propose(1 << 20);
        Message.Rejected heartbeat = new Message.Rejected(term(1), 2, LogPosition.START, 1, 0, ReplicaState.INITIAL);

        assertThat(resentAfter(a.receive("b", heartbeat), "b")).isEmpty();
        assertThat(resentAfter(a.ticks(ELECTION_TICKS), "b")).isEmpty();
        assertThat(resentAfter(a.ticks(1), "b")).containsExactly(1L);

        a.receive("b", heartbeat);
        assertThat(resentAfter(a.ticks(2 * ELECTION_TICKS), "b")).as("backoff").isEmpty();
        assertThat(resentAfter(a.ticks(1), "b")).containsExactly(1L);

        assertThat(resentAfter(a.ticks(8 * ELECTION_TICKS, "c"), "b"))
                .as("without a rejection, the third copy may just be slow")
                .isEmpty();
        assertThat(a.leads()).isTrue();
    }

    @Test
    void aLeaderRefusesVotesInItsTermAndReportsASecondLeader() {
        ScriptedReplica a = leader("a", THREE);

        assertThat(a.receive("b", new Message.Vote(term(1), position(9, 1))).sentTo("b", Message.VoteResponse.class))
                .containsExactly(new Message.VoteResponse(term(1), false, Evidence.COMPLETE));
        assertThatThrownBy(() -> a.receive("b", new Message.ConfirmLeader(term(1), 1, 0)))
                .hasMessage("two leaders, b and a in term 1.1, log 0@0.0..1@1.1, committed 1");
    }
}
