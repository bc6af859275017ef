package io.kvcluster.node.link;

import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import java.util.function.Consumer;

/**
 * The client of another cluster's {@code ReplicationService}. Thread-safe, and never blocks. Each callback runs exactly
 * once, on any thread, at the latest shortly after the timeout.
 */
public interface RemoteCluster {
    /** For a node that has no network access to other clusters. */
    RemoteCluster NONE = new RemoteCluster() {
        @Override
        public void handshake(
                String address, HandshakeRequest request, long timeoutNanos, Consumer<Reply<ClusterDescription>> done) {
            done.accept(new Reply.Failed<>("this node cannot connect to other clusters"));
        }

        @Override
        public void importRecords(
                String address, ImportRequest request, long timeoutNanos, Consumer<Reply<ImportResponse>> done) {
            done.accept(new Reply.Failed<>("this node cannot connect to other clusters"));
        }
    };

    sealed interface Reply<T> {
        record Received<T>(T response) implements Reply<T> {}

        /** The request may have been executed. */
        record Failed<T>(String cause) implements Reply<T> {}
    }

    /** @param address host:port */
    void handshake(
            String address, HandshakeRequest request, long timeoutNanos, Consumer<Reply<ClusterDescription>> done);

    /** @param request at most 512 KiB of records, or a single record of any size */
    void importRecords(String address, ImportRequest request, long timeoutNanos, Consumer<Reply<ImportResponse>> done);
}
