package io.kvcluster.ring;

import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Move;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.proto.ring.RingTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A validated ring table with precomputed replica lookups. Immutable and thread-safe. */
public final class Ring {
    private final RingTable table;
    /** The table's partitions as an array, because every operation looks up its partition several times. */
    private final Partition[] partitions;

    private final Map<String, Member> memberByStoreId;
    private final List<List<Member>> replicasByPartition;
    private final List<MoveMembers> moveMembersByPartition;
    private final RingLink link;
    private final List<LogName> logByPartition;
    private final int[] replicaSetByPartition;
    private final SortedMap<LogName, List<Integer>> partitionsByLog = new TreeMap<>();

    /** The member lists of a moving partition. All three equal the replica list if the partition is not moving. */
    private record MoveMembers(List<Member> target, List<Member> holders, List<Member> readers) {}

    private Ring(RingTable table) {
        this.table = table;
        this.link = new RingLink(table.getLink());
        this.partitions = table.getPartitionsList().toArray(Partition[]::new);
        this.memberByStoreId = LinkedHashMap.newLinkedHashMap(table.getMembersCount());
        Map<Integer, Member> byIndex = new LinkedHashMap<>();
        for (Member member : table.getMembersList()) {
            memberByStoreId.put(member.getStoreId(), member);
            byIndex.put(member.getIndex(), member);
        }
        List<List<Member>> replicas = new ArrayList<>(table.getPartitionsCount());
        List<MoveMembers> moving = new ArrayList<>(table.getPartitionsCount());
        for (Partition partition : table.getPartitionsList()) {
            List<Member> current =
                    partition.getReplicasList().stream().map(byIndex::get).toList();
            replicas.add(current);
            moving.add(
                    partition.hasMove()
                            ? moveMembers(partition.getMove(), current, byIndex)
                            : new MoveMembers(current, current, current));
        }
        this.replicasByPartition = List.copyOf(replicas);
        this.moveMembersByPartition = List.copyOf(moving);
        this.logByPartition = IntStream.range(0, partitions.length)
                .mapToObj(p -> LogName.of(p, partitions[p]))
                .toList();
        for (int p = 0; p < partitions.length; p++) {
            partitionsByLog.computeIfAbsent(log(p), unused -> new ArrayList<>()).add(p);
            if (isHandedOver(p)) {
                partitionsByLog
                        .computeIfAbsent(previousLog(p), unused -> new ArrayList<>())
                        .add(p);
            }
        }
        Map<ReplicaSetting, Integer> sets = new HashMap<>();
        this.replicaSetByPartition = IntStream.range(0, partitions.length)
                .map(p -> moves(p) || needs(p).commit() != majority(p)
                        ? -1
                        : sets.computeIfAbsent(ReplicaSetting.of(partitions[p]), unused -> p))
                .toArray();
        partitionsByLog.replaceAll((unused, ofLog) -> List.copyOf(ofLog));
    }

    private static MoveMembers moveMembers(Move move, List<Member> current, Map<Integer, Member> byIndex) {
        List<Member> target = move.getReplicasList().stream().map(byIndex::get).toList();
        Set<Member> holders = new LinkedHashSet<>(current);
        holders.addAll(target);
        return new MoveMembers(target, List.copyOf(holders), move.getPhase() == MovePhase.READ_NEW ? target : current);
    }

    /** Validates a ring table. */
    public static RingCheck of(RingTable table) {
        List<String> problems = RingRules.problemsOf(table);
        return problems.isEmpty() ? new RingCheck.Valid(new Ring(table)) : new RingCheck.Invalid(problems);
    }

    /**
     * Wraps a table that this process created or has already validated.
     *
     * @throws IllegalArgumentException if the table is invalid; the message lists the violations
     */
    public static Ring require(RingTable table) {
        return switch (of(table)) {
            case RingCheck.Valid(Ring ring) -> ring;
            case RingCheck.Invalid invalid -> throw new IllegalArgumentException("invalid ring: " + invalid.message());
        };
    }

    /** Returns the protobuf form that is sent and stored. */
    public RingTable table() {
        return table;
    }

    public String cluster() {
        return table.getCluster();
    }

    /** Returns the cluster ID, a lower-case UUID. */
    public String clusterId() {
        return table.getClusterId();
    }

    /** Returns the ring's version, which starts at 1 and increases with every change. */
    public long epoch() {
        return table.getEpoch();
    }

    /** Returns the SHA-256 of the canonical form as 64 hex digits. */
    public String hash() {
        return table.getHash();
    }

    public Defaults defaults() {
        return table.getDefaults();
    }

