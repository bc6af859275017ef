package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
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
final class LeadershipChecks {
    /** Between one and two Raft ticks. After this timeout, the Raft core queries all members. */
    private static final long TIMEOUT_NANOS = 75_000_000;

    /** Receives the result of one group's check. */
    interface Listener {
        /**
         * The peer followed this leader when it received the check.
         *
         * @param life the peer's data generation
         */
        void confirmed(String peer, long life);

        /** The peer does not follow this leader, or did not respond. */
        void notConfirmed(String peer);
    }

    private record Check(int partition, Term term, Listener listener) {}

    private final Loop loop;
    private final Clock clock;
    private final Peers peers;
    /** The checks of the current iteration, by peer. */
    private final Map<String, List<Check>> pending = new HashMap<>();

    LeadershipChecks(Loop loop, Clock clock, Peers peers) {
        this.loop = loop;
        this.clock = clock;
        this.peers = peers;
    }

    void request(String peer, int partition, Term term, Listener listener) {
        List<Check> checks = pending.computeIfAbsent(peer, _ -> new ArrayList<>());
        checks.add(new Check(partition, term, listener));
        if (checks.size() == 1) {
            loop.post(() -> send(peer)); // after the queued tasks, which may add more reads
        }
    }

    private void send(String peer) {
        List<Check> checks = Objects.requireNonNull(pending.remove(peer));
        ConfirmRequest.Builder request = ConfirmRequest.newBuilder();
        for (Check check : checks) {
            request.addPartitions(check.partition())
                    .addRings(check.term().epoch())
                    .addElections(check.term().election());
        }
        PeerMessage.Builder message = PeerMessage.newBuilder().setConfirmRequest(request);
        peers.sendRequest(peer, message, loop, clock.nanos() + TIMEOUT_NANOS, new PeerResponseListener() {
            @Override
            public void onResponse(PeerMessage response) {
                complete(peer, checks, response.getConfirmAnswer());
            }

            @Override
            public void onFailure(PeerFailure why) {
                complete(peer, checks, ConfirmAnswer.getDefaultInstance());
            }
        });
    }

    private void complete(String peer, List<Check> checks, ConfirmAnswer response) {
        for (int i = 0; i < checks.size(); i++) {
            Check check = checks.get(i);
            long generation = i < response.getLivesCount() ? response.getLives(i) : 0;
            if (generation > 0) {
                check.listener().confirmed(peer, generation - 1);
            } else {
                check.listener().notConfirmed(peer);
            }
        }
    }
}
