package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.wire.ForwardCodec;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a command to the nearest warm replica when this node does not hold the partition, or cannot coordinate the
 * command itself (ADR 59). The receiver never forwards it to another coordinator. Reads, and writes that a replica has
 * refused, fail over to the next replica. A write that may have arrived does not, because it would get a second dot.
 */
final class Forward {
    private final Execution execution;
    private final Ring ring;
    private final ReplicaSet.NodeServices node;
    private final List<Member> replicas;

    /** Bit mask of the replicas that have not been tried. */
    private int untried;
    /** The last refusal. A replica that refuses has not applied the command. */
    private @Nullable PeerFailure refusal;
    /** The error of the last replica that could not coordinate the command. */
    private Outcome.@Nullable NotApplied declined;

    Forward(Execution execution, Ring ring, ReplicaSet.NodeServices node) {
        this.execution = execution;
        this.ring = ring;
        this.node = node;
        this.replicas = ring.replicas(execution.partition());
        this.untried = (1 << replicas.size()) - 1;
    }

    void start() {
        if (untried == 0) {
            execution.complete(noReplicaAvailable());
            return;
        }
        int next = Proximity.preferred(node.peers(), replicas, candidates(), 0);
        untried &= ~(1 << next);
        sendTo(replicas.get(next));
    }

    /** Continues with the other replicas that may do better, or ends with this error if there are none. */
    void startAfter(Outcome.NotApplied error) {
        declined = error;
        untried =
                untried(store -> !store.equals(node.storeId()) && node.peers().isUpOrRelayed(store) && hasSpace(store));
        start();
    }

    /**
     * The untried replicas that are ready and have space. Otherwise those that are reachable but may be stopping,
     * preferably with space. Otherwise all.
     */
    private int candidates() {
        int ready = untried(store -> node.peers().isReady(store) && hasSpace(store));
        if (ready != 0) {
            return ready;
        }
        int reachable = untried(node.peers()::isUpOrRelayed);
        int withSpace = reachable & untried(this::hasSpace);
        return withSpace != 0 ? withSpace : reachable != 0 ? reachable : untried;
    }

    private int untried(Predicate<String> selected) {
        int found = 0;
        for (int replica = 0; replica < replicas.size(); replica++) {
            if (selected.test(replicas.get(replica).getStoreId())) {
                found |= untried & 1 << replica;
            }
        }
        return found;
    }

    private boolean hasSpace(String storeId) {
        return !(execution.command() instanceof Command.Put && node.peers().isDiskFull(storeId));
    }

    /** Whether the cause may be the coordinator's own disk, replica or links. */
    private boolean mayBeServedElsewhere(Outcome.NotApplied error) {
        return error.retryable()
                && switch (error.reason()) {
                    case DISK_FULL, CANNOT_SAY -> true;
                    case NOT_ENOUGH_REPLICAS ->
                        replicas.stream().map(Member::getStoreId).allMatch(node.peers()::isUpOrRelayed);
                    default -> false;
                };
    }

    private Outcome noReplicaAvailable() {
        if (declined != null) {
            return declined;
        }
        String all = "none of the " + replicas.size() + " replicas of the key ";
        return refusal == null
                ? new Outcome.NotApplied(Reason.NOT_ENOUGH_REPLICAS, true, all + "can be reached")
                : new Outcome.NotApplied(
                        refusal == PeerFailure.OVERLOADED ? Reason.OVERLOADED : Reason.NOT_ENOUGH_REPLICAS,
                        true,
                        all + "can serve the operation now; the last one refused with " + refusal);
    }

    private void sendTo(Member to) {
        execution.trace().requested(to.getName(), OperationTrace.Step.FORWARD);
        PeerMessage.Builder message =
                ReplicaSet.message(ring, execution.trace()).setForwardRequest(ForwardCodec.encode(command()));
        node.peers()
                .sendRequest(
                        to.getStoreId(),
                        message,
                        execution.loop(),
                        execution.deadlineNanos(),
                        new PeerResponseListener() {
                            @Override
                            public void onResponse(PeerMessage response) {
                                handleOutcome(ForwardCodec.decode(response.getForwardAnswer()));
                            }

                            @Override
                            public void onFailure(PeerFailure why) {
                                handleFailure(to, why);
                            }
                        });
    }

    /**
     * <b>Must</b>: a request at level strong is forwarded at quorum, which is also linearizable and reaches the leader if
     * the key is Raft-owned. At strong, it would be addressed to the leader: a follower would refuse it, and the leader would promote the key.
     */
    private Command command() {
        Command command = execution.command();
        return execution.level() == ConsistencyLevel.STRONG
                ? command.withRequest(command.request().withLevel(ConsistencyLevel.QUORUM))
                : command;
    }

    private void handleOutcome(Outcome outcome) {
        if (outcome instanceof Outcome.NotApplied error && mayBeServedElsewhere(error)) {
            startAfter(error);
        } else {
            execution.complete(atRequestedLevel(outcome));
        }
    }

    private Outcome atRequestedLevel(Outcome outcome) {
        if (execution.level() != ConsistencyLevel.STRONG) {
            return outcome;
        }
        return switch (outcome) {
            case Outcome.Read read -> new Outcome.Read(read.siblings(), read.contextToken(), atStrong(read.servedBy()));
            case Outcome.Applied write ->
                new Outcome.Applied(write.version(), write.contextToken(), atStrong(write.servedBy()));
            default -> outcome;
        };
    }

    private static Outcome.ServingInfo atStrong(Outcome.ServingInfo by) {
        return new Outcome.ServingInfo(by.node(), ConsistencyLevel.STRONG, by.replicas(), by.ringEpoch());
    }

    private void handleFailure(Member to, PeerFailure why) {
        boolean read = execution.command() instanceof Command.Get;
        switch (why) {
            case NOT_SENT -> start();
            case LOST -> {
                if (read) {
                    start();
                } else {
                    execution.complete(new Outcome.Unknown(
                            Reason.PEER_LOST,
                            "lost the connection to coordinator " + to.getName()
                                    + "; the write may have been applied"));
                }
            }
            case TIMEOUT ->
                execution.complete(Outcome.Unknown.of(
                        Reason.TIMEOUT, "coordinator " + to.getName() + " did not respond before the deadline", !read));
            case WRONG_EPOCH, NOT_A_REPLICA -> retryWithNewerRing();
            default -> {
                refusal = why;
                start();
            }
        }
    }

    /** The replicas have changed, and this node may now be one of them. */
    private void retryWithNewerRing() {
        if (node.clock().nanos() < execution.deadlineNanos()) {
            execution
                    .loop()
                    .schedule(
                            node.settings().retryAfterNanos(),
                            () -> execution.serve(node.rings().current()));
        } else {
            execution.complete(new Outcome.NotApplied(
                    Reason.WRONG_EPOCH, true, "the replicas of the key kept changing until the deadline"));
        }
    }
}
