package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.Lane;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.ProtocolLevel;
import java.util.Optional;
import java.util.regex.Pattern;

/** Builds and validates the Hello message that each side sends first on a link. */
final class Handshake {
    private static final Pattern STORE_ID = Pattern.compile("[0-9a-f]{16}");

    private static final String WRONG_STORE_FORMAT = "expected store %s at this address, but reached store %s (%s)";

    private Handshake() {}

    sealed interface Verdict {
        record Accepted() implements Verdict {}

        /** The Hello was rejected. Both sides log the reason. */
        record Rejected(String reason) implements Verdict {}
    }

    /**
     * The highest incarnation and durable LSN that a store has reported. Neither may decrease.
     *
     * @param incarnation 0 if unknown
     */
    record Progress(int incarnation, long durableLsn) {
        static final Progress UNKNOWN = new Progress(0, 0);

        Progress max(int seenIncarnation, long seenLsn) {
            return new Progress(Math.max(incarnation, seenIncarnation), Math.max(durableLsn, seenLsn));
        }
    }

    /** @param expectedStoreId the store being dialled; empty on an accepted link */
    static Hello hello(PeerContext wiring, Lane lane, String expectedStoreId) {
        LocalStoreInfo self = wiring.self();
        RingTable ring = wiring.rings().table();
        return Hello.newBuilder()
                .setLane(lane)
                .setClusterId(self.clusterId())
                .setName(self.name())
                .setStoreId(self.storeId())
                .setIncarnation(self.incarnation())
                .setDurableLsn(self.durableLsn())
                .setAddress(self.address())
                .setProtocolMin(self.dataInUse().code)
                .setProtocolMax(ProtocolLevel.NEWEST.version())
                .setRingEpoch(ring == null ? 0 : ring.getEpoch())
                .setRingHash(ring == null ? "" : ring.getHash())
                .setExpectedStoreId(expectedStoreId)
                .setWarmingUp(self.warmingUp())
                .build();
    }

    /**
     * Validates a peer's Hello.
     *
     * @param expectedStoreId the store that was dialled; empty on an accepted link
     */
    static Verdict validate(
            Hello hello, LocalStoreInfo local, ProtocolLevel level, String expectedStoreId, Progress minimum) {
        if (hello.getLane() != Lane.FOREGROUND && hello.getLane() != Lane.BULK) {
            return rejected("Hello does not specify a valid lane");
        }
        if (!STORE_ID.matcher(hello.getStoreId()).matches()) {
            return rejected("storeId \"%s\" is not 16 lower-case hex digits", hello.getStoreId());
        }
        if (!new ProtocolLevel(hello.getProtocolMin()).admits(ProtocolLevel.NEWEST.version())) {
            return rejected(
                    "%s needs peer protocol %d, but %s supports at most %d; upgrade the older node",
                    hello.getName(), hello.getProtocolMin(), local.name(), ProtocolLevel.NEWEST.version());
        }
        Optional<String> outdated = protocolProblem(hello.getName(), hello.getProtocolMax(), level);
        if (outdated.isPresent()) {
            return new Verdict.Rejected(outdated.get());
        }
        if (hello.getStoreId().equals(local.storeId())) {
            return rejected("store %s (%s) dialled itself, or its volume was cloned", local.storeId(), hello.getName());
        }
        if (isMismatch(expectedStoreId, hello.getStoreId())) {
            return rejected(WRONG_STORE_FORMAT, expectedStoreId, hello.getStoreId(), hello.getName());
        }
        if (isMismatch(hello.getExpectedStoreId(), local.storeId())) {
            return rejected(WRONG_STORE_FORMAT, hello.getExpectedStoreId(), local.storeId(), local.name());
        }
        if (!hello.getClusterId().isEmpty()
                && !local.clusterId().isEmpty()
                && !hello.getClusterId().equals(local.clusterId())) {
            return rejected(
                    "%s belongs to cluster id %s, but %s belongs to %s",
                    hello.getName(), hello.getClusterId(), local.name(), local.clusterId());
        }
        return validateProgress(hello.getStoreId(), hello.getIncarnation(), hello.getDurableLsn(), minimum);
    }

    static Optional<String> protocolProblem(String peer, int newestVersion, ProtocolLevel level) {
        return level.admits(newestVersion)
                ? Optional.empty()
                : Optional.of("%s supports peer protocol %d, but the cluster needs %d; %s"
                        .formatted(
                                peer,
                                newestVersion,
                                level.version(),
                                ProtocolLevel.OLDEST.admits(newestVersion)
                                        ? "its upgrade has finished, so give that node the same release as the others"
                                        : ProtocolLevel.UPGRADE_ROUTES));
    }

    private static boolean isMismatch(String expectedStoreId, String storeId) {
        return !expectedStoreId.isEmpty() && !expectedStoreId.equals(storeId);
    }

    /**
     * Rejects a store whose incarnation or durable LSN has decreased. Such a store was restored from an older copy and
     * could reuse dots, so it must rejoin as a new store.
     *
     * @param minimum the lowest acceptable values
     */
    static Verdict validateProgress(String storeId, int incarnation, long durableLsn, Progress minimum) {
        if (incarnation < minimum.incarnation()) {
            return rejected(
                    "incarnation of store %s decreased from %d to %d: a restored volume must become a new store",
                    storeId, minimum.incarnation(), incarnation);
        }
        if (durableLsn < minimum.durableLsn()) {
            return rejected(
                    "durable LSN of store %s decreased from %d to %d: a restored volume must become a new store",
                    storeId, minimum.durableLsn(), durableLsn);
        }
        return new Verdict.Accepted();
    }

    private static Verdict rejected(String format, Object... arguments) {
        return new Verdict.Rejected(format.formatted(arguments));
    }
}
