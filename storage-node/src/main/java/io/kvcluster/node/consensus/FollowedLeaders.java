package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.raft.ConfirmAnswer;
import io.kvcluster.proto.raft.ConfirmRequest;
import io.kvcluster.raft.Raft;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the leader that each local replica follows, so that leadership checks are served directly on the network
 * thread.
 *
 * <p><b>Must</b>: a change is published here before any message that depends on it, in particular a vote, leaves the
 * node.
 */
final class FollowedLeaders {
    private final AtomicReferenceArray<Raft.@Nullable Followed> byPartition;

    FollowedLeaders(int partitions) {
        this.byPartition = new AtomicReferenceArray<>(partitions);
    }

    /** Called on the partition's loop after each Raft step. */
    @SuppressWarnings("ReferenceEquality") // a false mismatch only causes a redundant write
    void follows(int partition, Raft.@Nullable Followed leader) {
        if (byPartition.getPlain(partition) != leader) {
            byPartition.set(partition, leader);
        }
    }

    /** Thread-safe. */
    void serve(PeerRequest request) throws UnreadableException {
        ConfirmRequest question = request.message().getConfirmRequest();
        int groups = question.getPartitionsCount();
        if (question.getRingsCount() != groups || question.getElectionsCount() != groups) {
            throw new UnreadableException("leadership check for " + groups + " groups has " + question.getRingsCount()
                    + " ring epochs and " + question.getElectionsCount() + " election numbers");
        }
        ConfirmAnswer.Builder answer = ConfirmAnswer.newBuilder();
        for (int i = 0; i < groups; i++) {
            Raft.Followed followed = of(question.getPartitions(i));
            if (followed != null
                    && followed.term().ring() == question.getRings(i)
                    && followed.term().election() == question.getElections(i)
                    && followed.leader().equals(request.storeId())) {
                answer.addLives(1 + followed.life());
            } else {
                answer.addLives(0);
            }
        }
        request.answer(PeerMessage.newBuilder().setConfirmAnswer(answer));
    }

    private Raft.@Nullable Followed of(int partition) {
        return Integer.compareUnsigned(partition, byPartition.length()) < 0 ? byPartition.get(partition) : null;
    }
}
