package io.kvcluster.ring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.LinkRole;
import io.kvcluster.proto.ring.LogId;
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
import java.util.List;

/**
 * The canonical JSON form of a ring table. Each table has exactly one text, which uses the field names of the protobuf
 * JSON mapping and puts each member and partition on its own line for readable diffs.
 *
 * <p>The writer uses no library because the ring hash covers these exact bytes: a change in a library's escaping would
 * change every hash.
 */
public final class RingJson {
    /** Maximum size of the canonical form. A ring must fit into a ConfigMap with a wide margin. */
    public static final int MAX_BYTES = 256 * 1024;

    private RingJson() {}

    /** Returns the canonical text, which ends with a line feed. The table need not be valid. */
    public static String write(RingTable table) {
        StringBuilder out = new StringBuilder(128 + 256 * table.getMembersCount() + 72 * table.getPartitionsCount());
        out.append("{\n");
        field(out, "cluster", table.getCluster()).append(",\n");
        field(out, "clusterId", table.getClusterId()).append(",\n");
        field(out, "epoch", table.getEpoch()).append(",\n");
        field(out, "hash", table.getHash()).append(",\n");
        field(out, "previousHash", table.getPreviousHash()).append(",\n");
        field(out, "mode", table.getMode(), Mode.UNRECOGNIZED, table.getModeValue());
        out.append(",\n");
        if (table.hasDefaults()) {
            writeDefaults(out, table.getDefaults());
            out.append(",\n");
        }
        // Omitted when unset, so that the hash matches that of older releases.
        if (table.getNextMemberIndex() != 0) {
            field(out, "nextMemberIndex", Integer.toUnsignedLong(table.getNextMemberIndex()))
                    .append(",\n");
        }
        if (table.getProtocol() != 0) {
            field(out, "protocol", Integer.toUnsignedLong(table.getProtocol())).append(",\n");
        }
        if (table.hasRecovery()) {
            writeRecovery(out, table.getRecovery());
        }
        if (table.hasLoading()) {
            field(out.append("\"loading\": {"), "planSha256", table.getLoading().getPlanSha256())
                    .append("},\n");
        }
        if (table.hasLink()) {
            writeLink(out, table.getLink());
        }
        out.append(table.getReadOnly() ? "\"readOnly\": true,\n" : "");
        if (table.hasSiblingCheck()) {
            writeSiblingCheck(out, table.getSiblingCheck());
        }
        out.append("\"members\": [");
        for (int i = 0; i < table.getMembersCount(); i++) {
            out.append(i == 0 ? "\n" : ",\n");
            writeMember(out, table.getMembers(i));
        }
        out.append("\n],\n\"partitions\": [");
        for (int i = 0; i < table.getPartitionsCount(); i++) {
            out.append(i == 0 ? "\n" : ",\n");
            writePartition(out, table.getPartitions(i));
        }
        return out.append("\n]\n}\n").toString();
    }

    /**
     * Parses and validates a ring. Equivalent JSON that is not in canonical form is rejected, because it shows that the
     * text was edited outside the operator.
     */
    public static RingCheck read(String json) {
        // A string of n characters has at least n bytes, so oversized input is rejected before it is encoded.
        if (json.length() > MAX_BYTES || json.getBytes(UTF_8).length > MAX_BYTES) {
            return invalid("the ring JSON is larger than " + MAX_BYTES + " bytes");
        }
        RingTable.Builder table = RingTable.newBuilder();
        try {
            JsonFormat.parser().merge(json, table);
        } catch (InvalidProtocolBufferException e) {
            return new RingCheck.Invalid(List.of("cannot parse the ring JSON", String.valueOf(e.getMessage())));
        }
        RingCheck check = Ring.of(table.build());
        String canonical = write(table.build());
        if (check instanceof RingCheck.Valid && !canonical.equals(json)) {
            return invalid("the ring JSON differs from the canonical form at line " + firstDifference(canonical, json)
                    + "; only the operator may write it");
        }
        return check;
    }

