package io.kvcluster.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.KeyValue;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.WatchCheckpoint;
import io.kvcluster.proto.kv.WatchDelete;
import io.kvcluster.proto.kv.WatchEvent;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.kv.WatchResponse;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The Watch calls of a {@link FakeCluster}. Tests script their events and errors. */
public final class FakeWatches {
    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private final Queue<Consumer<Call>> script = new ConcurrentLinkedQueue<>();
    private volatile Consumer<Call> otherwise = call -> call.send(synced("synced"));

    /** Handles the next call that has no handler yet, on any node. */
    public FakeWatches then(Consumer<Call> handler) {
        script.add(handler);
        return this;
    }

    /** Handles the calls after the script. The default sends {@code synced}. */
    public void always(Consumer<Call> handler) {
        otherwise = handler;
    }

    /** Returns all calls so far, in order of arrival. */
    public List<Call> calls() {
        return calls;
    }

    void accept(FakeNode node, WatchRequest request, ServerCallStreamObserver<WatchResponse> observer) {
        Call call = new Call(node, request, observer);
        observer.setOnCancelHandler(() -> call.cancelled = true);
        calls.add(call);
        Objects.requireNonNullElse(script.poll(), otherwise).accept(call);
    }

    public static WatchEvent put(String key, String value, long version) {
        return put(
                key,
                GetResponse.newBuilder()
                        .setValue(ByteString.copyFromUtf8(value))
                        .setVersion(version));
    }

    public static WatchEvent put(String key, GetResponse.Builder read) {
        return WatchEvent.newBuilder()
                .setPut(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(read))
                .build();
    }

    public static WatchEvent delete(String key, long version) {
        return WatchEvent.newBuilder()
                .setDelete(WatchDelete.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setVersion(version))
                .build();
    }

    public static WatchEvent reset(String token) {
        return WatchEvent.newBuilder()
                .setReset(WatchCheckpoint.newBuilder().setToken(token))
                .build();
    }

    public static WatchEvent synced(String token) {
        return WatchEvent.newBuilder()
                .setSynced(WatchCheckpoint.newBuilder().setToken(token))
                .build();
    }

    public static WatchEvent progress(String token) {
        return WatchEvent.newBuilder()
                .setProgress(WatchCheckpoint.newBuilder().setToken(token))
                .build();
    }

    /** The server's side of one call. */
    public static final class Call {
        public final FakeNode node;
        public final WatchRequest request;
        private final ServerCallStreamObserver<WatchResponse> observer;
        private volatile boolean cancelled;

        private Call(FakeNode node, WatchRequest request, ServerCallStreamObserver<WatchResponse> observer) {
            this.node = node;
            this.request = request;
            this.observer = observer;
        }

        /** Sends the events in one message. */
        public Call send(WatchEvent... events) {
            observer.onNext(
                    WatchResponse.newBuilder().addAllEvents(List.of(events)).build());
            return this;
        }

        /** Sends each event of the iterator as soon as flow control permits. Call it from the handler. */
        void sendWhenReady(Iterator<WatchEvent> events) {
            observer.setOnReadyHandler(() -> {
                while (observer.isReady() && events.hasNext()) {
                    send(events.next());
                }
            });
        }

        public void fail(Status.Code code, Reason reason) {
            observer.onError(FakeNode.error(code, reason));
        }

        /** Fails without kvcluster's error details, as gRPC itself or a proxy does. */
        public void fail(Status status) {
            observer.onError(status.asException());
        }

        void complete() {
            observer.onCompleted();
        }

        boolean isReady() {
            return observer.isReady();
        }

        public boolean isCancelled() {
            return cancelled;
        }
    }
}
