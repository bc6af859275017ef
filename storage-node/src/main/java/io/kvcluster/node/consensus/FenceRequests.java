package io.kvcluster.node.consensus;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.proto.peer.FenceAnswer;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.List;
import java.util.function.IntFunction;

/** Serves the fence requests of a leader that promotes a key. */
final class FenceRequests {
    private final List<PartitionReplica> replicas;
    private final IntFunction<PromotionBudget> budgets;

    /** Both are by partition. */
    FenceRequests(List<PartitionReplica> replicas, IntFunction<PromotionBudget> budgets) {
        this.replicas = replicas;
        this.budgets = budgets;
    }

    void serve(PeerRequest request) throws MalformedMessageException {
        RaftStateMachine copy = replicas.get(request.partition()).stateMachine();
        Key key = PeerValueDecoder.key(request.message().getFenceRequest().getKey());
        Refusal refusal = copy.checkEpoch(request.epoch());
        if (refusal == null && !budgets.apply(request.partition()).tryFollow(copy, key)) {
            refusal = Refusal.DISK_FULL;
        }
        if (refusal != null) {
            request.reject(refusal);
            return;
        }
        ReadListener leader = new ReadListener() {
            @Override
            public void onRecord(RecordView held) {
                FenceAnswer.Builder response = FenceAnswer.newBuilder();
                byte[] encoded = held.encoded();
                if (encoded != null) {
                    response.setRecord(UnsafeByteOperations.unsafeWrap(encoded));
                }
                request.respond(PeerMessage.newBuilder().setFenceAnswer(response));
            }

            @Override
            public void refused(Refusal why) {
                request.reject(why);
            }
        };
        copy.fence(key, request.epoch(), leader);
    }
}
