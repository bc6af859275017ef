package io.kvcluster.node.peer;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.PeerFrame;

/** The server side of a peer stream. */
final class AcceptedLink extends GrpcLink {
    private final ServerCall<PeerFrame, PeerFrame> call;
    private final String remoteAddress;
    private boolean callEnded;

    AcceptedLink(ServerCall<PeerFrame, PeerFrame> call, EventLoop eventLoop) {
        super(eventLoop);
        this.call = call;
        this.remoteAddress = remoteHost(call.getAttributes(), "");
    }

    ServerCall.Listener<PeerFrame> open(Transport.Listener<PeerFrame> owner) {
        listener(owner);
        onEventLoop(this::callOpened);
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(PeerFrame frame) {
                onEventLoop(() -> {
                    callReceived(frame);
                    call.request(1);
                });
            }

            @Override
            public void onReady() {
                onEventLoop(AcceptedLink.this::callReady);
            }

            @Override
            public void onHalfClose() {
                close("closed by the peer");
            }

            @Override
            public void onCancel() {
                ended("cancelled by the peer, or the connection was lost");
            }

            @Override
            public void onComplete() {
                ended("closed");
            }
        };
    }

    private void ended(String why) {
        onEventLoop(() -> {
            callEnded = true;
            callClosed(why);
        });
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    @Override
    public void send(PeerFrame frame) {
        if (!callEnded) {
            call.sendMessage(frame);
        }
    }

    /**
     * Closes asynchronously, because the listener may call this from a callback, and so that queued frames are sent
     * first.
     */
    @Override
    public void close(String why) {
        afterTurn(() -> {
            if (!callEnded) {
                callEnded = true;
                call.close(Status.ABORTED.withDescription(why), new Metadata());
                callClosed(why);
            }
        });
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }
}
