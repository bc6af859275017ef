package io.kvcluster.operator.nodeadmin;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.change.CopyProof;
import io.kvcluster.ring.change.DrainProof;
import io.kvcluster.ring.change.GroupReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A node's last report. Rooms that decide something ask the questions below instead of comparing fields, so that each answer has
 * one meaning.
 *
 * @param storeId 16 hex digits, names the data directory; empty while it is not open yet
 * @param incarnation how often the store was started
 * @param clusterId empty before the store's first ring
 * @param phaseMessage for people
 * @param ringEpoch 0 before the first ring
 * @param clockOutOfStep its clock differs too much from the majority's, it coordinates nothing
 * @param leader it leads most of the partitions that it holds
 * @param peers by storeId, whether the node hears of them
 * @param version of the software
 * @param load figures that change all the time and start no pass
 * @param moves the node's part in moves of partitions
 * @param health the partitions that cannot serve; empty before the first ring, and from a release that does not report them
 */
public record NodeReport(
        String name,
        String storeId,
        int incarnation,
        String clusterId,
        Phase phase,
        String phaseMessage,
        long ringEpoch,
        String ringHash,
        int ownedPartitions,
        int suspectPartitions,
        boolean diskFull,
        boolean clockOutOfStep,
        boolean leader,
        Map<String, Boolean> peers,
        String version,
        Load load,
        Moves moves,
        Optional<PartitionHealth> health) {
    public NodeReport {
        peers = Map.copyOf(peers);
    }

    /** Its store is open: without one nothing else is known of it. */
    public boolean hasStore() {
        return !storeId.isEmpty();
    }

    /** The node has the very store that the ring names. */
    public boolean isOf(Member member) {
        return storeId.equals(member.getStoreId());
    }

    /** The node has another store than the ring names. */
    public boolean isOfOtherStoreThan(Member member) {
        return hasStore() && !isOf(member);
    }

    public boolean isServing() {
        return phase == Phase.SERVING;
    }

    /** It can be given a ring, and can become a member. */
    public boolean takesRings() {
        return phase == Phase.WAITING_FOR_RING || phase == Phase.SERVING;
    }

    /** It waits for its first ring, or for its next one after it left the ring. */
    public boolean waitsForRing() {
        return phase == Phase.WAITING_FOR_RING;
    }

    /** A restart would interrupt nothing. */
    public boolean servesNothing() {
        return phase == Phase.WAITING_FOR_RING || phase == Phase.RECOVERING || phase == Phase.FAILED;
    }

    /** The store never was a member of any cluster. */
    public boolean isOfNewStore() {
        return clusterId.isEmpty() && ringEpoch == 0 && waitsForRing();
    }

    /** The node gets heartbeats of that member. */
    public boolean hears(Member member) {
        return peers.getOrDefault(member.getStoreId(), false);
    }

    /** Whether nothing has changed that could let a leaderless Raft group elect a leader. */
    boolean hasSameElectionInputsAs(NodeReport other) {
        return incarnation == other.incarnation
                && phase == other.phase
                && ringEpoch == other.ringEpoch
                && peers.equals(other.peers)
                && health.map(PartitionHealth::suspect).equals(other.health.map(PartitionHealth::suspect));
    }

    /** The node's present work. */
    public enum Phase {
        UNKNOWN,
        RECOVERING,
        WAITING_FOR_RING,
        SERVING,
        DRAINING,
        FAILED
    }

    /** Bytes and counts. @param led by partition: the Raft groups that the node leads */
    public record Load(
            long keys,
            long diskFreeBytes,
            long diskTotalBytes,
            long logBytes,
            long durableLsn,
            long clockMillis,
            Map<Integer, Led> led) {
        public static final Load NONE = new Load(0, 0, 0, 0, 0, 0);

        public Load {
            led = Map.copyOf(led);
        }

        public Load(
                long keys, long diskFreeBytes, long diskTotalBytes, long logBytes, long durableLsn, long clockMillis) {
            this(keys, diskFreeBytes, diskTotalBytes, logBytes, durableLsn, clockMillis, Map.of());
        }
    }

    /**
     * A Raft group that the node leads. Of two nodes that say so, the one with the later term does.
     *
     * @param ring epoch in which the group got its present members
     * @param election its number under that ring
     * @param lag entries that the slowest member lacks
     */
    public record Led(long ring, long election, long lag) {
        public String term() {
            return ring + "." + election;
        }
    }

    /**
     * The node's part in moves of partitions.
     *
     * @param follows the node takes part in moves; a version without them does not set this
     * @param copies of partitions that the node holds, or is to hold, after their move
     * @param drain the data that the node still holds, as it counted. Empty before its first ring, while it cannot count, and from
     *     a version without moves: an unknown amount never counts as drained
     * @param groups how the Raft groups of the partitions that move stand; empty from a version without groups
     */
    public record Moves(
            boolean follows, List<CopyProof> copies, Optional<DrainProof> drain, Optional<List<GroupReport>> groups) {
        public static final Moves UNKNOWN = new Moves(false, List.of(), Optional.empty(), Optional.empty());

        public Moves {
            copies = List.copyOf(copies);
        }

        /** The amounts change with every write; decisions depend only on whether they are 0. */
        private Moves withoutLoad() {
            return new Moves(
                    follows,
                    copies,
                    drain.map(held -> new DrainProof(
                            held.storeId(),
                            held.incarnation(),
                            held.epoch(),
                            held.ownedPartitions(),
                            Math.min(1, held.heldRecords()),
                            Math.min(1, held.hints()))),
                    groups);
        }
    }

    /**
     * The node's partitions that cannot serve requests, by cause.
     *
     * @param leaderless the node has known no leader of the Raft group for at least three seconds
     * @param incomplete the replica lost Raft entries or records, and no leader has restored it
     * @param suspect the replica may lack records, and serves no reads until anti-entropy repair has completed
     * @param stalled the node leads the Raft group but cannot commit
     * @param usesRaft the node takes part in at least one Raft group
     */
    public record PartitionHealth(
            Set<Integer> leaderless,
            Set<Integer> incomplete,
            Set<Integer> suspect,
            Set<Integer> stalled,
            boolean usesRaft) {
        public PartitionHealth {
            leaderless = Set.copyOf(leaderless);
            incomplete = Set.copyOf(incomplete);
            suspect = Set.copyOf(suspect);
            stalled = Set.copyOf(stalled);
        }
    }

    /** The same report without the figures that change all the time: two reports that are equal here give the same decisions. */
    NodeReport withoutLoad() {
        return new NodeReport(
                name,
                storeId,
                incarnation,
                clusterId,
                phase,
                phaseMessage,
                ringEpoch,
                ringHash,
                ownedPartitions,
                suspectPartitions,
                diskFull,
                clockOutOfStep,
                leader,
                peers,
                version,
                Load.NONE,
                moves.withoutLoad(),
                health);
    }
}
