package io.kvcluster.node.peer;

import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.PeerFrame;
import io.netty.channel.EventLoop;

/** A link to a malformed address. It reports the reason through {@code closed}, like any link that fails to open. */
final class UnreachableLink extends GrpcLink {
    private final String address;

    UnreachableLink(EventLoop eventLoop, String address, String why, Transport.Listener<PeerFrame> owner) {
        super(eventLoop);
        this.address = address;
        setListener(owner);
        onEventLoopLater(() -> callClosed("address \"" + address + "\" cannot be dialled: " + why));
    }

    @Override
    public boolean isReady() {
        return false;
    }

    @Override
    public void send(PeerFrame frame) {}

    @Override
    public void close(String why) {}

    @Override
    public String remoteAddress() {
        return address;
    }
}
