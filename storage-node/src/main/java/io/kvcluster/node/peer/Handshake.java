package io.kvcluster.node.peer;

import io.kvcluster.node.command.Limits;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.Lane;
import io.kvcluster.proto.ring.RingTable;
import java.util.regex.Pattern;

/** The Hello that each side of a link begins with, and the rules by which the other side judges it. */
final class Handshake {
    static final int PROTOCOL_MIN = 1;
    /**
     * 2: exchanges between replicas. 3: messages of more than {@link Limits#PEER_FRAME_BYTES}. 4: partition and deadline of a request in the
     * head of the message. 5: Raft groups. 6: keys that groups give back. 7: reads of several groups are
     * confirmed together. 8: forced recovery; heartbeats report a full disk.
     */
    static final int PROTOCOL_MAX = 8;

    /** Since which one. Earlier releases end the link for a larger message. */
    static final int LARGE_MESSAGES = 3;

    /** Since which one. For earlier releases requests have both in their bodies too. */
    static final int HEADS = 4;
    /** Since which one. */
    static final int GROUPS = 5;

    private static final Pattern STORE_ID = Pattern.compile("[0-9a-f]{16}");

    private static final String ANOTHER_STORE = "store %s was expected there and %s (%s) answered";

    private Handshake() {}

    sealed interface Verdict {
        record Welcome() implements Verdict {}

        /** A sentence that both sides log. */
        record Refused(String why) implements Verdict {}
    }

    /**
     * The most that a store has shown so far: neither may go back.
     *
     * @param incarnation 0: nothing known
     */
    record Known(int incarnation, long durableLsn) {
        static final Known NOTHING = new Known(0, 0);

        Known plus(int seenIncarnation, long seenLsn) {
            return new Known(Math.max(incarnation, seenIncarnation), Math.max(durableLsn, seenLsn));
        }
    }

    /** @param expectedStoreId the store that is dialled; empty when the other side dialled */
    static Hello hello(PeerWiring wiring, Lane lane, String expectedStoreId) {
        LocalStore self = wiring.self();
        RingTable ring = wiring.rings().table();
        return Hello.newBuilder()
                .setLane(lane)
                .setClusterId(self.clusterId())
                .setName(self.name())
                .setStoreId(self.storeId())
                .setIncarnation(self.incarnation())
                .setDurableLsn(self.durableLsn())
                .setAddress(self.address())
                .setProtocolMin(self.protocolMin())
                .setProtocolMax(PROTOCOL_MAX)
                .setRingEpoch(ring == null ? 0 : ring.getEpoch())
                .setRingHash(ring == null ? "" : ring.getHash())
                .setExpectedStoreId(expectedStoreId)
                .build();
    }

    /** @param expectedStoreId the store that was dialled; empty when the other side dialled */
    static Verdict judge(Hello theirs, LocalStore ours, String expectedStoreId, Known known) {
        if (theirs.getLane() != Lane.FOREGROUND && theirs.getLane() != Lane.BULK) {
            return refused("Hello names no lane");
        }
        if (!STORE_ID.matcher(theirs.getStoreId()).matches()) {
            return refused("storeId \"%s\" is not 16 lower-case hex digits", theirs.getStoreId());
        }
        if (theirs.getProtocolMin() > PROTOCOL_MAX || theirs.getProtocolMax() < ours.protocolMin()) {
            return refused(
                    "protocol %d..%d of %s and protocol %d..%d of %s have nothing in common",
                    theirs.getProtocolMin(),
                    theirs.getProtocolMax(),
                    theirs.getName(),
                    ours.protocolMin(),
                    PROTOCOL_MAX,
                    ours.name());
        }
        if (theirs.getStoreId().equals(ours.storeId())) {
            return refused("store %s (%s) dialled itself, or its volume was cloned", ours.storeId(), theirs.getName());
        }
        if (isAnother(expectedStoreId, theirs.getStoreId())) {
            return refused(ANOTHER_STORE, expectedStoreId, theirs.getStoreId(), theirs.getName());
        }
        if (isAnother(theirs.getExpectedStoreId(), ours.storeId())) {
            return refused(ANOTHER_STORE, theirs.getExpectedStoreId(), ours.storeId(), ours.name());
        }
        if (!theirs.getClusterId().isEmpty()
                && !ours.clusterId().isEmpty()
                && !theirs.getClusterId().equals(ours.clusterId())) {
            return refused(
                    "%s belongs to cluster id %s, %s to %s",
                    theirs.getName(), theirs.getClusterId(), ours.name(), ours.clusterId());
        }
        return judgeProgress(theirs.getStoreId(), theirs.getIncarnation(), theirs.getDurableLsn(), known);
    }

    private static boolean isAnother(String expectedStoreId, String storeId) {
        return !expectedStoreId.isEmpty() && !expectedStoreId.equals(storeId);
    }

    /** Dots are made of it: a restored volume must become a new store. @param known the least that it must show now */
    static Verdict judgeProgress(String storeId, int incarnation, long durableLsn, Known known) {
        if (incarnation < known.incarnation()) {
            return refused(
                    "incarnation of store %s went back from %d to %d: a restored volume must become a new store",
                    storeId, known.incarnation(), incarnation);
        }
        if (durableLsn < known.durableLsn()) {
            return refused(
                    "durable LSN of store %s went back from %d to %d: a restored volume must become a new store",
                    storeId, known.durableLsn(), durableLsn);
        }
        return new Verdict.Welcome();
    }

    private static Verdict refused(String format, Object... arguments) {
        return new Verdict.Refused(format.formatted(arguments));
    }
}
