package io.kvcluster.comparison.watch;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.kvcluster.proto.kv.KeyValue;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.WatchEvent;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.kv.WatchResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One gRPC Watch call. The benchmark does not use {@code KvClient.watch}, which chooses the node and hides a failed
 * watch by resuming it.
 */
final class WatchStream implements StreamObserver<WatchResponse> {
    private static final int SYNC_SECONDS = 120;

    private final ClientCall<WatchRequest, WatchResponse> call;
    private final Store.Listener listener;
    private final CompletableFuture<Void> synced = new CompletableFuture<>();
    private volatile boolean closed;

    private WatchStream(Channel channel, Store.Listener listener) {
        this.call = channel.newCall(KvServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
        this.listener = listener;
    }

    static WatchStream open(Channel channel, String prefix, Store.Listener listener) {
        WatchStream stream = new WatchStream(channel, listener);
        WatchRequest request = WatchRequest.newBuilder()
                .setPrefix(ByteString.copyFromUtf8(prefix))
                .build();
        ClientCalls.asyncServerStreamingCall(stream.call, request, stream);
        return stream;
    }

    void awaitSynced() throws Exception {
        synced.get(SYNC_SECONDS, TimeUnit.SECONDS);
    }

    void close() {
        closed = true;
        call.cancel("closed by the benchmark", null);
    }

    @Override
    public void onNext(WatchResponse response) {
        for (WatchEvent event : response.getEventsList()) {
            if (event.hasPut()) {
                onPut(event.getPut());
            } else if (event.hasSynced()) {
                synced.complete(null);
            }
        }
    }

    private void onPut(KeyValue put) {
        String key = put.getKey().toStringUtf8();
        int size = put.getValue().getValue().size();
        if (size == Keys.VALUE.length) {
            listener.onPut(key, put.getValue().getVersion());
        } else {
            onError(new IllegalStateException(
                    "the event for " + key + " has a value of " + size + " bytes instead of " + Keys.VALUE.length));
        }
    }

    @Override
    public void onError(Throwable cause) {
        if (!closed) {
            synced.completeExceptionally(cause);
            listener.onFailure(cause);
        }
    }

    @Override
    public void onCompleted() {
        onError(new IllegalStateException("the node closed the watch"));
    }
}
