package io.kvcluster.node.coordinator;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.VersionAnswer;
import io.kvcluster.proto.peer.VersionQuestion;
import org.jspecify.annotations.Nullable;

/**
 * The first phase of a write at quorum or all. A majority reports its highest dot for the key, so that the new
 * timestamp exceeds that of every completed write.
 */
final class VersionQuery implements ReplicaRound.Request {
    private final QuorumWrite write;
    private final ReplicaSet replication;
    private final int needed;
    private final ReplicaRound round;
    private Context found = Context.EMPTY;

    VersionQuery(QuorumWrite write) {
        this.write = write;
        this.replication = write.replicaSet;
        this.needed = write.quorums.queried().versionQueryQuorum();
        this.round = new ReplicaRound(replication, this);
    }

    void start() {
        round.start(needed);
        evaluate();
    }

    void stop() {
        round.stop();
    }

    @Override
    public void sendTo(int replica) {
        replication.trace().requested(replication.name(replica), OperationTrace.Step.VERSION_QUESTION);
        if (replica == replication.self()) {
            replication
                    .local()
                    .queryVersion(write.key, replication.ring().epoch(), this::onVersion, why -> refused(replica, why));
        } else {
            queryPeer(replica);
        }
    }

    private void queryPeer(int replica) {
        PeerMessage.Builder message = replication
                .message()
                .setVersionQuestion(
                        VersionQuestion.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(write.key.bytes())));
        write.sendToReplica(replica, message, new PeerResponseListener() {
            @Override
            public void onResponse(PeerMessage response) {
                onPeerResponse(replica, response.getVersionAnswer());
            }

            @Override
            public void onFailure(PeerFailure why) {
                refused(replica, ReplicaSet.toRefusal(why));
            }
        });
    }

    private void onPeerResponse(int replica, VersionAnswer version) {
        Dot greatest;
        try {
            greatest = version.hasGreatest() ? PeerValueDecoder.dot(version.getGreatest()) : null;
        } catch (MalformedMessageException bad) {
            replication.unreadable(replica, bad);
            refused(replica, Refusal.CANNOT_SAY);
            return;
        }
        onVersion(greatest);
    }

    private void onVersion(@Nullable Dot greatest) {
        if (greatest != null) {
            found = found.with(greatest);
        }
        round.onResponse();
        evaluate();
    }

    private void refused(int replica, Refusal why) {
        if (why == Refusal.OWNED && write.isUnversioned()) {
            write.redirectToLeader();
            return;
        }
        if (Operation.isStale(why) && write.isUnversioned()) {
            write.awaitRing();
        }
        if (!write.isFinished()) {
            round.refused(replica);
            evaluate();
        }
    }

    private void evaluate() {
        if (!write.isUnversioned()) {
            return;
        }
        if (round.count() >= needed) {
            round.stop();
            write.onVersionsQueried(found);
        } else if (round.isHopeless() && !write.awaitsRing()) {
            write.finish(replication.notEnoughReplicas(needed, "respond to the version query"));
        }
    }
}
