package io.kvcluster.node.peer;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.peer.clock.ClockPeer;
import io.kvcluster.node.peer.clock.ClockWatch;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The state of one remote store. Owned by the peer loop; volatile fields may be read from any thread. */
final class Peer implements ClockPeer {
    static final int FRAME_HEAD_BYTES = 32;

    final String storeId;
    final LaneState foreground;
    final LaneState bulk;

    /** Null for a store that dialled this node but is not (yet) in the local ring. */
    @Nullable PeerTarget target;

    /** The pod name. For a store that is not in the ring, the name from its Hello. */
    volatile String name = "";

    final StoreProgress progress;
    String clusterId = "";
    String learnedAddress = "";

    /** The epoch of the ring that the peer last reported. */
    volatile long ringEpoch;

    String ringHash = "";
    /** The epoch of the last ring sent to the peer on the current link. */
    long ringSent;
    /**
     * The newest ring epoch requested from the peer. The request is an immediate heartbeat that shows our older epoch.
     */
    long ringAsked;

    private final ClockWatch.Samples clockSamples = new ClockWatch.Samples();
    /** The newest protocol version that both sides support; 0 before the first Hello. */
    volatile int protocol;
    /** The oldest protocol version that the peer accepts. */
    volatile int protocolMin;

    volatile boolean ready;
    /** See {@link Peers#gaveUpTo}. Written on the peer loop only. */
    volatile long gaveUpTo;

    /** See {@link Peers#isDiskFull}. */
    volatile boolean diskFull;

    /** Whether the peer has sent a malformed message since its foreground link was established. */
    final AtomicBoolean unreadable = new AtomicBoolean();

    volatile boolean up;
    volatile long sinceMillis;
    volatile boolean everHeard;
    volatile long heardNanos;
    volatile String trouble = "never connected";

    Peer(String storeId, StoreProgress progress, Backoff foreground, Backoff bulk, long nowMillis) {
        this.storeId = storeId;
        this.progress = progress;
        this.foreground = new LaneState(Lane.FOREGROUND, foreground);
        this.bulk = new LaneState(Lane.BULK, bulk);
        this.sinceMillis = nowMillis;
    }

    /** Returns the maximum size in bytes of a foreground message to this peer. Thread-safe. */
    int messageBytes() {
        int most = protocol >= Handshake.LARGE_MESSAGES ? Limits.PEER_MESSAGE_BYTES : Limits.PEER_FRAME_BYTES;
        return most - FRAME_HEAD_BYTES;
    }

    LaneState lane(Lane lane) {
        return lane == Lane.BULK ? bulk : foreground;
    }

    /**
     * Returns the addresses to dial: the operator's address hint, then the ring's address. The last working address
     * comes first if it is neither of these.
     */
    List<String> candidates() {
        List<String> all = new ArrayList<>();
        if (target != null) {
            all.addAll(target.addresses());
        }
        if (!learnedAddress.isEmpty() && !all.contains(learnedAddress)) {
            all.addFirst(learnedAddress);
        }
        return all;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public ClockWatch.Samples clockSamples() {
        return clockSamples;
    }

    @Override
    public boolean isStranger() {
        return target == null;
    }

    /** Returns true if any link is open, including a retiring one. */
    boolean hasLink() {
        return isLinked() || foreground.retiring != null || bulk.retiring != null;
    }

    boolean isLinked() {
        return foreground.established != null || bulk.established != null;
    }

    /** Records that a frame was received. May be called from any transport thread. */
    void heard(long nanos) {
        heardNanos = nanos;
        everHeard = true;
    }

    /** The link state of one lane. */
    static final class LaneState {
        final Lane lane;
        final Backoff backoff;
        boolean wanted;

        @Nullable Session dialling;

        Loop.@Nullable Timer redial;
        volatile @Nullable Session established;

        /** The previously established link, which only completes in-flight requests. Peer loop only. */
        @Nullable Session retiring;

        LaneState(Lane lane, Backoff backoff) {
            this.lane = lane;
            this.backoff = backoff;
        }

        /** Returns the number of queued messages. Thread-safe. */
        int depth() {
            Session session = established;
            return session == null ? 0 : session.queued();
        }
    }
}
