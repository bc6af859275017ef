package io.kvcluster.node.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.proto.raft.GroupState;
import io.kvcluster.raft.Effect;
import io.kvcluster.raft.LogPosition;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.Term;
import io.kvcluster.raft.VoterHistory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PersistedGroupTest {
    private static final Term TERM = new Term(10, 1);
    private static final VoterHistory HISTORY =
            new VoterHistory(0, null, new Term(2, 5), Map.of("b", new Term(7, 1), "c", TERM), 7);

    @Test
    void theVoterHistorySurvivesARestart() throws Exception {
        assertThat(reopened().stored().history()).isEqualTo(HISTORY);
    }

    @Test
    void aReplicaThatMayHaveLostVotesNoLongerKnowsTheEarlierLeaders() throws Exception {
        assertThat(reopened().withUnknownLoss(10, 10, 0).stored().history().neededSince())
                .isZero();
    }

    private static PersistedGroup reopened() throws Exception {
        Effect.Persist write = new Effect.Persist(
                1, TERM, "c", Message.ReplicaState.INITIAL, HISTORY, LogPosition.START, 0, 1, List.of());
        byte[] state =
                PersistedGroup.state(write, GroupState.getDefaultInstance()).toByteArray();
        return PersistedGroup.of(new RaftLog.Recovered<>(state, false, 1, List.of(), 0, null));
    }
}
