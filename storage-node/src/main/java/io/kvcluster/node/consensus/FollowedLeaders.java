package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.proto.feed.ReplicaTerm;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.raft.ConfirmAnswer;
import io.kvcluster.proto.raft.ConfirmRequest;
import io.kvcluster.raft.Raft;
import io.kvcluster.raft.Term;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BinaryOperator;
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

    /** Twice the head's number for its own log, and one more for a shared one. */
    private final AtomicReferenceArray<@Nullable Published> terms;

    private record Published(List<Integer> partitions, ReplicaTerm term) {}

    FollowedLeaders(int partitions) {
        this.terms = new AtomicReferenceArray<>(2 * partitions);

        this.byPartition = new AtomicReferenceArray<>(partitions);
    }

    /** Called on the loop of a log's head after each Raft step. */
    @SuppressWarnings("ReferenceEquality") // a false mismatch only causes a redundant write
    void publish(int partition, Raft.@Nullable FollowedLeader leader) {
        if (byPartition.getPlain(partition) != leader) {
            byPartition.set(partition, leader);
        }
    }

    /** @param term null unless the replica is open and complete */
    void publishTerm(LogLayout log, @Nullable Term term, boolean leads) {
        int at = 2 * log.name.head() + (log.name.shared() ? 1 : 0);
        ReplicaTerm known = terms.getPlain(at) instanceof Published published ? published.term() : null;
        if (term == null) {
            terms.set(at, null);
        } else if (known == null
                || known.getElection() != term.election()
                || known.getRingEpoch() != term.epoch()
                || known.getLeads() != leads) {
            terms.set(
                    at,
                    new Published(
                            log.partitions,
                            ReplicaTerm.newBuilder()
                                    .setRingEpoch(term.epoch())
                                    .setElection(term.election())
                                    .setLeads(leads)
                                    .build()));
        }
    }

    /** By partition. One that is being handed over can be in two logs for a moment, and has the later term. Thread-safe. */
    List<ReplicaTerm> terms() {
        Map<Integer, ReplicaTerm> latest = new TreeMap<>();
        for (int i = 0; i < terms.length(); i++) {
            if (terms.get(i) instanceof Published log) {
                log.partitions()
                        .forEach(partition -> latest.merge(
                                partition,
                                log.term().toBuilder().setPartition(partition).build(),
                                BinaryOperator.maxBy(Comparator.comparingLong(ReplicaTerm::getRingEpoch))));
            }
        }
        return List.copyOf(latest.values());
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
