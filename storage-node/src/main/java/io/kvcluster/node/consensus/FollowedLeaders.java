package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.proto.feed.ReplicaTerm;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.raft.ConfirmAnswer;
import io.kvcluster.proto.raft.ConfirmRequest;
import io.kvcluster.raft.Raft;
import io.kvcluster.raft.Term;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the leader that each local replica follows, so that leadership checks are served directly on the network
 * thread. It also publishes each replica's term, for the barriers of backups.
 *
 * <p><b>Must</b>: a change is published here before any message that depends on it, in particular a vote, leaves the
 * node.
 */
final class FollowedLeaders {
    private final AtomicReferenceArray<Raft.@Nullable FollowedLeader> byPartition;

    private final AtomicReferenceArray<@Nullable ReplicaTerm> terms;

    FollowedLeaders(int partitions) {
        this.terms = new AtomicReferenceArray<>(partitions);
        this.byPartition = new AtomicReferenceArray<>(partitions);
    }

    /** Called on the partition's loop after each Raft step. */
    @SuppressWarnings("ReferenceEquality") // a false mismatch only causes a redundant write
    void publish(int partition, Raft.@Nullable FollowedLeader leader) {
        if (byPartition.getPlain(partition) != leader) {
            byPartition.set(partition, leader);
        }
    }

    /** @param term null unless the replica is open and complete */
    void publishTerm(int partition, @Nullable Term term, boolean leads) {
        ReplicaTerm known = terms.getPlain(partition);
        if (term == null) {
            terms.set(partition, null);
        } else if (known == null
                || known.getElection() != term.election()
                || known.getRingEpoch() != term.epoch()
                || known.getLeads() != leads) {
            terms.set(
                    partition,
                    ReplicaTerm.newBuilder()
                            .setPartition(partition)
                            .setRingEpoch(term.epoch())
                            .setElection(term.election())
                            .setLeads(leads)
                            .build());
        }
    }

    /** Thread-safe. */
    List<ReplicaTerm> terms() {
        return IntStream.range(0, terms.length())
                .mapToObj(terms::get)
                .filter(Objects::nonNull)
                .toList();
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
