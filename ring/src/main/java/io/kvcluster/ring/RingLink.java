package io.kvcluster.ring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.LinkRole;
import java.util.Arrays;

/** What a ring's link to another cluster permits and requires (ADR 38). Immutable. */
public final class RingLink {
    private final ClusterLink table;
    private final byte[][] prefixes;

    RingLink(ClusterLink table) {
        this.table = table;
        this.prefixes = table.getMultiWriterPrefixesList().stream()
                .map(prefix -> prefix.getBytes(UTF_8))
                .toArray(byte[][]::new);
    }

    /** The default instance if there is no link. */
    public ClusterLink table() {
        return table;
    }

    public boolean exists() {
        return isPrimary() || isSecondary();
    }

    public boolean isPrimary() {
        return table.getRole() == LinkRole.PRIMARY;
    }

    public boolean isSecondary() {
        return table.getRole() == LinkRole.SECONDARY;
    }

    /** Empty if there is no link, and on a secondary that is not bound. */
    public String id() {
        return table.getId();
    }

    /** Whether the ring names the other cluster. */
    public boolean isBound() {
        return !table.getRemoteClusterId().isEmpty();
    }

    /** Whether this is a secondary that has lost data and was not copied again yet (ADR 44). */
    public boolean isRecopying() {
        return isSecondary() && table.getDataLost();
    }

    /** Whether this is a primary that has lost data. Its link carries no further records. */
    public boolean isDiverged() {
        return isPrimary() && table.getDataLost();
    }

    /** Whether this cluster is read-only because the other one has asked it to drain (ADR 60). */
    public boolean isDraining() {
        return table.getDrainingFor() != 0;
    }

    /** Whether the ring accepts records that were sent over the link with this ID. */
    public boolean accepts(String linkId) {
        return isBound() && !table.getPaused() && linkId.equals(id()) && !isDiverged();
    }

    /** Whether this cluster sends any key to the other. */
    public boolean exports() {
        return isPrimary() || prefixes.length > 0;
    }

    public boolean exports(byte[] key) {
        return isPrimary() || isMultiWriter(key);
    }

    /** Whether this cluster receives any key from the other. */
    public boolean imports() {
        return isSecondary() || prefixes.length > 0;
    }

    public boolean imports(byte[] key) {
        return isSecondary() || isMultiWriter(key);
    }

    /** Whether both clusters accept writes of the key. */
    public boolean isMultiWriter(byte[] key) {
        for (byte[] prefix : prefixes) {
            if (key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)) {
                return true;
            }
        }
        return false;
    }

    /** <b>Must</b>: the clusters use different suffixes. Otherwise two writes of a key could have the same version. */
    int timestampSuffix(int memberIndex) {
        if (!exists()) {
            return memberIndex % MemberIndexes.TIMESTAMP_SUFFIXES;
        }
        return memberIndex % MemberIndexes.LINKED_SUFFIXES + (isSecondary() ? MemberIndexes.LINKED_SUFFIXES : 0);
    }
}
