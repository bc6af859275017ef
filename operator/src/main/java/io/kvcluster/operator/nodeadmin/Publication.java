package io.kvcluster.operator.nodeadmin;

import io.kvcluster.ring.Ring;
import java.util.Map;

/**
 * A ring to push to nodes, with the current addresses of its members.
 *
 * @param addresses address by store ID, for members that have one
 * @param protocols newest peer protocol version by store ID, for members that have reported it
 */
public record Publication(Ring ring, Map<String, String> addresses, Map<String, Integer> protocols) {
    public Publication {
        addresses = Map.copyOf(addresses);
        protocols = Map.copyOf(protocols);
    }

    /** Returns whether this publication has the same ring as the other and all of its addresses and protocols. */
    public boolean covers(Publication other) {
        return ring.hash().equals(other.ring().hash())
                && addresses.entrySet().containsAll(other.addresses().entrySet())
                && protocols.entrySet().containsAll(other.protocols().entrySet());
    }
}