    /** Returns the hex SHA-256 of the canonical form with an empty {@code hash} field. */
    public static String hash(RingTable table) {
        return Hashing.sha256()
                .hashBytes(canonicalBytes(table.toBuilder().clearHash().build()))
                .toString();
    }

    static byte[] canonicalBytes(RingTable table) {
        return write(table).getBytes(UTF_8);
    }

    private static RingCheck invalid(String problem) {
        return new RingCheck.Invalid(List.of(problem));
    }

    private static int firstDifference(String canonical, String json) {
        int end = Math.min(canonical.length(), json.length());
        int line = 1;
        for (int i = 0; i < end && canonical.charAt(i) == json.charAt(i); i++) {
            if (canonical.charAt(i) == '\n') {
                line++;
            }
        }
        return line;
    }

    private static void writeDefaults(StringBuilder out, Defaults defaults) {
        out.append("\"defaults\": {");
        field(out, "consistency", defaults.getConsistency()).append(", ");
        field(out, "conflictResolution", defaults.getConflictResolution()).append(", ");
        field(out, "durability", defaults.getDurability()).append(", ");
        field(out, "fsyncIntervalMillis", Integer.toUnsignedLong(defaults.getFsyncIntervalMillis()));
        if (!defaults.getResolver().isEmpty()) { // Omitted when unset, so that the hash matches that of older releases.
            field(out.append(", "), "resolver", defaults.getResolver());
        }
        if (defaults.hasReplicationDelay()) {
            writeDelay(out, defaults.getReplicationDelay());
        }
        out.append('}');
    }

    private static void writeRecovery(StringBuilder out, Recovery recovery) {
        field(out.append("\"recovery\": {"), "epoch", recovery.getEpoch()).append(", \"excludedStores\": [");
        for (int i = 0; i < recovery.getExcludedStoresCount(); i++) {
            quoted(out.append(i == 0 ? "" : ","), recovery.getExcludedStores(i));
        }
        out.append("]},\n");
    }

    private static void writeLink(StringBuilder out, ClusterLink link) {
        field(out.append("\"link\": {"), "id", link.getId()).append(", ");
        field(out, "role", link.getRole(), LinkRole.UNRECOGNIZED, link.getRoleValue());
        out.append(", \"multiWriterPrefixes\": [");
        for (int i = 0; i < link.getMultiWriterPrefixesCount(); i++) {
            quoted(out.append(i == 0 ? "" : ","), link.getMultiWriterPrefixes(i));
        }
        field(out.append("], "), "remoteClusterId", link.getRemoteClusterId()).append(", ");
        field(out, "address", link.getAddress()).append(", ");
        field(out, "bytesPerSecond", link.getBytesPerSecond());
        out.append(link.getSynchronous() ? ", \"synchronous\": true" : "");
        out.append(link.getDataLost() ? ", \"dataLost\": true" : "");
        if (link.getDrainRequest() != 0) {
            field(out.append(", "), "drainRequest", link.getDrainRequest());
        }
        if (link.getDrainingFor() != 0) {
            field(out.append(", "), "drainingFor", link.getDrainingFor());
        }
        out.append(link.getDrained() ? ", \"drained\": true" : "");
        out.append(link.getPaused() ? ", \"paused\": true},\n" : "},\n");
    }

    private static void writeSiblingCheck(StringBuilder out, SiblingCheck check) {
        field(out.append("\"siblingCheck\": {"), "id", check.getId());
        out.append(check.getPausing() ? ", \"pausing\": true, " : ", ");
        field(out, "lastPauseMillis", check.getLastPauseMillis()).append("},\n");
    }

    private static void writeDelay(StringBuilder out, ReplicationDelay delay) {
        out.append(", \"replicationDelay\": {");
        writeBounds(out, delay.getMinMillis(), delay.getMaxMillis());
        out.append(", \"members\": [");
        for (int i = 0; i < delay.getMembersCount(); i++) {
            MemberDelay member = delay.getMembers(i);
            field(out.append(i == 0 ? "{" : ", {"), "name", member.getName()).append(", ");
            writeBounds(out, member.getMinMillis(), member.getMaxMillis());
            out.append('}');
        }
        out.append("]}");
    }

