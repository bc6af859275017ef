package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.AnswerListener;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.raft.ConfirmAnswer;
import io.kvcluster.proto.raft.ConfirmRequest;
import io.kvcluster.raft.Term;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Sends the leadership checks for the reads of all groups on a loop. The checks for one peer are batched into one
 * message per event-loop iteration, so the cost per read falls as load rises.
 */
final class Confirmations {
    /** The first peer protocol version with batched checks. Older peers are queried by each group separately. */
    private static final int PROTOCOL = 7;

    /** Between one and two Raft ticks. After this timeout, the Raft core queries all members. */
    private static final long PATIENCE_NANOS = 75_000_000;

    /** Receives the result of one group's check. */
    interface Asker {
        /**
         * The peer followed this leader when it received the check.
         *
         * @param life the peer's data generation
         */
        void confirmed(String peer, long life);

        /** The peer does not follow this leader, or did not respond. */
        void unanswered(String peer);
    }

    private record Question(int partition, Term term, Asker asker) {}

    private final Loop loop;
    private final Clock clock;
    private final Peers peers;
    /** The checks of the current iteration, by peer. */
    private final Map<String, List<Question>> gathering = new HashMap<>();

    Confirmations(Loop loop, Clock clock, Peers peers) {
        this.loop = loop;
        this.clock = clock;
        this.peers = peers;
    }

    void ask(String peer, int partition, Term term, Asker asker) {
        if (peers.protocol(peer) < PROTOCOL) {
            asker.unanswered(peer);
            return;
        }
        List<Question> questions = gathering.computeIfAbsent(peer, _ -> new ArrayList<>());
        questions.add(new Question(partition, term, asker));
        if (questions.size() == 1) {
            loop.post(() -> send(peer)); // after the queued tasks, which may add more reads
        }
    }

    private void send(String peer) {
        List<Question> questions = Objects.requireNonNull(gathering.remove(peer));
        ConfirmRequest.Builder request = ConfirmRequest.newBuilder();
        for (Question question : questions) {
            request.addPartitions(question.partition())
                    .addRings(question.term().ring())
                    .addElections(question.term().election());
        }
        PeerMessage.Builder message = PeerMessage.newBuilder().setConfirmRequest(request);
        peers.ask(peer, message, loop, clock.nanos() + PATIENCE_NANOS, new AnswerListener() {
            @Override
            public void answered(PeerMessage answer) {
                ended(peer, questions, answer.getConfirmAnswer());
            }

            @Override
            public void failed(PeerFailure why) {
                ended(peer, questions, ConfirmAnswer.getDefaultInstance());
            }
        });
    }

    private void ended(String peer, List<Question> questions, ConfirmAnswer answer) {
        for (int i = 0; i < questions.size(); i++) {
            Question question = questions.get(i);
            long life = i < answer.getLivesCount() ? answer.getLives(i) : 0;
            if (life > 0) {
                question.asker().confirmed(peer, life - 1);
            } else {
                question.asker().unanswered(peer);
            }
        }
    }
}
