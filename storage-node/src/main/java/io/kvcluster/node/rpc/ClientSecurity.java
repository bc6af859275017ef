package io.kvcluster.node.rpc;

import io.kvcluster.node.access.AccessControl;
import io.kvcluster.node.security.NodeSecurity;

/** The certificates and the access control of the client ports. */
public record ClientSecurity(NodeSecurity volume, AccessControl access) {
    public static ClientSecurity none() {
        return new ClientSecurity(NodeSecurity.none(), AccessControl.NONE);
    }
}
