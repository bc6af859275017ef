package io.kvcluster.client;

import io.kvcluster.proto.archive.ArchiveServiceGrpc;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.archive.ReadArchiveResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Reads the cluster's backup archive through individual members. Thread-safe. The futures never complete exceptionally. */
public final class Archives {
    private final KvClient client;
    private final Duration timeout;

    /** @param timeout the timeout of each request, including retries. A member may take a second to respond */
    public Archives(KvClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    /** Requests one page from the member with this store ID. */
    public CompletableFuture<KvClient.Answer<ReadArchiveResponse>> read(String storeId, ReadArchiveRequest request) {
        return client.query(storeId, ArchiveServiceGrpc.getReadArchiveMethod(), request, timeout);
    }
}
