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

/** Another store. The peer loop owns it; the volatile fields may be read on any thread. */
final class Peer implements ClockPeer {
    static final int FRAME_HEAD_BYTES = 32;

    final String storeId;
    final LaneState foreground;
    final LaneState bulk;

    /** Absent for a stranger: a store that dialled us and that our ring does not name (yet). */
    @Nullable
    PeerTarget target;

    /** The name of its pod; of a stranger as it said in its Hello. */
    volatile String name = "";

    final StoreProgress progress;
    String clusterId = "";
    String learnedAddress = "";

    /** The last ring epoch and hash that the store named. */
    volatile long ringEpoch;

    String ringHash = "";
    /** The epoch of the own ring that was sent last on this link. */
    long ringSent;
    /** The newest epoch of the store's ring that was answered with a heartbeat at once, so that the store sends that ring. */
    long ringAsked;

    private final ClockWatch.Samples clockSamples = new ClockWatch.Samples();
    /** The newest protocol that both speak; 0 before a Hello. */
    volatile int protocol;
    /** The earliest protocol that the peer speaks. */
    volatile int protocolMin;

    volatile boolean ready;
    /** See {@link Peers#gaveUpTo}. Written on the peer loop only. */
    volatile long gaveUpTo;

    /** See {@link Peers#isDiskFull}. */
    volatile boolean diskFull;

    /** It sent a message that could not be read since its foreground link was made. Any thread. */
    final AtomicBoolean unreadable = new AtomicBoolean();

    volatile boolean up;
    volatile long sinceMillis;
    volatile boolean everHeard;
    volatile long heardNanos;
    volatile String trouble = "never linked";

    Peer(String storeId, StoreProgress progress, Backoff foreground, Backoff bulk, long nowMillis) {
        this.storeId = storeId;
        this.progress = progress;
        this.foreground = new LaneState(Lane.FOREGROUND, foreground);
        this.bulk = new LaneState(Lane.BULK, bulk);
        this.sinceMillis = nowMillis;
    }

    /** The most bytes of one message to it on the foreground lane. Any thread. */
    int messageBytes() {
        int most = protocol >= Handshake.LARGE_MESSAGES ? Limits.PEER_MESSAGE_BYTES : Limits.PEER_FRAME_BYTES;
        return most - FRAME_HEAD_BYTES;
    }

    LaneState lane(Lane lane) {
        return lane == Lane.BULK ? bulk : foreground;
    }

    /** Where to dial: where it was reached last, then hint and ring. */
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

    /** Some link is open, be it one that retires. */
    boolean hasLink() {
        return isLinked() || foreground.retiring != null || bulk.retiring != null;
    }

    boolean isLinked() {
        return foreground.established != null || bulk.established != null;
    }

    /** Any thread of the transport. */
    void heard(long nanos) {
        heardNanos = nanos;
        everHeard = true;
    }

    /** One of the two links. */
    static final class LaneState {
        final Lane lane;
        final Backoff backoff;
        boolean wanted;

        @Nullable
        Session dialling;

        Loop.@Nullable Timer redial;
        volatile @Nullable Session established;

        /** Was established until a duplicate took its place. Peer loop only. */
        @Nullable
        Session retiring;

        LaneState(Lane lane, Backoff backoff) {
            this.lane = lane;
            this.backoff = backoff;
        }

        /** Messages that wait now. Any thread. */
        int depth() {
            Session session = established;
            return session == null ? 0 : session.queued();
        }
    }
}
