package io.kvcluster.node.peer;

import io.kvcluster.node.command.Limits;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.Lane;
import io.kvcluster.proto.ring.RingTable;
import java.util.regex.Pattern;

/** Builds and validates the Hello message that each side sends first on a link. */
final class Handshake {
    static final int PROTOCOL_MIN = 1;
    /**
     * The newest protocol version. Each version added:
     * <ul>
     * <li>2: anti-entropy repair
     * <li>3: messages larger than {@link Limits#PEER_FRAME_BYTES}
     * <li>4: partition and deadline in the message header
     * <li>5: Raft groups
     * <li>6: key release
     * <li>7: batched ReadIndex across Raft groups
     * <li>8: forced recovery, and the disk-full flag in heartbeats
     * </ul>
     */
    static final int PROTOCOL_MAX = 8;

    /** First protocol with large messages. Older releases close the link when they receive one. */
    static final int LARGE_MESSAGES = 3;

    /** First protocol with partition and deadline in the header. Requests to older peers repeat both in the body. */
    static final int HEADS = 4;
    /** First protocol with Raft groups. */
    static final int GROUPS = 5;

    private static final Pattern STORE_ID = Pattern.compile("[0-9a-f]{16}");

    private static final String ANOTHER_STORE = "expected store %s at this address, but reached store %s (%s)";

    private Handshake() {}

    sealed interface Verdict {
        record Welcome() implements Verdict {}

        /** The Hello was rejected. Both sides log the reason. */
        record Refused(String why) implements Verdict {}
    }

    /**
     * The highest incarnation and durable LSN that a store has reported. Neither may decrease.
     *
     * @param incarnation 0 if unknown
     */
    record Known(int incarnation, long durableLsn) {
        static final Known NOTHING = new Known(0, 0);

        Known plus(int seenIncarnation, long seenLsn) {
            return new Known(Math.max(incarnation, seenIncarnation), Math.max(durableLsn, seenLsn));
        }
    }

    /** @param expectedStoreId the store being dialled; empty on an accepted link */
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

    /**
     * Validates a peer's Hello.
     *
     * @param expectedStoreId the store that was dialled; empty on an accepted link
     */
    static Verdict judge(Hello theirs, LocalStore ours, String expectedStoreId, Known known) {
        if (theirs.getLane() != Lane.FOREGROUND && theirs.getLane() != Lane.BULK) {
            return refused("Hello does not specify a valid lane");
        }
        if (!STORE_ID.matcher(theirs.getStoreId()).matches()) {
            return refused("storeId \"%s\" is not 16 lower-case hex digits", theirs.getStoreId());
        }
        if (theirs.getProtocolMin() > PROTOCOL_MAX || theirs.getProtocolMax() < ours.protocolMin()) {
            return refused(
                    "no common protocol version: %3$s supports %1$d..%2$d, %6$s supports %4$d..%5$d; upgrade the older node",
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
                    "%s belongs to cluster id %s, but %s belongs to %s",
                    theirs.getName(), theirs.getClusterId(), ours.name(), ours.clusterId());
        }
        return judgeProgress(theirs.getStoreId(), theirs.getIncarnation(), theirs.getDurableLsn(), known);
    }

    private static boolean isAnother(String expectedStoreId, String storeId) {
        return !expectedStoreId.isEmpty() && !expectedStoreId.equals(storeId);
    }

    /**
     * Rejects a store whose incarnation or durable LSN has decreased. Such a store was restored from an older copy and
     * could reuse dots, so it must rejoin as a new store.
     *
     * @param known the lowest acceptable values
     */
    static Verdict judgeProgress(String storeId, int incarnation, long durableLsn, Known known) {
        if (incarnation < known.incarnation()) {
            return refused(
                    "incarnation of store %s decreased from %d to %d: a restored volume must become a new store",
                    storeId, known.incarnation(), incarnation);
        }
        if (durableLsn < known.durableLsn()) {
            return refused(
                    "durable LSN of store %s decreased from %d to %d: a restored volume must become a new store",
                    storeId, known.durableLsn(), durableLsn);
        }
        return new Verdict.Welcome();
    }

    private static Verdict refused(String format, Object... arguments) {
        return new Verdict.Refused(format.formatted(arguments));
    }
}
