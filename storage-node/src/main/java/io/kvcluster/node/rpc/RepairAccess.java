package io.kvcluster.node.rpc;

import io.kvcluster.proto.repair.GetRepairRequest;
import io.kvcluster.proto.repair.GetRepairResponse;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.repair.RepairResponse;
import java.util.function.Consumer;

/**
 * Starts anti-entropy repair and reports its status for clients. Implementations must be thread-safe and must not
 * block.
 */
public interface RepairAccess {
    RepairResponse startRepair(RepairRequest request);

    /** @param done called once, on any thread, after earlier repair requests have taken effect */
    void getRepair(GetRepairRequest request, Consumer<GetRepairResponse> done);
}
