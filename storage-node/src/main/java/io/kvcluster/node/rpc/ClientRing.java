package io.kvcluster.node.rpc;

import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.change.RingChange;

/** The ring as clients receive it. */
public final class ClientRing {
    private ClientRing() {}

    /**
     * Released clients reject a ring with a field that they do not know, and verify its hash. They need no recovery record to route
     * requests, so it is omitted unless requested, and the hash covers the remaining fields.
     */
    public static RingTable of(RingTable ring, boolean includeRecovery) {
        return includeRecovery || !ring.hasRecovery()
                ? ring
                : RingChange.withHash(ring.toBuilder().clearRecovery());
    }
}
