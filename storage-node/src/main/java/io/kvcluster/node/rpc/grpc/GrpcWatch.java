package io.kvcluster.node.rpc.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.WatchBuffer;
import io.kvcluster.node.wire.WatchCodec;
import io.kvcluster.proto.kv.WatchResponse;
import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;

/**
 * The server side of one Watch call. It sends the queued events as one message whenever the previous message has left the
 * transport. Confined to the call's event loop.
 */
final class GrpcWatch {
    private final ServerCallStreamObserver<WatchResponse> client;
    private final EventLoop eventLoop;
    private final WatchBuffer buffer;

    /** The size of the events that gRPC may still be buffering. */
    private long transportBytes;

    private String resume = "";
    private boolean ended;

    GrpcWatch(
            ServerCallStreamObserver<WatchResponse> client,
            EventLoop eventLoop,
            ResponseMemory.Client memory,
            boolean values) {
        this.client = client;
        this.eventLoop = eventLoop;
        this.buffer = new WatchBuffer(memory, values, this::scheduleFlush);
    }

    void start(KeyWatcher watcher, KeyWatcher.Query query) {
        // With this threshold, the call is ready only while gRPC buffers nothing, so every buffered byte is accounted
        // for.
        client.setOnReadyThreshold(1);
        client.setOnReadyHandler(this::flush);
        client.setOnCancelHandler(this::onCallClosed);
        client.setOnCloseHandler(this::onCallClosed);
        resume = query.resume();
        buffer.subscribe(watcher, query);
    }

    private void scheduleFlush() {
        try {
            eventLoop.execute(this::flush);
        } catch (RejectedExecutionException stopping) {
            // the node is shutting down and its connections are closed
        }
    }

    private void flush() {
        if (ended) {
            return;
        }
        buffer.rearm();
        Outcome.NotApplied error = buffer.error();
        if (error != null) {
            // The client resumes from its latest token, so the events after this batch can be dropped.
            ended = true;
            sendBatch();
            buffer.close();
            client.onError(GrpcProblems.exception(Problem.ofWatch(error, "resume", resume)));
        } else if (client.isReady()) {
            releaseSent();
            sendBatch();
        }
    }

    private void sendBatch() {
        WatchBuffer.Batch batch = buffer.take();
        if (!batch.events().isEmpty()) {
            transportBytes += batch.bytes();
            client.onNext(WatchCodec.encode(batch.events()));
        }
    }

    private void releaseSent() {
        buffer.delivered(transportBytes);
        transportBytes = 0;
    }

    private void onCallClosed() {
        ended = true;
        buffer.close();
        releaseSent();
    }
}
