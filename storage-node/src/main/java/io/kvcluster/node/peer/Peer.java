package io.kvcluster.node.peer;

import com.google.common.collect.EvictingQueue;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.peer.clock.ClockPeer;
import io.kvcluster.node.peer.clock.ClockSkewMonitor;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The state of one remote store. Owned by the peer loop; volatile fields may be read from any thread. */
final class Peer implements ClockPeer {
    static final int FRAME_HEADER_BYTES = 32;

    /** The maximum size of a foreground message. */
    static final int MAX_MESSAGE_BYTES = Limits.PEER_MESSAGE_BYTES - FRAME_HEADER_BYTES;

    final String storeId;
    final LaneState foreground;
    final LaneState bulk;

    /** Null for a store that dialled this node but is not (yet) in the local ring. */
    @Nullable PeerTarget target;

    /** The pod name. For a store that is not in the ring, the name from its Hello. */
    volatile String name = "";

    final StoreProgress progress;
    final RoundTrip roundTrip = new RoundTrip();
    String clusterId = "";
    String learnedAddress = "";

    /** The epoch of the ring that the peer last reported. */
    volatile long ringEpoch;

    String ringHash = "";
    /** The epoch of the last ring sent to the peer on the current link. */
    long ringEpochSent;
    /**
     * The newest ring epoch requested from the peer. The request is an immediate heartbeat that shows our older epoch.
     */
    long ringEpochRequested;

    private final ClockSkewMonitor.Samples clockSamples = new ClockSkewMonitor.Samples();
    /** The newest protocol version that the peer supports; 0 before the first Hello. */
    volatile int protocol;
    /** The {@link DataInUse#code} in its last Hello. */
    volatile int dataInUse;

    /** Whether a heartbeat has arrived. Until then, {@link #ready} and {@link #hasData} mean nothing. */
    volatile boolean hasReported;

    volatile boolean ready;

    /** See {@link Peers#isWarmingUp}. */
    volatile boolean warmingUp;

    /** See {@link LocalStoreInfo#hasData}. */
    volatile boolean hasData;

    /** See {@link Peers#drainedEpoch}. Written on the peer loop only. */
    volatile long drainedEpoch;

    /** See {@link Peers#isDiskFull}. */
    volatile boolean diskFull;

    /** Whether the peer has sent a malformed message since its foreground link was established. */
    final AtomicBoolean sentMalformedMessage = new AtomicBoolean();

    /** Null if the link works, or no other store reaches the peer. */
    volatile RelayRoutes.@Nullable Route route;

    RelayRoutes.State relaying = new RelayRoutes.State();

    volatile boolean up;
    volatile long sinceMillis;
    volatile boolean everReceived;
    volatile long lastReceivedNanos;
    volatile String linkError = "never connected";

    /** Whether the first attempt to connect has succeeded or failed. */
    volatile boolean linkAttempted;

    /** The latest link errors that were logged since the last link. Each address of the peer may have its own. */
    final Queue<String> loggedLinkErrors = EvictingQueue.create(8);

    Peer(String storeId, StoreProgress progress, Backoff foreground, Backoff bulk, long nowMillis) {
        this.storeId = storeId;
        this.progress = progress;
        this.foreground = new LaneState(Lane.FOREGROUND, foreground);
        this.bulk = new LaneState(Lane.BULK, bulk);
        this.sinceMillis = nowMillis;
    }

    LaneState lane(Lane lane) {
        return lane == Lane.BULK ? bulk : foreground;
    }

    /**
     * Returns the addresses to dial: the operator's address hint, then the ring's address. The last working address
     * comes first if it is neither of these.
     */
    List<String> dialAddresses() {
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
    public ClockSkewMonitor.Samples clockSamples() {
        return clockSamples;
    }

    @Override
    public boolean isNonMember() {
        return target == null;
    }

    /** Returns true if any link is open, including a retiring one. */
    boolean hasLink() {
        return isLinked() || foreground.retiring != null || bulk.retiring != null;
    }

    /** Returns the lowest incarnation and durable LSN that the store may report now. */
    Handshake.Progress minimumProgress(long nowNanos) {
        return progress.minimum(hasLink(), nowNanos);
    }

    boolean isLinked() {
        return foreground.established != null || bulk.established != null;
    }

    /** Records that a frame was received. May be called from any transport thread. */
    void recordReceived(long nanos) {
        lastReceivedNanos = nanos;
        everReceived = true;
    }

    /** The link state of one lane. */
    static final class LaneState {
        final Lane lane;
        final Backoff backoff;
        boolean wanted;

        @Nullable LinkSession dialling;

        Loop.@Nullable Timer redialTimer;
        volatile @Nullable LinkSession established;

        /** The previously established link, which only completes in-flight requests. Peer loop only. */
        @Nullable LinkSession retiring;

        LaneState(Lane lane, Backoff backoff) {
            this.lane = lane;
            this.backoff = backoff;
        }

        /** Returns the number of queued messages. Thread-safe. */
        int depth() {
            LinkSession session = established;
            return session == null ? 0 : session.queued();
        }
    }
}
