package io.kvcluster.node.peer;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.PeerFrame;
import io.netty.channel.EventLoop;

/** The server side of a peer stream. */
final class AcceptedLink extends GrpcLink {
    private final ServerCall<PeerFrame, PeerFrame> call;
    private final PeerPortStreams.Entry stream;
    private final String remoteAddress;
    private boolean callEnded;

    AcceptedLink(ServerCall<PeerFrame, PeerFrame> call, PeerPortStreams.Entry stream, EventLoop eventLoop) {
        super(eventLoop);
        this.call = call;
        this.stream = stream;
        this.remoteAddress = remoteHost(call.getAttributes(), "");
    }

    ServerCall.Listener<PeerFrame> open(Transport.Listener<PeerFrame> listener) {
        setListener(listener);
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
                onCallEnded(
                        stream.isDenied()
                                ? "the TLS settings no longer permit the connection"
                                : "cancelled by the peer, or the connection was lost");
            }

            @Override
            public void onComplete() {
                onCallEnded("closed");
            }
        };
    }

    private void onCallEnded(String reason) {
        onEventLoop(() -> {
            callEnded = true;
            callClosed(reason);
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
    public void close(String reason) {
        runAfterIteration(() -> {
            if (!callEnded) {
                callEnded = true;
                call.close(Status.ABORTED.withDescription(reason), new Metadata());
                callClosed(reason);
            }
        });
    }

    @Override
    public boolean isOutdated() {
        return stream.isOutdated();
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }
}
