package io.kvcluster.operator.nodeadmin;

import com.google.protobuf.Message;
import io.kvcluster.proto.backup.ApplyRetentionRequest;
import io.kvcluster.proto.backup.ApplyRetentionResponse;
import io.kvcluster.proto.backup.CompleteBackupRequest;
import io.kvcluster.proto.backup.CompleteBackupResponse;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlanRestoreResponse;
import io.kvcluster.proto.backup.RenewSnapshotsRequest;
import io.kvcluster.proto.backup.RenewSnapshotsResponse;
import io.kvcluster.proto.backup.RestorePartitionsRequest;
import io.kvcluster.proto.backup.RestorePartitionsResponse;
import java.util.function.Function;

/** {@link BackupCalls} that pass every request to one function. */
record FakeBackupCalls(Function<Message, CallResult<? extends Message>> node) implements BackupCalls {
    @Override
    public CallResult<PlanRestoreResponse> planRestore(PlanRestoreRequest request) {
        return call(request, PlanRestoreResponse.class);
    }

    @Override
    public CallResult<RestorePartitionsResponse> restorePartitions(RestorePartitionsRequest request) {
        return call(request, RestorePartitionsResponse.class);
    }

    @Override
    public CallResult<CompleteBackupResponse> completeBackup(CompleteBackupRequest request) {
        return call(request, CompleteBackupResponse.class);
    }

    @Override
    public CallResult<ApplyRetentionResponse> applyRetention(ApplyRetentionRequest request) {
        return call(request, ApplyRetentionResponse.class);
    }

    @Override
    public CallResult<RenewSnapshotsResponse> renewSnapshots(RenewSnapshotsRequest request) {
        return call(request, RenewSnapshotsResponse.class);
    }

    private <T> CallResult<T> call(Message request, Class<T> type) {
        return switch (node.apply(request)) {
            case CallResult.Responded<?> responded -> new CallResult.Responded<>(type.cast(responded.response()));
            case CallResult.Failed<?> failed -> new CallResult.Failed<>(failed.why());
        };
    }
}
