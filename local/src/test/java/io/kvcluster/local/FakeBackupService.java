package io.kvcluster.local;

import io.grpc.stub.StreamObserver;
import io.kvcluster.proto.backup.ApplyRetentionRequest;
import io.kvcluster.proto.backup.ApplyRetentionResponse;
import io.kvcluster.proto.backup.ArchivedBackup;
import io.kvcluster.proto.backup.BackupServiceGrpc;
import io.kvcluster.proto.backup.CompleteBackupRequest;
import io.kvcluster.proto.backup.CompleteBackupResponse;
import io.kvcluster.proto.backup.CompletedBackup;
import io.kvcluster.proto.backup.RetentionReport;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The BackupService of {@link FakeNodes}. It completes each backup at once, and lists the completed ones. */
final class FakeBackupService extends BackupServiceGrpc.BackupServiceImplBase {
    static final Instant EARLIEST = Instant.parse("2026-01-01T00:00:00Z");

    private final Map<String, ArchivedBackup> manifests = new ConcurrentHashMap<>();

    void damage(String backup, String damage) {
        manifests.computeIfPresent(
                backup, (_, manifest) -> manifest.toBuilder().setDamage(damage).build());
    }

    @Override
    public void completeBackup(CompleteBackupRequest request, StreamObserver<CompleteBackupResponse> caller) {
        manifests.put(
                request.getName(),
                ArchivedBackup.newBuilder()
                        .setName(request.getName())
                        .setCreatedMillis(request.getCreatedMillis())
                        .build());
        caller.onNext(CompleteBackupResponse.newBuilder()
                .setCompleted(CompletedBackup.newBuilder()
                        .setTimeMillis(request.getCreatedMillis())
                        .setBytes(1536)
                        .setRecords(10))
                .build());
        caller.onCompleted();
    }

    @Override
    public void applyRetention(ApplyRetentionRequest request, StreamObserver<ApplyRetentionResponse> caller) {
        caller.onNext(ApplyRetentionResponse.newBuilder()
                .setReport(RetentionReport.newBuilder()
                        .setEarliestMillis(EARLIEST.toEpochMilli())
                        .addAllBackups(manifests.values()))
                .build());
        caller.onCompleted();
    }
}
