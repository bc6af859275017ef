package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.peer.AnswerListener;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.wire.Forwards;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command for a partition of which this node holds no copy: the first live replica coordinates it. One hop. A write that
 * may have arrived there is never sent to another replica: it would get a second dot. A read is.
 */
final class Forward {
    private final Execution execution;
    private final Ring ring;
    private final Replication.Node node;
    private final List<Member> replicas;
    private int next;
    /** What the last replica said that does not serve it; it has done nothing then. */
    private @Nullable PeerFailure refusal;

    Forward(Execution execution, Ring ring, Replication.Node node) {
        this.execution = execution;
        this.ring = ring;
        this.node = node;
        this.replicas = ring.replicas(execution.partition()).stream()
                .sorted((a, b) -> Boolean.compare(isUp(b), isUp(a)))
                .toList();
    }

    private boolean isUp(Member member) {
        return node.peers().isUp(member.getStoreId());
    }

    void start() {
        if (next < replicas.size()) {
            ask(replicas.get(next++));
        } else {
            execution.end(nobody());
        }
    }

    private Outcome nobody() {
        String all = "none of the " + replicas.size() + " replicas of the key ";
        return refusal == null
                ? new Outcome.NotApplied(Reason.NOT_ENOUGH_REPLICAS, true, all + "can be reached")
                : new Outcome.NotApplied(
                        refusal == PeerFailure.OVERLOADED ? Reason.OVERLOADED : Reason.NOT_ENOUGH_REPLICAS,
                        true,
                        all + "serves the operation now; the last one said " + refusal);
    }

    private void ask(Member to) {
        execution.trace().asked(to.getName(), OperationTrace.Step.FORWARD);
        PeerMessage.Builder message =
                Replication.message(ring, execution.trace()).setForwardRequest(Forwards.encode(command()));
        node.peers().ask(to.getStoreId(), message, execution.loop(), execution.deadlineNanos(), new AnswerListener() {
            @Override
            public void answered(PeerMessage answer) {
                execution.end(atRequestedLevel(Forwards.decode(answer.getForwardAnswer())));
            }

            @Override
            public void failed(PeerFailure why) {
                ended(to, why);
            }
        });
    }

    /**
     * A forwarded request at level strong is addressed to the leader, which would take the key over. A read goes as one at quorum instead, which
     * is linearizable too and reaches the leader if the Raft group owns the key.
     */
    private Command command() {
        if (execution.command() instanceof Command.Get get && execution.level() == ConsistencyLevel.STRONG) {
            return new Command.Get(get.key(), get.request().at(ConsistencyLevel.QUORUM));
        }
        return execution.command();
    }

    private Outcome atRequestedLevel(Outcome outcome) {
        if (outcome instanceof Outcome.Read read && execution.level() == ConsistencyLevel.STRONG) {
            Outcome.Service by = read.service();
            return new Outcome.Read(
                    read.siblings(),
                    read.contextToken(),
                    new Outcome.Service(by.node(), execution.level(), by.replicas(), by.ringEpoch()));
        }
        return outcome;
    }

    private void ended(Member to, PeerFailure why) {
        boolean read = execution.command() instanceof Command.Get;
        switch (why) {
            case NOT_SENT -> start();
            case LOST -> {
                if (read) {
                    start();
                } else {
                    execution.end(new Outcome.Unknown(
                            Reason.PEER_LOST,
                            "the link to node " + to.getName()
                                    + ", which coordinates the key, broke; the write may have been applied"));
                }
            }
            case TIMEOUT ->
                execution.end(new Outcome.Unknown(
                        Reason.TIMEOUT,
                        "node " + to.getName() + ", which coordinates the key, did not answer in time"
                                + (read ? "" : "; the write may have been applied")));
            case WRONG_EPOCH, NOT_A_REPLICA -> underNewerRing();
            default -> {
                refusal = why;
                start();
            }
        }
    }

    /** The replicas have changed: perhaps this node is one of them now. */
    private void underNewerRing() {
        if (node.clock().nanos() < execution.deadlineNanos()) {
            execution
                    .loop()
                    .after(
                            node.settings().retryAfter(),
                            () -> execution.serve(node.rings().current()));
        } else {
            execution.end(new Outcome.NotApplied(
                    Reason.WRONG_EPOCH, true, "the replicas of the key changed until the deadline"));
        }
    }
}
