package io.kvcluster.operator.nodeadmin;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.kvcluster.proto.backup.ApplyRetentionRequest;
import io.kvcluster.proto.backup.ApplyRetentionResponse;
import io.kvcluster.proto.backup.BackupServiceGrpc;
import io.kvcluster.proto.backup.BackupServiceGrpc.BackupServiceBlockingStub;
import io.kvcluster.proto.backup.CompleteBackupRequest;
import io.kvcluster.proto.backup.CompleteBackupResponse;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlanRestoreResponse;
import io.kvcluster.proto.backup.RenewSnapshotsRequest;
import io.kvcluster.proto.backup.RenewSnapshotsResponse;
import io.kvcluster.proto.backup.RestorePartitionsRequest;
import io.kvcluster.proto.backup.RestorePartitionsResponse;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** {@link BackupCalls} over gRPC. Calls are rare, so each uses a connection of its own. */
final class GrpcBackupCalls implements BackupCalls {
    private static final long DEADLINE_SECONDS = 5;

    private final Supplier<Optional<ManagedChannel>> channels;

    GrpcBackupCalls(Supplier<Optional<ManagedChannel>> channels) {
        this.channels = channels;
    }

    @Override
    public CallResult<PlanRestoreResponse> planRestore(PlanRestoreRequest request) {
        return call(stub -> stub.planRestore(request));
    }

    @Override
    public CallResult<RestorePartitionsResponse> restorePartitions(RestorePartitionsRequest request) {
        return call(stub -> stub.restorePartitions(request));
    }

    @Override
    public CallResult<CompleteBackupResponse> completeBackup(CompleteBackupRequest request) {
        return call(stub -> stub.completeBackup(request));
    }

    @Override
    public CallResult<ApplyRetentionResponse> applyRetention(ApplyRetentionRequest request) {
        return call(stub -> stub.applyRetention(request));
    }

    @Override
    public CallResult<RenewSnapshotsResponse> renewSnapshots(RenewSnapshotsRequest request) {
        return call(stub -> stub.renewSnapshots(request));
    }

    private <T> CallResult<T> call(Function<BackupServiceBlockingStub, T> method) {
        ManagedChannel channel = channels.get().orElse(null);
        if (channel == null) {
            return new CallResult.Failed<>(Route.UNAVAILABLE);
        }
        try {
            return new CallResult.Responded<>(method.apply(
                    BackupServiceGrpc.newBlockingStub(channel).withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)));
        } catch (StatusRuntimeException e) {
            return new CallResult.Failed<>(CallFailures.describe(e));
        } finally {
            channel.shutdownNow();
        }
    }
}
