package io.kvcluster.node.coordinator;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerMessageBuilders;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.WriteRequest;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;

/** Writes one record of another cluster to one replica, for a restore or a link. Confined to the partition's loop. */
public final class HolderWrite implements WriteListener, PeerResponseListener {
    /** Receives the result of each replica. The caller decides how many must succeed. */
    public interface Listener {
        void onStored(Member holder);

        void onFailed(Member holder, boolean diskFull, String cause);
    }

    private final Member holder;
    private final Listener listener;

    /** For the local replica, pass the instance to it as the write's listener. */
    public HolderWrite(Member holder, Listener listener) {
        this.holder = holder;
        this.listener = listener;
    }

    /** @param linkId the link that the replica must accept; empty for a restore */
    public static PeerMessage.Builder request(Ring ring, int partition, Key key, byte[] encoded, String linkId) {
        return PeerMessageBuilders.next()
                .setEpoch(ring.epoch())
                .setPartition(partition)
                .setWriteRequest(WriteRequest.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
                        .setRecord(UnsafeByteOperations.unsafeWrap(encoded))
                        .setWriteBack(true)
                        .setLinkId(linkId));
    }

    @Override
    public void durable() {
        listener.onStored(holder);
    }

    @Override
    public void onResponse(PeerMessage response) {
        durable();
    }

    @Override
    public void refused(Refusal why) {
        listener.onFailed(holder, why == Refusal.DISK_FULL, why.name());
    }

    @Override
    public void onFailure(PeerFailure why) {
        listener.onFailed(holder, why == PeerFailure.DISK_FULL, why.isRefusal() ? why.name() : "unreachable");
    }
}
