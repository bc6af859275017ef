package io.kvcluster.node.rpc.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.RepairAccess;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.proto.repair.GetRepairRequest;
import io.kvcluster.proto.repair.GetRepairResponse;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.repair.RepairResponse;
import io.kvcluster.proto.repair.RepairServiceGrpc;

/** Implements RepairService, which starts and reports anti-entropy repair of this node's replicas. */
final class GrpcRepair extends RepairServiceGrpc.RepairServiceImplBase {
    private final RepairAccess repairs;

    GrpcRepair(RepairAccess repairs) {
        this.repairs = repairs;
    }

    @Override
    public void startRepair(RepairRequest request, StreamObserver<RepairResponse> client) {
        RepairResponse response = repairs.startRepair(request);
        if (!response.getRefused().isEmpty()) {
            throw new InvalidRequest(Reason.INVALID_PARAMETER, "partitions", "", "", response.getRefused())
                    .toException();
        }
        client.onNext(response);
        client.onCompleted();
    }

    @Override
    public void getRepair(GetRepairRequest request, StreamObserver<GetRepairResponse> client) {
        // With a cancel handler, gRPC drops a response to a cancelled call instead of throwing on the event loop.
        ((ServerCallStreamObserver<GetRepairResponse>) client).setOnCancelHandler(() -> {});
        repairs.getRepair(request, response -> {
            client.onNext(response);
            client.onCompleted();
        });
    }
}
