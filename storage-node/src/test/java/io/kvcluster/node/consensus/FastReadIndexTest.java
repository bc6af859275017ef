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
    private final List<String> heard = new ArrayList<>();
    private final FastReadIndex.Reader group = new FastReadIndex.Reader() {
        @Override
        public void mayRead(PendingRead read, long index) {
            heard.add("may read at " + index);
        }

        @Override
        public void fallBackToCore(PendingRead read, String silent) {
            heard.add("doubts, because of " + silent);
        }
    };
    private final PendingRead read = new PendingRead() {
        @Override
        public void ready() {}

        @Override
        public void failed() {}
    };

    private void step(Event event) {
        for (Effect effect : core.step(event)) {
            if (effect instanceof Effect.Persist persist) {
                step(new Event.Persisted(persist.number()));
            }
        }
    }

    private void says(String member, Message message) {
        step(new Event.Received(member, message));
    }

    @BeforeEach
    void aLeads() {
        while (core.leader() == null && core.term().election() == 0) {
            step(new Event.Tick());
            says("b", new Message.PreVoteResponse(TERM, true, Evidence.COMPLETE));
        }
        says("b", new Message.VoteResponse(TERM, true, Evidence.COMPLETE));
        assertThat(core.leader()).isEqualTo("a");
        assertThat(core.confirmers())
                .as("until an entry of its term is committed")
                .isNull();
        says("b", new Message.Appended(TERM, 1, 0, Message.ReplicaState.INITIAL));
        assertThat(core.confirmers()).hasSize(1);
    }

    private FastReadIndex question() {
        return new FastReadIndex(group, core, read, 1);
    }

    @Test
    void aReadWaitsForAYesAndSeesWhatWasCommittedWhenItCame() {
        FastReadIndex question = question();
        step(new Event.Propose(List.of(10)));
        says("b", new Message.Appended(TERM, 2, 0, Message.ReplicaState.INITIAL));
        assertThat(core.commitIndex()).isEqualTo(2);
        assertThat(heard).isEmpty();
        question.confirmed("b", 0);
        assertThat(heard).containsExactly("may read at 1");
    }

    @Test
    void aYesToALeaderOfAnEarlierTermIsNone() {
        FastReadIndex question = question();
        says("c", new Message.Append(new Term(1, 2), new LogPosition(1, TERM), List.of(), 1, 0, 0, 0));
        question.confirmed("b", 0);
        assertThat(heard).containsExactly("doubts, because of b");
    }

    @Test
    void aMemberThatLostItsRecordsMeanwhileDoesNotSpeakForWhatItWas() {
        question().confirmed("b", 1);
        assertThat(heard).containsExactly("doubts, because of b");
    }

    @Test
    void oneOfSeveralThatSaysNothingIsEnoughToDoubtOnce() {
        FastReadIndex question = new FastReadIndex(group, core, read, 2);
        question.confirmed("b", 0);
        question.notConfirmed("c");
        question.notConfirmed("b");
        assertThat(heard).containsExactly("doubts, because of c");
    }

    @Test
    void whenOneIsSilentTheCoreAsksEverybody() {
        step(new Event.ConfirmFailed("b"));
        assertThat(core.confirmers()).isNull();
        assertThat(core.step(new Event.Read(7)).stream().map(effect -> ((Effect.Send) effect).to()))
                .hasSameElementsAs(Set.of("b", "c"));
    }
}
