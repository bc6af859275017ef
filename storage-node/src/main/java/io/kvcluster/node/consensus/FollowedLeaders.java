package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerRequest;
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
    private final AtomicReferenceArray<Raft.@Nullable FollowedLeader> byPartition;

    FollowedLeaders(int partitions) {
        this.byPartition = new AtomicReferenceArray<>(partitions);
    }

    /** Called on the partition's loop after each Raft step. */
    @SuppressWarnings("ReferenceEquality") // a false mismatch only causes a redundant write
    void publish(int partition, Raft.@Nullable FollowedLeader leader) {
        if (byPartition.getPlain(partition) != leader) {
            byPartition.set(partition, leader);
        }
    }

    /** Thread-safe. */
    void serve(PeerRequest request) throws MalformedMessageException {
        ConfirmRequest check = request.message().getConfirmRequest();
        int groups = check.getPartitionsCount();
        if (check.getRingsCount() != groups || check.getElectionsCount() != groups) {
            throw new MalformedMessageException("leadership check for " + groups + " groups has "
                    + check.getRingsCount() + " ring epochs and " + check.getElectionsCount() + " election numbers");
        }
        ConfirmAnswer.Builder response = ConfirmAnswer.newBuilder();
        for (int i = 0; i < groups; i++) {
            Raft.FollowedLeader followed = of(check.getPartitions(i));
            if (followed != null
                    && followed.term().epoch() == check.getRings(i)
                    && followed.term().election() == check.getElections(i)
                    && followed.leader().equals(request.storeId())) {
                response.addLives(1 + followed.generation());
            } else {
                response.addLives(0);
            }
        }
        request.respond(PeerMessage.newBuilder().setConfirmAnswer(response));
    }

    private Raft.@Nullable FollowedLeader of(int partition) {
        return Integer.compareUnsigned(partition, byPartition.length()) < 0 ? byPartition.get(partition) : null;
    }
}
