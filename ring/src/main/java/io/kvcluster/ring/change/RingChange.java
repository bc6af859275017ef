package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.LinkRole;
import io.kvcluster.proto.ring.Loading;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.LogName;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingJson;
import io.kvcluster.ring.placement.Candidate;
import io.kvcluster.ring.placement.Placement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Creates the first ring and derives each later ring from its predecessor. Only this class sets epochs, changed epochs
 * and the hash chain.
 */
public final class RingChange {
    private RingChange() {}

    /** A pod that has reported its store ID. Zone and datacenter may be empty; the weight is normally 1. */
    public record NewMember(
            String name, String storeId, int incarnation, String address, String zone, String datacenter, int weight) {
        public NewMember(String name, String storeId, int incarnation, String address, String zone) {
            this(name, storeId, incarnation, address, zone, "", 1);
        }
    }

    /**
     * Parameters of the first ring.
     *
     * @param clusterId a new lower-case UUID
     * @param replicationFactor 1..7, and at most the number of members
     * @param read read quorum of level eventual, 1..replicationFactor
     * @param write write quorum of level eventual, 1..replicationFactor
     * @param partitions a power of two, 8..1024
     * @param singleLeader one member accepts all writes, with {@code write} as the write quorum
     */
    public record InitialRing(
            String cluster,
            String clusterId,
            List<NewMember> members,
            int replicationFactor,
            int read,
            int write,
            int partitions,
            Defaults defaults,
            boolean singleLeader,
            ProtocolLevel level) {
        public InitialRing {
            members = List.copyOf(members);
        }

        /** Creates the parameters of a leaderless cluster of this release. */
        public InitialRing(
                String cluster,
                String clusterId,
                List<NewMember> members,
                int replicationFactor,
                int read,
                int write,
                int partitions,
                Defaults defaults) {
            this(
                    cluster,
                    clusterId,
                    members,
                    replicationFactor,
                    read,
                    write,
                    partitions,
                    defaults,
                    false,
                    ProtocolLevel.NEWEST);
        }
    }

    /** The first ring, or the reasons why the parameters are invalid. */
    public sealed interface Result {}

    /**
     * The first ring.
     *
     * @param distinctReplicaSets number of distinct replica sets; with fewer sets, fewer combinations of failures lose
     *     data
     */
    public record Created(Ring ring, int distinctReplicaSets) implements Result {}

    public record Refused(List<String> problems) implements Result {
        public Refused {
            problems = List.copyOf(problems);
        }
    }

    /** Creates the ring of epoch 1. The result is deterministic and independent of the order of the members. */
    public static Result first(InitialRing first) {
        return first(first, RingTable.newBuilder());
    }

    /** Like {@link #first(InitialRing)}, for a cluster that loads a restore plan. It must be leaderless. */
    public static Result firstLoading(InitialRing first, String planSha256) {
        return first(
                first, RingTable.newBuilder().setLoading(Loading.newBuilder().setPlanSha256(planSha256)));
    }

    /** Like {@link #first(InitialRing)}, for a secondary that awaits its initial copy. It must be leaderless. */
    public static Result firstSecondary(InitialRing first, DesiredLink link) {
        return first(
                first,
                RingTable.newBuilder()
                        .setLoading(Loading.getDefaultInstance())
                        .setLink(link.unbound(LinkRole.SECONDARY)));
    }

    private static Result first(InitialRing first, RingTable.Builder table) {
        List<NewMember> members = first.members().stream()
                .sorted(Comparator.comparing(NewMember::name).thenComparing(NewMember::storeId))
                .toList();
        List<Candidate> candidates = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            candidates.add(
                    new Candidate(i, members.get(i).zone(), members.get(i).weight()));
        }
        return switch (Placement.place(candidates, List.of(), first.replicationFactor(), first.partitions())) {
            case Placement.Unplaceable(String why) -> new Refused(List.of(why));
            case Placement.Placed placed -> buildFirstRing(first, table, members, placed);
        };
    }

    private static Result buildFirstRing(
            InitialRing first, RingTable.Builder table, List<NewMember> members, Placement.Placed placed) {
        table.setCluster(first.cluster())
                .setClusterId(first.clusterId())
                .setEpoch(1)
                .setProtocol(first.level().toField())
                .setDefaults(first.defaults());
        for (int i = 0; i < members.size(); i++) {
            NewMember member = members.get(i);
            table.addMembers(Member.newBuilder()
                    .setIndex(i)
                    .setName(member.name())
                    .setStoreId(member.storeId())
                    .setIncarnation(member.incarnation())
                    .setAddress(member.address())
                    .setZone(member.zone())
                    .setDatacenter(member.datacenter())
                    .setState(MemberState.NORMAL));
        }
        List<List<Integer>> target =
                first.singleLeader() ? SingleLeader.order(placed.target(), List.of()) : placed.target();
        for (List<Integer> replicas : target) {
            table.addPartitions(Partition.newBuilder()
                    .addAllReplicas(replicas)
                    .setRead(first.read())
                    .setWrite(first.write())
                    .setSingleLeader(first.singleLeader())
                    .setChangedEpoch(1));
        }
        table.setMode(SingleLeader.mode(table));
        return switch (Ring.of(withHash(table))) {
            case RingCheck.Valid(Ring ring) -> new Created(ring, placed.distinctReplicaSets());
            case RingCheck.Invalid(List<String> problems) -> new Refused(problems);
        };
    }

    /**
     * Applies an edit and returns the next ring, with the epoch incremented and {@code previousHash} set. Edited partitions, and those that share their Raft logs,
     * get the new epoch as their changed epoch and the others keep theirs; any changed epoch set by the edit
     * is ignored.
     */
    public static RingCheck next(Ring previous, Consumer<RingTable.Builder> edit) {
        RingTable.Builder table = previous.table().toBuilder();
        edit.accept(table);
        table.setEpoch(previous.epoch() + 1).setPreviousHash(previous.hash()).setMode(SingleLeader.mode(table));
        // A forced recovery changes every partition, so that all messages sent under an older ring are refused.
        boolean recovered = table.getRecovery().getEpoch() != previous.recoveryEpoch();
        int count = Math.min(table.getPartitionsCount(), previous.partitions());
        Set<LogName> changed = new HashSet<>();
        for (int p = 0; p < count; p++) {
            Partition.Builder after = table.getPartitionsBuilder(p).setChangedEpoch(previous.changedEpoch(p));
            if (recovered || !after.build().equals(previous.table().getPartitions(p))) {
                changed.add(LogName.of(p, after.build()));
            }
        }
        for (int p = 0; p < count; p++) {
            if (changed.contains(LogName.of(p, table.getPartitions(p)))) {
                table.getPartitionsBuilder(p).setChangedEpoch(table.getEpoch());
            }
        }
        return Ring.of(withHash(table));
    }

    /** Returns a first ring in which the partitions share their Raft logs from the start, for nodes without an operator. */
    public static Ring withSharedLogs(Ring first) {
        RingTable.Builder table = first.table().toBuilder();
        Handovers.sharedLogs(first, 0)
                .forEach((log, partitions) ->
                        partitions.forEach(p -> table.getPartitionsBuilder(p).setLog(log.toProto())));
        return Ring.require(withHash(table));
    }

    /** Builds the table and sets its hash. */
    public static RingTable withHash(RingTable.Builder table) {
        return table.setHash(RingJson.hash(table.build())).build();
    }

    /** Returns 16 hex digits that no other ring yields, because the hash covers the random cluster ID and the epoch. */
    public static String uniqueId(Ring ring) {
        return ring.hash().substring(0, 16);
    }
}
