package io.kvcluster.operator.nodeadmin;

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

/** The BackupService of one node; see backup.proto. Each call blocks for at most a few seconds. */
public interface BackupCalls {
    CallResult<PlanRestoreResponse> planRestore(PlanRestoreRequest request);

    CallResult<RestorePartitionsResponse> restorePartitions(RestorePartitionsRequest request);

    CallResult<CompleteBackupResponse> completeBackup(CompleteBackupRequest request);

    CallResult<ApplyRetentionResponse> applyRetention(ApplyRetentionRequest request);

    CallResult<RenewSnapshotsResponse> renewSnapshots(RenewSnapshotsRequest request);
}
