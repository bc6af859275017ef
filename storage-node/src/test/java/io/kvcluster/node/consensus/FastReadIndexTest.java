package io.kvcluster.node.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.raft.Effect;
import io.kvcluster.raft.Event;
import io.kvcluster.raft.Evidence;
import io.kvcluster.raft.LogPosition;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.PersistentState;
import io.kvcluster.raft.Raft;
import io.kvcluster.raft.RaftConfig;
import io.kvcluster.raft.RaftMembers;
import io.kvcluster.raft.Term;
import io.kvcluster.raft.VoterSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the host's ReadIndex path against a real Raft core that is the leader. */
class FastReadIndexTest {
    private static final Term TERM = new Term(1, 1);

    private final Raft core = new Raft(
            "a",
            RaftConfig.DEFAULT,
            new Random(1),
            new RaftMembers(1, VoterSet.of("a", "b", "c")),
            PersistentState.EMPTY);
    private final List<String> callbacks = new ArrayList<>();
    private final FastReadIndex.Reader group = new FastReadIndex.Reader() {
        @Override
        public void mayRead(long token, long index) {
            callbacks.add("may read at " + index);
        }

        @Override
        public void fallBackToCore(long token, String silent) {
            callbacks.add("doubts, because of " + silent);
        }
    };

    private void step(Event event) {
        for (Effect effect : core.step(event)) {
            if (effect instanceof Effect.Persist persist) {
                step(new Event.Persisted(persist.number()));
            }
        }
    }

    private void receive(String member, Message message) {
        step(new Event.Received(member, message));
    }

    @BeforeEach
    void electLeader() {
        while (core.leader() == null && core.term().election() == 0) {
            step(new Event.Tick());
            receive("b", new Message.PreVoteResponse(TERM, true, Evidence.COMPLETE));
        }
        receive("b", new Message.VoteResponse(TERM, true, Evidence.COMPLETE));
        assertThat(core.leader()).isEqualTo("a");
        assertThat(core.confirmers())
                .as("until an entry of its term is committed")
                .isNull();
        receive("b", new Message.Appended(TERM, 1, 0, Message.ReplicaState.INITIAL));
        assertThat(core.confirmers()).hasSize(1);
    }

    private FastReadIndex newReadIndex() {
        return new FastReadIndex(group, core, 1, 1);
    }

    @Test
    void aReadWaitsForConfirmationAndUsesTheCommitIndexAtItsArrival() {
        FastReadIndex question = newReadIndex();
        step(new Event.Propose(List.of(10)));
        receive("b", new Message.Appended(TERM, 2, 0, Message.ReplicaState.INITIAL));
        assertThat(core.commitIndex()).isEqualTo(2);
        assertThat(callbacks).isEmpty();
        question.confirmed("b", 0);
        assertThat(callbacks).containsExactly("may read at 1");
    }

    @Test
    void aConfirmationForAnEarlierTermDoesNotCount() {
        FastReadIndex question = newReadIndex();
        receive("c", new Message.Append(new Term(1, 2), new LogPosition(1, TERM), List.of(), 1, 0, 0, 0));
        question.confirmed("b", 0);
        assertThat(callbacks).containsExactly("doubts, because of b");
    }

    @Test
    void aConfirmationFromAReplicaThatLostDataDoesNotCount() {
        newReadIndex().confirmed("b", 1);
        assertThat(callbacks).containsExactly("doubts, because of b");
    }

    @Test
    void oneMissingConfirmationFallsBackToTheCoreOnce() {
        FastReadIndex question = new FastReadIndex(group, core, 1, 2);
        question.confirmed("b", 0);
        question.notConfirmed("c");
        question.notConfirmed("b");
        assertThat(callbacks).containsExactly("doubts, because of c");
    }

    @Test
    void theCoreQueriesAllFollowersAfterAFailedConfirmation() {
        step(new Event.ConfirmFailed("b"));
        assertThat(core.confirmers()).isNull();
        assertThat(core.step(new Event.Read(7)).stream().map(effect -> ((Effect.Send) effect).to()))
                .hasSameElementsAs(Set.of("b", "c"));
    }
}
