package io.kvcluster.node.peer;

import io.kvcluster.node.command.Reason;

/**
 * Observes the calls to the peer port, for the audit log and metrics. Called on event loops, so it must not block.
 *
 * <p>The address is the caller's IP address. The identity is {@code certificate:CN} or {@code anonymous}. The method is
 * the full gRPC method name.
 */
public interface PeerPortListener {
    PeerPortListener NONE = new PeerPortListener() {
        @Override
        public void refused(String address, String identity, String method, Reason reason) {}

        @Override
        public void adminCall(String address, String identity, String method) {}
    };

    /** @param reason TLS_REQUIRED, UNAUTHENTICATED or FORBIDDEN */
    void refused(String address, String identity, String method, Reason reason);

    /** Reports an accepted call other than a peer link, WatchStatus and FetchRing. */
    void adminCall(String address, String identity, String method);
}