    /** Returns whether the conflict policy keeps concurrent values, so that replacing them needs a causal context. */
    public boolean keepsSiblings() {
        String policy = defaults().getConflictResolution();
        return policy.equals("Siblings") || policy.equals("Custom");
    }

    /** Returns the members in index order. */
    public List<Member> members() {
        return table.getMembersList();
    }

    /** Looks up a member by its store ID (16 lower-case hex digits). */
    public Optional<Member> member(String storeId) {
        return Optional.ofNullable(memberByStoreId.get(storeId));
    }

    /**
     * Returns the suffix of a member's HLC timestamps, from 0 to {@link MemberIndexes#TIMESTAMP_SUFFIXES} - 1, or empty if the
     * store is not a member.
     */
    public OptionalInt stampEnding(String storeId) {
        Member member = memberByStoreId.get(storeId);
        return member == null ? OptionalInt.empty() : OptionalInt.of(link.timestampSuffix(member.getIndex()));
    }

    /** Returns the partition count, a power of two from 8 to 1024. */
    public int partitions() {
        return replicasByPartition.size();
    }

    /** Returns the partition of a key of any length, from 0 to {@code partitions() - 1}. */
    public int partitionOf(byte[] key) {
        return Partitioner.partition(key, partitions());
    }

    /**
     * Returns whether all writes go through the leader of the partition's Raft group, with {@link #write} as the write
     * quorum.
     */
    public boolean hasSingleLeader(int partition) {
        return partitions[partition].getSingleLeader();
    }

    /** Returns the value that {@link #hasSingleLeader} will have after the move. */
    public boolean targetHasSingleLeader(int partition) {
        return moves(partition) ? move(partition).getSingleLeader() : hasSingleLeader(partition);
    }

    /**
     * Returns whether the partition is in single-leader mode before or after its move. Leaderless writes are then
     * rejected.
     */
    public boolean isWrittenByLeader(int partition) {
        return hasSingleLeader(partition) || targetHasSingleLeader(partition);
    }

    /** Returns the partition's 1 to 7 distinct replicas, primary first. */
    public List<Member> replicas(int partition) {
        return replicasByPartition.get(partition);
    }

    public Member primary(int partition) {
        return replicasByPartition.get(partition).getFirst();
    }

    public boolean isReplica(int partition, String storeId) {
        return containsStore(replicasByPartition.get(partition), storeId);
    }

    private static boolean containsStore(List<Member> members, String storeId) {
        for (Member member : members) {
            if (member.getStoreId().equals(storeId)) {
                return true;
            }
        }
        return false;
    }

    // Raft logs

    /** Returns the Raft log that orders the partition's writes. */
    public LogName log(int partition) {
        return logByPartition.get(partition);
    }

    /**
     * Returns the lowest partition that can share a Raft log with this one. Returns -1 while it moves, and if its commit quorum
     * is not a majority: with one member down, its handover could not finish, and would block a change of that quorum.
     */
    public int replicaSet(int partition) {
        return replicaSetByPartition[partition];
    }

    /** Returns whether the partition is passing from one Raft log to another. */
    public boolean isHandedOver(int partition) {
        return partitions[partition].hasPreviousLog();
    }

    /** Returns the log that the partition is leaving. Meaningful only if {@link #isHandedOver} is true. */
    public LogName previousLog(int partition) {
        return LogName.of(partitions[partition].getPreviousLog());
    }

    /** Returns all logs in the order of their heads, including those that partitions are leaving. */
    public Set<LogName> logs() {
        return Collections.unmodifiableSet(partitionsByLog.keySet());
    }

    /** Returns the log's partitions in ascending order. Empty if the ring does not name the log. */
    public List<Integer> partitionsOf(LogName log) {
        return partitionsByLog.getOrDefault(log, List.of());
    }

    // Partition moves

    /** Returns whether the partition is moving to other replicas or quorums. */
    public boolean moves(int partition) {
        return partitions[partition].hasMove();
    }

    /** Returns the moving partitions in ascending order. */
    public List<Integer> moving() {
        return IntStream.range(0, partitions()).filter(this::moves).boxed().toList();
    }

    /** Returns the partition's move. Meaningful only if {@link #moves} is true. */
    public Move move(int partition) {
        return partitions[partition].getMove();
    }

    /** Returns the replicas after the move, primary first, or the current replicas if the partition is not moving. */
    public List<Member> target(int partition) {
        return moveMembersByPartition.get(partition).target();
    }

    /** Returns the 1 to 14 distinct members that receive writes: the current replicas, then the joining ones. */
    public List<Member> holders(int partition) {
        return moveMembersByPartition.get(partition).holders();
    }

    /**
     * Returns the members that serve reads and version queries: the target replicas in phase READ_NEW, otherwise the
     * current replicas.
     */
    public List<Member> readers(int partition) {
        return moveMembersByPartition.get(partition).readers();
    }

