package io.kvcluster.node.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.raft.Effect;
import io.kvcluster.raft.Event;
import io.kvcluster.raft.Evidence;
import io.kvcluster.raft.Members;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.Place;
import io.kvcluster.raft.Raft;
import io.kvcluster.raft.RaftConfig;
import io.kvcluster.raft.Stored;
import io.kvcluster.raft.Term;
import io.kvcluster.raft.VoterSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A real core that leads, and what members say when the host asks them for a read. */
class ReadQuestionTest {
    private static final Term TERM = new Term(1, 1);

    private final Raft core = new Raft(
            "a", RaftConfig.DEFAULT, new Random(1), new Members(1, VoterSet.of("a", "b", "c")), Stored.NOTHING);
    private final List<String> heard = new ArrayList<>();
    private final ReadQuestion.Reader group = new ReadQuestion.Reader() {
        @Override
        public void mayRead(ReadPoint read, long index) {
            heard.add("may read at " + index);
        }

        @Override
        public void doubts(ReadPoint read, String silent) {
            heard.add("doubts, because of " + silent);
        }
    };
    private final ReadPoint read = new ReadPoint() {
        @Override
        public void reached() {}

        @Override
        public void lost() {}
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
            says("b", new Message.PreVoteAnswer(TERM, true, Evidence.COMPLETE));
        }
        says("b", new Message.VoteAnswer(TERM, true, Evidence.COMPLETE));
        assertThat(core.leader()).isEqualTo("a");
        assertThat(core.confirmers())
                .as("until an entry of its term is committed")
                .isNull();
        says("b", new Message.Appended(TERM, 1, 0, Message.Replica.SOUND));
        assertThat(core.confirmers()).hasSize(1);
    }

    private ReadQuestion question() {
        return new ReadQuestion(group, core, read, 1);
    }

    @Test
    void aReadWaitsForAYesAndSeesWhatWasCommittedWhenItCame() {
        ReadQuestion question = question();
        step(new Event.Propose(List.of(10)));
        says("b", new Message.Appended(TERM, 2, 0, Message.Replica.SOUND));
        assertThat(core.commit()).isEqualTo(2);
        assertThat(heard).isEmpty();
        question.confirmed("b", 0);
        assertThat(heard).containsExactly("may read at 1");
    }

    @Test
    void aYesToALeaderOfAnEarlierTermIsNone() {
        ReadQuestion question = question();
        says("c", new Message.Append(new Term(1, 2), new Place(1, TERM), List.of(), 1, 0, 0, 0));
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
        ReadQuestion question = new ReadQuestion(group, core, read, 2);
        question.confirmed("b", 0);
        question.unanswered("c");
        question.unanswered("b");
        assertThat(heard).containsExactly("doubts, because of c");
    }

    @Test
    void whenOneIsSilentTheCoreAsksEverybody() {
        step(new Event.Silent("b"));
        assertThat(core.confirmers()).isNull();
        assertThat(core.step(new Event.Read(7)).stream().map(effect -> ((Effect.Send) effect).to()))
                .hasSameElementsAs(Set.of("b", "c"));
    }
}
