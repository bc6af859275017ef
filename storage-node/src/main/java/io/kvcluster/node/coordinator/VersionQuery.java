package io.kvcluster.node.coordinator;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.AnswerListener;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.Received;
import io.kvcluster.node.peer.UnreadableException;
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
final class VersionQuery implements ReplicaRound.Question {
    private final QuorumWrite write;
    private final Replication replication;
    private final int needed;
    private final ReplicaRound round;
    private Context found = Context.EMPTY;

    VersionQuery(QuorumWrite write) {
        this.write = write;
        this.replication = write.replication;
        this.needed = write.quorums.asked().questioned();
        this.round = new ReplicaRound(replication, this);
    }

    void start() {
        round.need(needed);
        evaluate();
    }

    void stop() {
        round.stop();
    }

    @Override
    public void ask(int replica) {
        replication.trace().asked(replication.name(replica), OperationTrace.Step.VERSION_QUESTION);
        if (replica == replication.self()) {
            replication
                    .local()
                    .question(write.key, replication.ring().epoch(), this::answered, why -> refused(replica, why));
        } else {
            askPeer(replica);
        }
    }

    private void askPeer(int replica) {
        PeerMessage.Builder message = replication
                .message()
                .setVersionQuestion(
                        VersionQuestion.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(write.key.bytes())));
        write.askPeer(replica, message, new AnswerListener() {
            @Override
            public void answered(PeerMessage answer) {
                told(replica, answer.getVersionAnswer());
            }

            @Override
            public void failed(PeerFailure why) {
                refused(replica, Replication.toRefusal(why));
            }
        });
    }

    private void told(int replica, VersionAnswer version) {
        Dot greatest;
        try {
            greatest = version.hasGreatest() ? Received.dot(version.getGreatest()) : null;
        } catch (UnreadableException bad) {
            replication.unreadable(replica, bad);
            refused(replica, Refusal.CANNOT_SAY);
            return;
        }
        answered(greatest);
    }

    private void answered(@Nullable Dot greatest) {
        if (greatest != null) {
            found = found.with(greatest);
        }
        round.answered();
        evaluate();
    }

    private void refused(int replica, Refusal why) {
        if (why == Refusal.OWNED && write.isBeforeStamp()) {
            write.leaveToGroup();
            return;
        }
        if (Operation.isStale(why) && write.isBeforeStamp()) {
            write.awaitRing();
        }
        if (!write.isOver()) {
            round.refused(replica);
            evaluate();
        }
    }

    private void evaluate() {
        if (!write.isBeforeStamp()) {
            return;
        }
        if (round.count() >= needed) {
            round.stop();
            write.stampAbove(found);
        } else if (round.hopeless() && !write.awaitsRing()) {
            write.finish(replication.notEnough(needed, "respond to the version query"));
        }
    }
}
