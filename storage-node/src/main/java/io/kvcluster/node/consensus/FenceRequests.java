package io.kvcluster.node.consensus;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.node.peer.Received;
import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.replica.GroupSide;
import io.kvcluster.node.replica.Held;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.proto.peer.FenceAnswer;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.List;

/** Serves the fence requests of a leader that promotes a key. */
final class FenceRequests {
    private final List<PartitionReplica> replicas;
    private final GroupSettings settings;

    /** @param replicas by partition */
    FenceRequests(List<PartitionReplica> replicas, GroupSettings settings) {
        this.replicas = replicas;
        this.settings = settings;
    }

    void serve(PeerRequest request) throws UnreadableException {
        GroupSide copy = replicas.get(request.partition()).group();
        Key key = Received.key(request.message().getFenceRequest().getKey());
        Refusal refusal = copy.judge(request.epoch());
        if (refusal != null) {
            request.refuse(refusal);
            return;
        }
        ReadListener leader = new ReadListener() {
            @Override
            public void held(Held held) {
                FenceAnswer.Builder answer = FenceAnswer.newBuilder();
                byte[] encoded = held.encoded();
                if (encoded != null) {
                    answer.setRecord(UnsafeByteOperations.unsafeWrap(encoded));
                }
                request.answer(PeerMessage.newBuilder().setFenceAnswer(answer));
            }

            @Override
            public void refused(Refusal why) {
                request.refuse(why);
            }
        };
        if (settings.keeps(GroupRule.ANSWER_BEHIND_THE_FENCE)) {
            copy.fence(key, request.epoch(), leader);
        } else {
            copy.read(key, leader);
        }
    }
}
