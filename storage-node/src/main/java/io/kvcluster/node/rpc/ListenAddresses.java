package io.kvcluster.node.rpc;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Where a client server listens. Port 0 takes a free port.
 *
 * @param leader a second address, on which a follower forwards writes to the single leader instead of refusing them
 */
public record ListenAddresses(InetSocketAddress main, Optional<InetSocketAddress> leader) {
    public static ListenAddresses of(InetSocketAddress main) {
        return new ListenAddresses(main, Optional.empty());
    }
}
