package io.kvcluster.client;

import io.kvcluster.proto.repair.GetRepairRequest;
import io.kvcluster.proto.repair.GetRepairResponse;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.repair.RepairResponse;
import io.kvcluster.proto.repair.RepairServiceGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Starts and inspects anti-entropy repair on individual members. Thread-safe. The futures never complete exceptionally.
 */
public final class Repairs {
    private final KvClient client;
    private final Duration timeout;

    /** @param timeout the timeout of each request, including retries */
    public Repairs(KvClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    /** Sends a repair request to the member with this store ID. A repair that is already running continues. */
    public CompletableFuture<KvClient.Answer<RepairResponse>> start(String storeId, RepairRequest request) {
        return client.query(storeId, RepairServiceGrpc.getStartRepairMethod(), request, timeout);
    }

    /** Returns a member's repair status, optionally with details for each partition. */
    public CompletableFuture<KvClient.Answer<GetRepairResponse>> look(String storeId, boolean withPartitions) {
        return client.query(
                storeId,
                RepairServiceGrpc.getGetRepairMethod(),
                GetRepairRequest.newBuilder().setWithPartitions(withPartitions).build(),
                timeout);
    }
}
