package io.kvcluster.node.link;

import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import java.util.function.Consumer;

/** Serves the {@code ReplicationService} to the nodes of another cluster. Thread-safe, and never blocks. */
public interface ReplicationEndpoint {
    ClusterDescription describe(HandshakeRequest request);

    /**
     * Validates the request, and bounds the memory of all running imports.
     *
     * @param done runs exactly once, on any thread
     */
    void importRecords(ImportRequest request, Consumer<ImportResponse> done);
}
