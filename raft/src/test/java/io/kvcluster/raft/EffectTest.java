package io.kvcluster.raft;

import static io.kvcluster.raft.ScriptedReplica.entries;
import static io.kvcluster.raft.ScriptedReplica.position;
import static io.kvcluster.raft.ScriptedReplica.term;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.raft.Message.ReplicaState;
import java.util.List;
import org.junit.jupiter.api.Test;

class EffectTest {
    private static Effect.Persist write(
            Term term, String vote, ReplicaState replica, VoterHistory history, LogPosition start) {
        return new Effect.Persist(1, term, vote, replica, history, start, 0, 1, List.of());
    }

    /** The host omits an unchanged hard state from its log, so a missed difference would lose a vote. */
    @Test
    void writesHaveTheSameHardStateIfOnlyTheirEntriesDiffer() {
        ReplicaState replica = ReplicaState.INITIAL;
        VoterHistory history = VoterHistory.EMPTY;
        LogPosition start = LogPosition.START;
        Effect.Persist write = write(term(1), "a", replica, history, start);

        assertThat(write.hasSameHardState(
                        new Effect.Persist(2, term(1), "a", replica, history, start, 3, 3, entries(1))))
                .isTrue();
        assertThat(List.of(
                        write(term(2), "a", replica, history, start),
                        write(term(1), null, replica, history, start),
                        write(term(1), "a", new ReplicaState(1, false), history, start),
                        write(term(1), "a", replica, history.votedFor("a", term(1)), start),
                        write(term(1), "a", replica, history, position(1, 1))))
                .noneMatch(write::hasSameHardState);
    }
}
