package io.kvcluster.node.peer;

import com.google.common.net.HostAndPort;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.PeerFrame;
import io.netty.channel.EventLoop;
import java.util.Optional;

/** The client side of a peer stream. Owns its connection, which carries only this stream. */
final class DialledLink extends GrpcLink {
    private final ManagedChannel channel;
    private final ClientCall<PeerFrame, PeerFrame> call;
    private final PeerPortStreams.Entry stream;
    private final String address;
    private volatile String resolvedAddress;
    private boolean callEnded;

    DialledLink(
            ManagedChannel channel,
            ClientCall<PeerFrame, PeerFrame> call,
            PeerPortStreams.Entry stream,
            EventLoop eventLoop,
            String address,
            Transport.Listener<PeerFrame> owner) {
        super(eventLoop);
        this.channel = channel;
        this.call = call;
        this.stream = stream;
        this.address = address;
        this.resolvedAddress = address;
        setListener(owner);
    }

    void start() {
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        if (!HostAndPort.fromString(address).hasPort()) {
                            resolvedAddress = remoteHost(call.getAttributes(), address);
                        }
                        onEventLoop(DialledLink.this::onOpened);
                    }

                    @Override
                    public void onMessage(PeerFrame frame) {
                        onEventLoop(() -> {
                            if (!stream.isDenied()) {
                                callReceived(frame);
                            }
                            call.request(1);
                        });
                    }

                    @Override
                    public void onReady() {
                        onEventLoop(DialledLink.this::callReady);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        onEventLoop(() -> onCallEnded(describe(status)));
                    }
                },
                new Metadata());
        call.request(1);
    }

    private void onOpened() {
        if (stream.opened(
                ConnectionIdentity.remoteChain(call.getAttributes()),
                denial ->
                        close("the TLS settings no longer permit the connection (" + denial.getDescription() + ")"))) {
            callOpened();
        }
    }

    private String describe(Status status) {
        String description = status.getDescription();
        return switch (status.getCode()) {
            case ABORTED, CANCELLED -> description == null ? "closed" : description;
            case FAILED_PRECONDITION, UNAUTHENTICATED, PERMISSION_DENIED -> "refused by the peer: " + description;
            default ->
                (stream.isTls() ? TlsFailures.describe(status) : Optional.<String>empty())
                        .orElse(address + ": " + status.getCode() + (description == null ? "" : ", " + description));
        };
    }

    private void onCallEnded(String reason) {
        callEnded = true;
        stream.remove();
        callClosed(reason);
        channel.shutdownNow();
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

    @Override
    public void close(String reason) {
        runAfterIteration(() -> {
            if (!callEnded) {
                call.cancel(reason, null);
                onCallEnded(reason);
            }
        });
    }

    @Override
    public boolean isOutdated() {
        return stream.isOutdated();
    }

    @Override
    public String remoteAddress() {
        return address;
    }

    @Override
    public String resolvedAddress() {
        return resolvedAddress;
    }
}
