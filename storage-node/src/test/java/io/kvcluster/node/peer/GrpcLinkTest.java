package io.kvcluster.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SystemClock;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerServiceGrpc;
import io.kvcluster.security.TlsNames;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests at which point in an event-loop iteration a link collects the messages to send. */
@Timeout(60)
class GrpcLinkTest {
    private final List<String> events = new ArrayList<>();
    private final CompletableFuture<List<String>> ended = new CompletableFuture<>();

    @ParameterizedTest(name = "dialled: {0}")
    @ValueSource(booleans = {true, false})
    void batchesMessagesOfOneIterationAndItsNestedTasksIntoOneFrame(boolean dialled) throws Exception {
        List<String> seen = eventsAfterFirstFrame(dialled, (loop, link) -> {
            link.wake();
            loop.post(() -> {
                events.add("operation");
                loop.post(() -> {
                    events.add("question");
                    link.close("seen");
                });
            });
        });
        assertThat(seen).containsExactly("operation", "question", "ready", "closed");
    }

    @ParameterizedTest(name = "dialled: {0}")
    @ValueSource(booleans = {true, false})
    void closingALinkDoesNotOvertakeItsLastFrame(boolean dialled) throws Exception {
        List<String> seen = eventsAfterFirstFrame(dialled, (_, link) -> {
            link.wake();
            link.close("seen");
        });
        assertThat(seen).containsExactly("ready", "closed");
    }

    @Test
    void aCallbackOnTheEventLoopDoesNotOvertakeOneFromAnotherThread() throws Exception {
        try (EventLoops loops = new EventLoops("link", 1, ended::completeExceptionally)) {
            EventLoop eventLoop = loops.current();
            PeerPortStreams.Entry stream = new PeerPortStreams(new SystemClock())
                    .addAccepted(ConnectionIdentity.PLAINTEXT, TlsNames.NODE, _ -> {});
            GrpcLink link = new AcceptedLink(new IdleCall(), stream, eventLoop);
            CompletableFuture<Void> queued = new CompletableFuture<>();
            eventLoop.execute(() -> {
                queued.join();
                link.onEventLoop(() -> events.add("message"));
                eventLoop.execute(() -> ended.complete(List.copyOf(events)));
            });
            link.onEventLoop(() -> events.add("headers"));
            queued.complete(null);

            assertThat(ended.get()).containsExactly("headers", "message");
        }
    }

    /**
     * Runs {@code work} when one end of a link receives its first frame, and returns the events at that end from then
     * until the link closes.
     */
    private List<String> eventsAfterFirstFrame(boolean dialled, BiConsumer<Loop, Transport.Link<PeerFrame>> work)
            throws Exception {
        try (EventLoops loops = new EventLoops("link", 1, ended::completeExceptionally);
                GrpcTransport transport = new GrpcTransport(
                        new GrpcTransport.Config("127.0.0.1", 0, 1), loops, NodeSecurity.none(), new SystemClock())) {
            Loop loop = loops.loops(16).getFirst();
            Transport.Listener<PeerFrame> watched = new RecordingListener(link -> work.accept(loop, link));
            transport.accept(_ -> dialled ? new FirstFrameSender() : watched);
            transport.start(List.of(), PeerPortListener.NONE);
            transport.connect("127.0.0.1:" + transport.port(), false, dialled ? watched : new FirstFrameSender());
            return ended.get();
        }
    }

    private final class RecordingListener implements Transport.Listener<PeerFrame> {
        private final Consumer<Transport.Link<PeerFrame>> work;
        private final CompletableFuture<Transport.Link<PeerFrame>> link = new CompletableFuture<>();

        RecordingListener(Consumer<Transport.Link<PeerFrame>> work) {
            this.work = work;
        }

        @Override
        public void opened(Transport.Link<PeerFrame> opened) {
            link.complete(opened);
        }

        @Override
        public void received(PeerFrame frame) {
            events.clear();
            work.accept(link.resultNow());
        }

        @Override
        public void ready() {
            events.add("ready");
        }

        @Override
        public void closed(String why) {
            events.add("closed");
            ended.complete(List.copyOf(events));
        }
    }

    private static final class IdleCall extends ServerCall<PeerFrame, PeerFrame> {
        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(PeerFrame message) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<PeerFrame, PeerFrame> getMethodDescriptor() {
            return PeerServiceGrpc.getConnectMethod();
        }
    }

    private static final class FirstFrameSender implements Transport.Listener<PeerFrame> {
        @Override
        public void opened(Transport.Link<PeerFrame> link) {
            link.send(PeerFrame.getDefaultInstance());
        }

        @Override
        public void received(PeerFrame frame) {}

        @Override
        public void ready() {}

        @Override
        public void closed(String why) {}
    }
}
