package io.kvcluster.raft;

import static io.kvcluster.raft.ScriptedReplica.THREE;
import static io.kvcluster.raft.ScriptedReplica.entries;
import static io.kvcluster.raft.ScriptedReplica.leader;
import static io.kvcluster.raft.ScriptedReplica.position;
import static io.kvcluster.raft.ScriptedReplica.stored;
import static io.kvcluster.raft.ScriptedReplica.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.raft.Message.ReplicaState;
import io.kvcluster.raft.ScriptedReplica.Output;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a follower keeps, discards and acknowledges. */
class FollowerTest {
    private static Message.Append append(long election, LogPosition previous, List<Entry> entries, long commit) {
        return new Message.Append(term(election), previous, entries, commit, 0, 0, 0);
    }

    private static List<Long> matches(Output output, String leader) {
        return output.sentTo(leader, Message.Appended.class).stream()
                .map(Message.Appended::match)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"2, 3", "3, 0"})
    void onlyConflictingEntriesAreTruncated(long thirdElection, long truncateFrom) {
        ScriptedReplica b = new ScriptedReplica("b", THREE, stored(term(3), entries(1, 1, thirdElection)));

        Output output = b.receive("a", append(3, position(1, 1), entries(1, 3, 3), 0));

        assertThat(output.all(Effect.Persist.class))
                .extracting(Effect.Persist::truncateFrom)
                .containsExactly(truncateFrom);
        assertThat(b.raft.last()).isEqualTo(position(4, 3));
    }

    @Test
    void aCommittedEntryIsNeverTruncated() {
        ScriptedReplica b = new ScriptedReplica("b", THREE);
        b.receive("a", append(1, LogPosition.START, entries(1, 1), 2));

        assertThatThrownBy(() -> b.receive("c", append(2, position(1, 1), entries(2), 0)))
                .hasMessageStartingWith("cannot truncate committed entry 2");
    }

    @Test
    void theWriteOfATruncatedEntryDoesNotMakeItsReplacementDurable() {
        ScriptedReplica b = new ScriptedReplica("b", THREE);
        b.stallDisk();
        b.receive("a", append(1, LogPosition.START, entries(1, 1, 1), 0));
        b.receive("c", append(2, position(1, 1), entries(2), 0));

        assertThat(matches(b.completeWrite(), "c")).isEmpty();
        assertThat(b.raft.durableIndex()).isEqualTo(1);
        assertThat(matches(b.completeWrite(), "c")).containsExactly(2L);
    }

    @Test
    void aRepeatedAppendOfDurableEntriesDoesNotWaitForLaterWrites() {
        ScriptedReplica b = new ScriptedReplica("b", THREE);
        Message.Append first = append(1, LogPosition.START, entries(1), 0);
        b.receive("a", first);
        b.stallDisk();
        b.receive("a", append(1, position(1, 1), entries(1), 0));

        assertThat(matches(b.receive("a", first), "a")).containsExactly(1L);
    }

    @Test
    void aRejectionNamesTheFirstEntryOfTheConflictingTerm() {
        ScriptedReplica b = new ScriptedReplica("b", THREE, stored(term(3), entries(1, 2, 2, 2)));

        assertThat(b.receive("a", append(3, position(4, 3), List.of(), 0)).sentTo("a", Message.Rejected.class))
                .containsExactly(new Message.Rejected(term(3), 4, position(2, 2), 4, 0, ReplicaState.INITIAL));
    }

    @Test
    void aFollowerCompactsOnlyWhatEveryMemberHolds() {
        ScriptedReplica b = new ScriptedReplica("b", THREE);
        b.receive("a", new Message.Append(term(1), LogPosition.START, entries(1, 1, 1), 3, 0, 2, 0));

        b.step(new Event.Compact(3, Event.LeftBehind.NONE));
        assertThat(b.raft.start()).isEqualTo(position(2, 1));
        b.step(new Event.Compact(3, Event.LeftBehind.UNRESPONSIVE));
        assertThat(b.raft.start()).isEqualTo(position(3, 1));
    }

    @Test
    void entriesThatWereCompactedAreAcknowledged() {
        ScriptedReplica b = new ScriptedReplica("b", THREE);
        b.receive("a", append(1, LogPosition.START, entries(1, 1, 1), 3));
        b.step(new Event.Compact(3, Event.LeftBehind.ANY));

        assertThat(matches(b.receive("a", append(1, LogPosition.START, entries(1), 3)), "a"))
                .containsExactly(1L);
        assertThat(matches(b.receive("a", append(1, position(1, 1), entries(1, 1, 1), 3)), "a"))
                .containsExactly(4L);
    }

    @Test
    void aStateTransferIsAcknowledgedOnlyOnceTheNewLogStartIsDurable() {
        ScriptedReplica b = new ScriptedReplica("b", THREE, stored(term(2), entries(1, 1, 1, 1, 1, 1)));
        Message.StateTransfer request = new Message.StateTransfer(term(2), position(4, 2), 0, false);
        assertThat(b.receive("a", request).effects())
                .contains(new Effect.StartStateTransfer("a", position(4, 2), false));

        b.stallDisk();
        b.step(new Event.StateTransferred(position(4, 2)));
        assertThat(matches(b.receive("a", request), "a")).containsExactly(0L);
        b.completeWrite();
        assertThat(matches(b.receive("a", request), "a")).containsExactly(4L);
    }

    /** The recovery has lost entry 4. The new leader later reaches the same index with other entries. */
    @Test
    void aForcedRecoveryEndsAStateTransfer() {
        ScriptedReplica b = new ScriptedReplica("b", THREE, stored(term(1), entries(1)));
        b.receive("a", new Message.StateTransfer(term(1), position(4, 1), 0, false));
        Term recovered = new Term(2, 1);
        List<Entry> entry = List.of(new Entry(recovered, 1));

        b.step(new Event.MembershipChanged(new RaftMembers(2, THREE.sets(), Set.of(), 2)));
        b.receive("c", new Message.Append(recovered, position(1, 1), entry, 2, 0, 0, 0));
        b.step(new Event.StateTransferred(position(4, 1)));

        assertThat(b.raft.last()).isEqualTo(new LogPosition(2, recovered));
        assertThat(b.raft.commitIndex()).isEqualTo(2);
    }
}
