package io.kvcluster.node.transaction;

import io.kvcluster.node.consensus.RaftGroups;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.proto.txn.TxnStepResult.Status;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Delivers the steps of transactions to the leaders of partitions, on this node or others. Thread-safe. */
final class TxnRouter {
    /** For a step that is repeated until it succeeds, or that nothing waits for. */
    private static final long STEP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Serves steps on this node. */
    interface LocalGroups {
        /** Called on the partition's loop. */
        void serve(
                int partition,
                TxnStep step,
                String from,
                long deadlineNanos,
                Consumer<TxnStepResult.Builder> responder);
    }

    private final NodeContext node;
    private final RaftGroups groups;
    private final LocalGroups local;

    /** By partition: the store that last served a step, or that another named as the leader. */
    private final AtomicReferenceArray<@Nullable String> hints;

    TxnRouter(NodeContext node, int partitions, RaftGroups groups, LocalGroups local) {
        this.node = node;
        this.groups = groups;
        this.local = local;
        this.hints = new AtomicReferenceArray<>(partitions);
    }

    void serve(PeerRequest request) {
        int partition = request.partition();
        TxnStep step = request.message().getTxnStep();
        long deadlineNanos = node.clock().nanos() + request.timeoutNanos();
        Consumer<TxnStepResult.Builder> responder =
                result -> request.respond(PeerMessage.newBuilder().setTxnStepResponse(result));
        String leader = groups.knownLeader(partition);
        if (step.getRelay() && leader != null && !leader.equals(node.storeId()) && !leader.equals(request.storeId())) {
            TxnStep relayed = step.toBuilder().clearRelay().build();
            new Call(
                            partition,
                            relayed,
                            loopOf(partition),
                            deadlineNanos,
                            true,
                            result -> responder.accept(result.toBuilder()))
                    .tryNext(leader);
        } else {
            local.serve(partition, step, request.storeId(), deadlineNanos, responder);
        }
    }

    Loop loopOf(int partition) {
        return node.loops().get(partition % node.loops().size());
    }

    /** As {@link #send(int, TxnStep, Loop, long, Consumer)}, with a short timeout. */
    void send(int partition, TxnStep step, Loop caller, Consumer<TxnStepResult> done) {
        send(partition, step, caller, node.clock().nanos() + STEP_TIMEOUT_NANOS, done);
    }

    /**
     * Tries each replica at most once. If one is unreachable, the others pass the step on to their leader. A step with any result but DONE may still take effect.
     *
     * @param done runs once on the calling loop, after this method has returned
     */
    void send(int partition, TxnStep step, Loop caller, long deadlineNanos, Consumer<TxnStepResult> done) {
        new Call(partition, step, caller, deadlineNanos, false, done).tryNext(groups.knownLeader(partition));
    }

    private final class Call implements PeerResponseListener {
        private final int partition;
        private final TxnStep step;
        private final Loop caller;
        private final long deadlineNanos;
        private final boolean relayed;
        private final Consumer<TxnStepResult> done;
        private final List<String> tried = new ArrayList<>(1);

        Call(
                int partition,
                TxnStep step,
                Loop caller,
                long deadlineNanos,
                boolean relayed,
                Consumer<TxnStepResult> done) {
            this.relayed = relayed;
            this.partition = partition;
            this.step = step;
            this.caller = caller;
            this.deadlineNanos = deadlineNanos;
            this.done = done;
        }

        void tryNext(@Nullable String leader) {
            Ring ring = node.rings().get();
            String target = ring == null
                    ? null
                    : choose(ring.holders(partition), leader == null ? hints.get(partition) : leader);
            if (ring == null || target == null || (relayed && !target.equals(leader))) {
                caller.post(() -> fail(Status.NOT_THE_LEADER));
                return;
            }
            tried.add(target);
            if (target.equals(node.storeId())) {
                loopOf(partition)
                        .post(() -> local.serve(
                                partition,
                                step,
                                target,
                                deadlineNanos,
                                result -> caller.post(() -> onResult(result.build()))));
            } else {
                PeerMessage.Builder message = PeerMessage.newBuilder()
                        .setEpoch(ring.epoch())
                        .setPartition(partition)
                        .setTxnStep(
                                relayed || reachesAll(ring)
                                        ? step
                                        : step.toBuilder().setRelay(true).build());
                node.peers().sendRequest(target, message, caller, deadlineNanos, this);
            }
        }

        private boolean reachesAll(Ring ring) {
            for (Member holder : ring.holders(partition)) {
                if (!node.peers().isUp(holder.getStoreId())) {
                    return false;
                }
            }
            return true;
        }

        /** A request to a replica of a dormant group starts an election, so warm replicas come first. */
        private @Nullable String choose(List<Member> holders, @Nullable String preferred) {
            String first = null;
            for (Member holder : holders) {
                String store = holder.getStoreId();
                if (!tried.contains(store) && node.peers().isUpOrRelayed(store)) {
                    if (store.equals(preferred)) {
                        return store;
                    }
                    if (first == null
                            || (node.peers().isWarmingUp(first) && !node.peers().isWarmingUp(store))) {
                        first = store;
                    }
                }
            }
            return first;
        }

        @Override
        public void onResponse(PeerMessage response) {
            onResult(response.getTxnStepResponse());
        }

        private void onResult(TxnStepResult result) {
            if (result.getStatus() == Status.NOT_THE_LEADER) {
                tryNext(result.getLeader().isEmpty() ? null : result.getLeader());
            } else {
                hints.set(partition, tried.getLast());
                done.accept(result);
            }
        }

        @Override
        public void onFailure(PeerFailure why) {
            switch (why) {
                case NOT_SENT -> tryNext(null);
                case OVERLOADED -> fail(Status.OVERLOADED);
                default -> fail(Status.NOT_THE_LEADER);
            }
        }

        private void fail(Status status) {
            hints.set(partition, null);
            done.accept(TxnStepResult.newBuilder().setStatus(status).build());
        }
    }
}
