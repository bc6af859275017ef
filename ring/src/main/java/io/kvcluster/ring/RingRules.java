package io.kvcluster.ring;

import com.google.protobuf.Message;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.LinkRole;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberDelay;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.Move;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.proto.ring.Recovery;
import io.kvcluster.proto.ring.ReplicationDelay;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.proto.ring.SiblingCheck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates a ring table and describes each violation. An instance validates one table once. */
final class RingRules {
    /** Validation stops after this many violations. */
    static final int MAX_PROBLEMS = 50;

    static final int MAX_MEMBERS = 1024;
    static final int MAX_REPLICAS = 7;
    /** JSON parsers that use doubles would round larger values. */
    static final long MAX_EPOCH = (1L << 53) - 1;

    static final int MAX_FSYNC_INTERVAL_MILLIS = 60_000;
    static final int MAX_DELAY_MILLIS = 10_000;

    private static final Pattern DNS_LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
    static final Pattern UUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

    private static final Pattern STORE_ID = Pattern.compile("[0-9a-f]{16}");
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9]([-.:A-Za-z0-9_]{0,251}[A-Za-z0-9])?");
    private static final Pattern LABEL_VALUE = Pattern.compile("([A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?)?");
    private static final Set<String> CONSISTENCIES = Set.of("local", "one", "eventual", "quorum", "all", "strong");
    private static final Set<String> CONFLICT_RESOLUTIONS = Set.of("LastWriterWins", "Siblings", "Custom");

    private final RingTable table;
    private final List<String> problems = new ArrayList<>();

    private RingRules(RingTable table) {
        this.table = table;
    }

    /** Returns the violations in table order, or an empty list if the table is valid. */
    static List<String> problemsOf(RingTable table) {
        RingRules rules = new RingRules(table);
        rules.checkHeader();
        rules.checkDefaults();
        rules.checkMembers();
        rules.checkPartitions();
        if (table.hasRecovery()) {
            rules.checkRecovery();
        }
        if (table.hasLoading()) {
            rules.checkLoading();
        }
        if (table.hasLink()) {
            rules.rejectUnknownFields("link", table.getLink());
            LinkRules.check(table, rules::require);
        }
        if (table.hasSiblingCheck()) {
            rules.checkSiblingCheck();
        }
        if (rules.problems.isEmpty()) {
            rules.checkCanonicalForm();
        }
        return rules.problems;
    }

    private void checkSiblingCheck() {
        SiblingCheck check = table.getSiblingCheck();
        rejectUnknownFields("siblingCheck", check);
        require(
                LinkRules.ID.matcher(check.getId()).matches(),
                "siblingCheck.id",
                check.getId(),
                "must be 16 lower-case hex digits");
        require(!check.getPausing() || table.getReadOnly(), "siblingCheck.pausing", true, "requires readOnly");
    }

    private void checkHeader() {
        rejectUnknownFields("ring", table);
        require(
                Integer.compareUnsigned(table.getProtocol(), ProtocolLevel.NEWEST.version()) <= 0,
                "protocol",
                Integer.toUnsignedString(table.getProtocol()),
                "this release supports at most " + ProtocolLevel.NEWEST.version() + "; a newer release wrote the ring");
        require(DNS_LABEL.matcher(table.getCluster()).matches(), "cluster", table.getCluster(), "must be a DNS label");
        require(
                UUID.matcher(table.getClusterId()).matches(),
                "clusterId",
                table.getClusterId(),
                "must be a UUID in lower case");
        require(
                table.getEpoch() >= 1 && table.getEpoch() <= MAX_EPOCH,
                "epoch",
                Long.toUnsignedString(table.getEpoch()),
                "must be in 1..2^53-1");
        String previous = table.getPreviousHash();
        if (table.getEpoch() == 1) {
            require(previous.isEmpty(), "previousHash", previous, "must be empty in epoch 1");
        } else {
            require(SHA256.matcher(previous).matches(), "previousHash", previous, "must be 64 lower-case hex digits");
        }
        boolean hasSingleLeader = table.getPartitionsList().stream()
                .anyMatch(partition ->
                        partition.getSingleLeader() || partition.getMove().getSingleLeader());
        require(
                table.getMode() == (hasSingleLeader ? Mode.SINGLE_LEADER : Mode.LEADERLESS),
                "mode",
                table.getMode(),
                hasSingleLeader
                        ? "must be SINGLE_LEADER, because a partition or its move has singleLeader set"
                        : "must be LEADERLESS");
        require(
                !hasSingleLeader || table.getDefaults().getConflictResolution().equals("LastWriterWins"),
                "defaults.conflictResolution",
                table.getDefaults().getConflictResolution(),
                "must be LastWriterWins with mode SINGLE_LEADER");
    }

    private void checkDefaults() {
        Defaults defaults = table.getDefaults();
        rejectUnknownFields("defaults", defaults);
        require(
                CONSISTENCIES.contains(defaults.getConsistency()),
                "defaults.consistency",
                defaults.getConsistency(),
                "must be local, one, eventual, quorum, all or strong");
        require(
                CONFLICT_RESOLUTIONS.contains(defaults.getConflictResolution()),
                "defaults.conflictResolution",
                defaults.getConflictResolution(),
                "must be LastWriterWins, Siblings or Custom");
        boolean custom = defaults.getConflictResolution().equals("Custom");
        require(
                custom
                        ? DNS_LABEL.matcher(defaults.getResolver()).matches()
                        : defaults.getResolver().isEmpty(),
                "defaults.resolver",
                defaults.getResolver(),
                custom
                        ? "must name a resolver (1 to 63 of a-z, 0-9 and -) with conflictResolution Custom"
                        : "must be empty without conflictResolution Custom");
        int interval = defaults.getFsyncIntervalMillis();
        switch (defaults.getDurability()) {
            case "Fsync" ->
                require(
                        interval == 0,
                        "defaults.fsyncIntervalMillis",
                        Integer.toUnsignedString(interval),
                        "must be 0 with durability Fsync");
            case "Periodic" ->
                require(
                        interval >= 1 && interval <= MAX_FSYNC_INTERVAL_MILLIS,
                        "defaults.fsyncIntervalMillis",
                        Integer.toUnsignedString(interval),
                        "must be in 1.." + MAX_FSYNC_INTERVAL_MILLIS + " with durability Periodic");
            default -> require(false, "defaults.durability", defaults.getDurability(), "must be Fsync or Periodic");
        }
        checkDelay(defaults.getReplicationDelay());
    }

    private void checkDelay(ReplicationDelay delay) {
        String field = "defaults.replicationDelay";
        rejectUnknownFields(field, delay);
        checkBounds(field, delay.getMinMillis(), delay.getMaxMillis());
        for (int i = 0; i < delay.getMembersCount() && !hasMaxProblems(); i++) {
            MemberDelay member = delay.getMembers(i);
            rejectUnknownFields(field + ".members[" + i + "]", member);
            checkBounds(field + ".members[" + i + "]", member.getMinMillis(), member.getMaxMillis());
        }
    }

    private void checkBounds(String field, int min, int max) {
        require(
                min >= 0 && min <= max && max <= MAX_DELAY_MILLIS,
                field,
                Integer.toUnsignedString(min) + ".." + Integer.toUnsignedString(max) + " ms",
                "must be within 0.." + MAX_DELAY_MILLIS + " ms, with the minimum first");
    }

    private void checkMembers() {
        int count = table.getMembersCount();
        require(count >= 1 && count <= MAX_MEMBERS, "members", count, "must list 1.." + MAX_MEMBERS + " members");
        Map<String, Integer> positionByStoreId = new HashMap<>();
        Map<String, Integer> positionByName = new HashMap<>();
        Map<String, Integer> positionByAddress = new HashMap<>();
        long last = -1;
        for (int i = 0; i < count && !hasMaxProblems(); i++) {
            Member member = table.getMembers(i);
            String field = "members[" + i + "]";
            checkMember(field, member);
            long index = Integer.toUnsignedLong(member.getIndex());
            require(
                    index > last && index <= Integer.MAX_VALUE,
                    field + ".index",
                    index,
                    "must be greater than the previous index (" + last + ") and below 2^31");
            last = index;
            requireUnique(positionByStoreId, i, "storeId", member.getStoreId());
            require(
                    table.getNextMemberIndex() == 0 || index < Integer.toUnsignedLong(table.getNextMemberIndex()),
                    field + ".index",
                    index,
                    "must be below nextMemberIndex (" + Integer.toUnsignedString(table.getNextMemberIndex()) + ")");
            // A replaced member's pod may already be running again under the same name with a new store.
            if (member.getState() != MemberState.REPLACED) {
                requireUnique(positionByName, i, "name", member.getName());
                requireUnique(positionByAddress, i, "address", member.getAddress());
            }
        }
    }

    private void checkMember(String field, Member member) {
        rejectUnknownFields(field, member);
        require(
                DNS_LABEL.matcher(member.getName()).matches(),
                field + ".name",
                member.getName(),
                "must be a DNS label");
        require(
                STORE_ID.matcher(member.getStoreId()).matches()
                        && !member.getStoreId().equals("0000000000000000"),
                field + ".storeId",
                member.getStoreId(),
                "must be 16 lower-case hex digits, not all 0");
        require(
                member.getIncarnation() != 0,
                field + ".incarnation",
                Integer.toUnsignedString(member.getIncarnation()),
                "must be at least 1");
        require(
                HOST.matcher(member.getAddress()).matches(),
                field + ".address",
                member.getAddress(),
                "must be a host name or address of 1..253 characters, without a port");
        require(
                LABEL_VALUE.matcher(member.getZone()).matches(),
                field + ".zone",
                member.getZone(),
                "must be a Kubernetes label value, at most 63 characters");
        require(
                LABEL_VALUE.matcher(member.getDatacenter()).matches(),
                field + ".datacenter",
                member.getDatacenter(),
                "must be a Kubernetes label value, at most 63 characters");
        require(
                member.getState() != MemberState.MEMBER_STATE_UNSPECIFIED
                        && member.getState() != MemberState.UNRECOGNIZED,
                field + ".state",
                member.getState() == MemberState.UNRECOGNIZED ? member.getStateValue() : member.getState(),
                "must be JOINING, NORMAL, LEAVING or REPLACED");
        require(
                !member.getDiskGone() || member.getState() == MemberState.REPLACED,
                field + ".diskGone",
                member.getDiskGone(),
                "must be absent unless state is REPLACED");
    }

    private void requireUnique(Map<String, Integer> seen, int position, String fieldName, String value) {
        Integer firstPosition = seen.putIfAbsent(value, position);
        require(
                firstPosition == null,
                "members[" + position + "]." + fieldName,
                value,
                "must be unique, and members[" + firstPosition + "] has the same value");
    }

    private void checkPartitions() {
        int count = table.getPartitionsCount();
        require(
                Partitioner.isPartitionCount(count),
                "partitions",
                count,
                "must be a power of two in " + Partitioner.MIN_PARTITIONS + ".." + Partitioner.MAX_PARTITIONS);
        Set<Integer> members = new HashSet<>();
        table.getMembersList().forEach(member -> members.add(member.getIndex()));
        for (int p = 0; p < count && !hasMaxProblems(); p++) {
            checkPartition("partitions[" + p + "]", table.getPartitions(p), members);
            LogRules.problemOf(table, p).filter(unused -> !hasMaxProblems()).ifPresent(problems::add);
        }
    }

    private void checkPartition(String field, Partition partition, Set<Integer> members) {
        rejectUnknownFields(field, partition);
        rejectUnknownFields(field + ".log", partition.getLog());
        rejectUnknownFields(field + ".previousLog", partition.getPreviousLog());
        checkReplicas(field, partition.getReplicasList(), partition.getRead(), partition.getWrite(), members);
        require(
                partition.getChangedEpoch() >= 1
                        && Long.compareUnsigned(partition.getChangedEpoch(), table.getEpoch()) <= 0,
                field + ".changedEpoch",
                Long.toUnsignedString(partition.getChangedEpoch()),
                "must be in 1..epoch (" + Long.toUnsignedString(table.getEpoch()) + ")");
        if (partition.hasMove()) {
            checkMove(field, partition, members);
        }
    }

    private void checkReplicas(String field, List<Integer> replicas, int read, int write, Set<Integer> members) {
        int factor = replicas.size();
        require(
                factor >= 1 && factor <= MAX_REPLICAS,
                field + ".replicas",
                replicas,
                "must list 1.." + MAX_REPLICAS + " members");
        require(
                new HashSet<>(replicas).size() == factor,
                field + ".replicas",
                replicas,
                "must list each member only once");
        for (int replica : replicas) {
            require(
                    members.contains(replica),
                    field + ".replicas",
                    replicas,
                    "must list members of this ring, and no member has index " + Integer.toUnsignedString(replica));
        }
        requireQuorum(field + ".read", read, factor);
        requireQuorum(field + ".write", write, factor);
    }

    private void checkMove(String field, Partition partition, Set<Integer> members) {
        Move move = partition.getMove();
        String moveField = field + ".move";
        rejectUnknownFields(moveField, move);
        checkReplicas(moveField, move.getReplicasList(), move.getRead(), move.getWrite(), members);
        boolean sameMembers = new HashSet<>(move.getReplicasList()).equals(new HashSet<>(partition.getReplicasList()));
        require(
                !sameMembers
                        || move.getRead() != partition.getRead()
                        || move.getWrite() != partition.getWrite()
                        || move.getSingleLeader() != partition.getSingleLeader(),
                moveField + ".replicas",
                move.getReplicasList(),
                "must differ from " + field + ".replicas unless the quorums or singleLeader change");
        require(
                move.getPhase() == MovePhase.COPY
                        || move.getPhase() == MovePhase.READ_NEW
                        || move.getPhase() == MovePhase.BACK,
                moveField + ".phase",
                move.getPhase() == MovePhase.UNRECOGNIZED ? move.getPhaseValue() : move.getPhase(),
                "must be COPY, READ_NEW or BACK");
        long copyEpoch = move.getCopyEpoch();
        long changed = partition.getChangedEpoch();
        boolean isCopyPhase = move.getPhase() == MovePhase.COPY;
        require(
                copyEpoch >= 1 && (isCopyPhase ? copyEpoch == changed : Long.compareUnsigned(copyEpoch, changed) < 0),
                moveField + ".copyEpoch",
                Long.toUnsignedString(copyEpoch),
                (isCopyPhase ? "must be changedEpoch (" : "must be before changedEpoch (")
                        + Long.toUnsignedString(changed) + ") in phase " + move.getPhase());
    }

    private void requireQuorum(String field, int quorum, int factor) {
        require(
                quorum >= 1 && quorum <= factor,
                field,
                Integer.toUnsignedString(quorum),
                "must be in 1.." + factor + ", the number of replicas");
    }

    /** A leader trusts its own replica, so it must not be elected before the data is complete. */
    private void checkLoading() {
        rejectUnknownFields("loading", table.getLoading());
        String plan = table.getLoading().getPlanSha256();
        boolean secondary = table.getLink().getRole() == LinkRole.SECONDARY;
        require(
                secondary ? plan.isEmpty() : SHA256.matcher(plan).matches(),
                "loading.planSha256",
                "'" + plan + "'",
                secondary ? "must be empty on a secondary" : "must be 64 lower-case hex digits");
        require(
                table.getMode() != Mode.SINGLE_LEADER,
                "mode",
                table.getMode().name(),
                "must be LEADERLESS while the ring is loading");
    }

    private void checkRecovery() {
        Recovery recovery = table.getRecovery();
        rejectUnknownFields("recovery", recovery);
        require(
                recovery.getEpoch() >= 2 && recovery.getEpoch() <= table.getEpoch(),
                "recovery.epoch",
                Long.toUnsignedString(recovery.getEpoch()),
                "must be in 2..epoch (" + Long.toUnsignedString(table.getEpoch()) + ")");
        String previous = "";
        for (int i = 0; i < recovery.getExcludedStoresCount() && !hasMaxProblems(); i++) {
            String store = recovery.getExcludedStores(i);
            String field = "recovery.excludedStores[" + i + "]";
            require(STORE_ID.matcher(store).matches(), field, store, "must be 16 lower-case hex digits");
            require(store.compareTo(previous) > 0, field, store, "must be greater than the previous entry");
            previous = store;
        }
        Set<String> excluded = new HashSet<>(recovery.getExcludedStoresList());
        for (int i = 0; i < table.getMembersCount() && !hasMaxProblems(); i++) {
            Member member = table.getMembers(i);
            require(
                    member.getDiskGone() || !excluded.contains(member.getStoreId()),
                    "members[" + i + "].diskGone",
                    false,
                    "must be true, because a forced recovery excluded store " + member.getStoreId());
        }
        for (int p = 0; p < table.getPartitionsCount() && !hasMaxProblems(); p++) {
            long changed = table.getPartitions(p).getChangedEpoch();
            require(
                    changed >= recovery.getEpoch(),
                    "partitions[" + p + "].changedEpoch",
                    Long.toUnsignedString(changed),
                    "must be at least recovery.epoch (" + Long.toUnsignedString(recovery.getEpoch()) + ")");
        }
    }

    /** Runs only after all field checks have passed, because the size and hash of an invalid table are meaningless. */
    private void checkCanonicalForm() {
        int bytes = RingJson.canonicalBytes(table).length;
        require(
                bytes <= RingJson.MAX_BYTES,
                "the canonical form",
                bytes + " bytes",
                "must have at most " + RingJson.MAX_BYTES + " bytes");
        String expected = RingJson.hash(table);
        require(
                table.getHash().equals(expected),
                "hash",
                table.getHash(),
                "must be the SHA-256 of the canonical form with an empty hash, " + expected);
    }

    /** A release must not act on a ring with fields that it does not know, and could not compute that ring's hash. */
    private void rejectUnknownFields(String field, Message message) {
        require(
                message.getUnknownFields().asMap().isEmpty(),
                field,
                "field number "
                        + message.getUnknownFields().asMap().keySet().stream()
                                .findFirst()
                                .orElse(0),
                "this release does not know that field; a newer release wrote the ring");
    }

    private void require(boolean holds, String field, @Nullable Object value, String rule) {
        if (!holds && !hasMaxProblems()) {
            problems.add(field + " is " + abbreviate(String.valueOf(value)) + ", but " + rule);
        }
    }

    private boolean hasMaxProblems() {
        return problems.size() >= MAX_PROBLEMS;
    }

    private static String abbreviate(String value) {
        String shortened = value.length() <= 80 ? value : value.substring(0, 77) + "...";
        return shortened.isEmpty() ? "empty" : shortened;
    }
}
