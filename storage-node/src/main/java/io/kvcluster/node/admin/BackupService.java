package io.kvcluster.node.admin;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvcluster.node.backup.Backups;
import io.kvcluster.proto.backup.ApplyRetentionRequest;
import io.kvcluster.proto.backup.ApplyRetentionResponse;
import io.kvcluster.proto.backup.BackupServiceGrpc;
import io.kvcluster.proto.backup.CompleteBackupRequest;
import io.kvcluster.proto.backup.CompleteBackupResponse;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.PlanRestoreResponse;
import io.kvcluster.proto.backup.RenewSnapshotsRequest;
import io.kvcluster.proto.backup.RenewSnapshotsResponse;
import io.kvcluster.proto.backup.RestorePartitionsRequest;
import io.kvcluster.proto.backup.RestorePartitionsResponse;
import java.util.function.Consumer;

/** Serves the operator's backup and restore calls over gRPC. */
public final class BackupService extends BackupServiceGrpc.BackupServiceImplBase {
    private final Backups backups;

    public BackupService(Backups backups) {
        this.backups = backups;
    }

    @Override
    public void planRestore(PlanRestoreRequest request, StreamObserver<PlanRestoreResponse> caller) {
        backups.planRestore(request, responder(caller));
    }

    @Override
    public void restorePartitions(RestorePartitionsRequest request, StreamObserver<RestorePartitionsResponse> caller) {
        backups.restorePartitions(request, responder(caller));
    }

    @Override
    public void completeBackup(CompleteBackupRequest request, StreamObserver<CompleteBackupResponse> caller) {
        backups.completeBackup(request, responder(caller));
    }

    @Override
    public void applyRetention(ApplyRetentionRequest request, StreamObserver<ApplyRetentionResponse> caller) {
        backups.applyRetention(request, responder(caller));
    }

    @Override
    public void renewSnapshots(RenewSnapshotsRequest request, StreamObserver<RenewSnapshotsResponse> caller) {
        backups.renewSnapshots(request, responder(caller));
    }

    /** With a cancel handler, gRPC drops the response to a cancelled call instead of throwing. */
    private static <T> Consumer<T> responder(StreamObserver<T> caller) {
        ((ServerCallStreamObserver<T>) caller).setOnCancelHandler(() -> {});
        return response -> {
            caller.onNext(response);
            caller.onCompleted();
        };
    }
}
