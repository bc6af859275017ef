package io.kvcluster.node.storage;

import java.util.HexFormat;

/**
 * The identity of a store. The pair (storeId, incarnation) is the actor in its dots.
 *
 * @param storeId random and never 0; formatted as 16 lower-case hex digits
 * @param incarnation starts at 1; increases after an unclean shutdown and after the store has discarded its own writes
 * @param clusterId UUID of the cluster whose ring the store first accepted; empty before that
 */
public record StoreIdentity(long storeId, int incarnation, String clusterId) {
    public StoreIdentity {
        if (storeId == 0) {
            throw new IllegalArgumentException("storeId 0 is not allowed");
        }
        if (incarnation < 1) {
            throw new IllegalArgumentException("incarnation " + incarnation + " is invalid: must be at least 1");
        }
    }

    public String storeIdText() {
        return text(storeId);
    }

    @Override
    public String toString() {
        return storeIdText() + "/" + Integer.toUnsignedString(incarnation)
                + (clusterId.isEmpty() ? "" : " of cluster " + clusterId);
    }

    static String text(long storeId) {
        return HexFormat.of().toHexDigits(storeId);
    }
}