    /** Returns whether the store receives the partition's writes, as a current or joining replica. */
    public boolean isHolder(int partition, String storeId) {
        return containsStore(holders(partition), storeId);
    }

    /** Returns whether the store is among the partition's {@link #target} replicas. */
    public boolean isTarget(int partition, String storeId) {
        return containsStore(target(partition), storeId);
    }

    /** Returns whether the store is a target replica of a move but not a current replica. */
    public boolean joins(int partition, String storeId) {
        return moves(partition) && isTarget(partition, storeId) && !isReplica(partition, storeId);
    }

    /**
     * Returns whether the store is joining the partition in phase COPY. Its data may be incomplete and is not read yet;
     * the source replicas hold all data.
     */
    public boolean copies(int partition, String storeId) {
        return joins(partition, storeId) && move(partition).getPhase() == MovePhase.COPY;
    }

    /**
     * Returns whether the store may coordinate requests. A current replica always may, a joining replica only once it
     * serves reads.
     */
    public boolean coordinates(int partition, String storeId) {
        return isReplica(partition, storeId) || containsStore(readers(partition), storeId);
    }

    /** Returns the epoch in which the move started, which identifies the move, or 0 if the partition is not moving. */
    public long copyEpoch(int partition) {
        return moves(partition) ? move(partition).getCopyEpoch() : 0;
    }

    /** Returns the value that {@link #read} will have after the move. */
    public int targetRead(int partition) {
        return moves(partition) ? move(partition).getRead() : read(partition);
    }

    /** Returns the value that {@link #write} will have after the move. */
    public int targetWrite(int partition) {
        return moves(partition) ? move(partition).getWrite() : write(partition);
    }

    /** Returns the quorum requirements of the current replicas. */
    public QuorumNeeds needs(int partition) {
        return new QuorumNeeds(replicas(partition), read(partition), write(partition), hasSingleLeader(partition));
    }

    /** Returns the quorum requirements of the target replicas. */
    public QuorumNeeds targetNeeds(int partition) {
        return new QuorumNeeds(
                target(partition), targetRead(partition), targetWrite(partition), targetHasSingleLeader(partition));
    }

    /**
     * Returns the partitions of which the store is a current or joining replica, in ascending order. Empty if the store
     * is not a member.
     */
    public List<Integer> partitionsOf(String storeId) {
        List<Integer> held = new ArrayList<>();
        for (int p = 0; p < partitions(); p++) {
            if (isHolder(p, storeId)) {
                held.add(p);
            }
        }
        return List.copyOf(held);
    }

    /** Returns the lowest index that a new member may get. */
    public int nextMemberIndex() {
        int next = table.getNextMemberIndex();
        return next != 0 || table.getMembersCount() == 0
                ? next
                : table.getMembers(table.getMembersCount() - 1).getIndex() + 1;
    }

    /** Returns the read quorum of level {@code eventual}, from 1 to N. */
    public int read(int partition) {
        return partitions[partition].getRead();
    }

    /** Returns the write quorum of level {@code eventual}, from 1 to N. */
    public int write(int partition) {
        return partitions[partition].getWrite();
    }

    /** Returns the quorum of level {@code quorum}: floor(N / 2) + 1. */
    public int majority(int partition) {
        return QuorumNeeds.majority(replicasByPartition.get(partition).size());
    }

    /** Whether the cluster is importing its initial data, and so serves no clients. */
    public boolean isLoading() {
        return table.hasLoading();
    }

    /** The link to another cluster, which may not {@linkplain RingLink#exists exist}. */
    public RingLink link() {
        return link;
    }

    public ProtocolLevel level() {
        return ProtocolLevel.of(table);
    }

    /** Whether the cluster refuses all writes of clients. */
    public boolean isReadOnly() {
        return table.getReadOnly();
    }

    /** The epoch of the ring that applied the latest forced recovery; 0 if there was none. */
    public long recoveryEpoch() {
        return table.getRecovery().getEpoch();
    }

    /** Whether a forced recovery excluded the store from the cluster. */
    public boolean isExcluded(String storeId) {
        return table.hasRecovery()
                && table.getRecovery().getExcludedStoresList().contains(storeId);
    }

    /** Returns the epoch that last changed the partition. Messages sent under an older epoch are rejected. */
    public long changedEpoch(int partition) {
        return partitions[partition].getChangedEpoch();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Ring ring && table.equals(ring.table);
    }

    @Override
    public int hashCode() {
        return table.hashCode();
    }

    @Override
    public String toString() {
        return "ring " + cluster() + " epoch " + epoch() + " " + hash().substring(0, 12);
    }
}
