package io.kvcluster.node.rpc;

import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.change.RingChange;

/** The ring as clients receive it. */
public final class ClientRing {
    private ClientRing() {}

    /**
     * Released clients reject a ring with a field that they do not know, and verify its hash. Routing needs neither the
     * recovery record nor the link with its loading and read-only states, so they are omitted unless requested,
     * as are the Raft logs. Then the hash covers the remaining fields.
     */
    public static RingTable of(RingTable ring, boolean includeRecovery, boolean includeLink, boolean includeLogs) {
        RingTable.Builder known = ring.toBuilder().clearSiblingCheck().clearProtocol();
        if (!includeLink) {
            known.clearLoading().clearLink().clearReadOnly();
        }
        if (known.hasLink()) {
            known.getLinkBuilder()
                    .clearDataLost()
                    .clearDrainRequest()
                    .clearDrainingFor()
                    .clearDrained();
        }
        if (!includeLogs) {
            known.getPartitionsBuilderList()
                    .forEach(partition -> partition.clearLog().clearPreviousLog());
        }
        if (!includeRecovery) {
            known.clearRecovery();
        }
        return known.build().equals(ring) ? ring : RingChange.withHash(known);
    }
}