    private static void writeBounds(StringBuilder out, int min, int max) {
        field(out, "minMillis", Integer.toUnsignedLong(min)).append(", ");
        field(out, "maxMillis", Integer.toUnsignedLong(max));
    }

    private static void writeMember(StringBuilder out, Member member) {
        out.append('{');
        field(out, "index", Integer.toUnsignedLong(member.getIndex())).append(", ");
        field(out, "name", member.getName()).append(", ");
        field(out, "storeId", member.getStoreId()).append(", ");
        field(out, "incarnation", Integer.toUnsignedLong(member.getIncarnation()))
                .append(", ");
        field(out, "address", member.getAddress()).append(", ");
        field(out, "zone", member.getZone()).append(", ");
        field(out, "datacenter", member.getDatacenter()).append(", ");
        field(out, "state", member.getState(), MemberState.UNRECOGNIZED, member.getStateValue());
        out.append(member.getDiskGone() ? ", \"diskGone\": true}" : "}");
    }

    private static void writePartition(StringBuilder out, Partition partition) {
        out.append('{');
        writeReplicas(out, partition.getReplicasList(), partition.getRead(), partition.getWrite());
        field(out, "changedEpoch", partition.getChangedEpoch());
        writeSingleLeader(out, partition.getSingleLeader());
        if (partition.hasMove()) {
            Move move = partition.getMove();
            out.append(", \"move\": {");
            writeReplicas(out, move.getReplicasList(), move.getRead(), move.getWrite());
            field(out, "phase", move.getPhase(), MovePhase.UNRECOGNIZED, move.getPhaseValue());
            field(out.append(", "), "copyEpoch", move.getCopyEpoch());
            writeSingleLeader(out, move.getSingleLeader());
            out.append('}');
        }
        if (partition.hasLog()) {
            writeLog(out, "log", partition.getLog());
        }
        if (partition.hasPreviousLog()) {
            writeLog(out, "previousLog", partition.getPreviousLog());
        }
        out.append('}');
    }

    private static void writeLog(StringBuilder out, String name, LogId log) {
        out.append(", \"").append(name).append("\": {");
        field(out, "head", Integer.toUnsignedLong(log.getHead()))
                .append(log.getShared() ? ", \"shared\": true, " : ", ");
        field(out, "epoch", log.getEpoch()).append('}');
    }

    /** Omits the field when false, so that the hash matches that of older releases. */
    private static void writeSingleLeader(StringBuilder out, boolean singleLeader) {
        out.append(singleLeader ? ", \"singleLeader\": true" : "");
    }

    private static void writeReplicas(StringBuilder out, List<Integer> replicas, int read, int write) {
        out.append("\"replicas\": [");
        for (int i = 0; i < replicas.size(); i++) {
            out.append(i == 0 ? "" : ",").append(Integer.toUnsignedLong(replicas.get(i)));
        }
        out.append("], ");
        field(out, "read", Integer.toUnsignedLong(read)).append(", ");
        field(out, "write", Integer.toUnsignedLong(write)).append(", ");
    }

    private static StringBuilder field(StringBuilder out, String name, long value) {
        return out.append('"').append(name).append("\": ").append(Long.toUnsignedString(value));
    }

    private static <E extends Enum<E>> void field(StringBuilder out, String name, E value, E unrecognized, int number) {
        if (value == unrecognized) {
            field(out, name, number);
        } else {
            field(out, name, value.name());
        }
    }

    private static StringBuilder field(StringBuilder out, String name, String value) {
        return quoted(out.append('"').append(name).append("\": "), value);
    }

    private static StringBuilder quoted(StringBuilder out, String value) {
        out.append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '"' -> out.append("\\\"");
                case '\\' -> out.append("\\\\");
                default -> {
                    if (c < 0x20) {
                        out.append(String.format("\\u%04x", (int) c));
                    } else {
                        out.append(c);
                    }
                }
            }
        }
        return out.append('"');
    }
}
