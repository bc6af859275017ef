package io.kvcluster.node.rpc;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The listen addresses of a client API server. Port 0 selects a free port.
 *
 * @param leader a second address, on which a follower forwards writes to the single leader instead of rejecting them
 */
public record ListenAddresses(InetSocketAddress main, Optional<InetSocketAddress> leader) {
    public static ListenAddresses of(InetSocketAddress main) {
        return new ListenAddresses(main, Optional.empty());
    }
}
