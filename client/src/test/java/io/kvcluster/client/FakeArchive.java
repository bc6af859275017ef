package io.kvcluster.client;

import io.grpc.stub.StreamObserver;
import io.kvcluster.proto.archive.ArchivePage;
import io.kvcluster.proto.archive.ArchiveReadFailure;
import io.kvcluster.proto.archive.ArchiveServiceGrpc;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.archive.ReadArchiveResponse;
import java.time.Instant;

/** The archive service of a cluster that has no backups, or one empty recovery point. */
public final class FakeArchive extends ArchiveServiceGrpc.ArchiveServiceImplBase {
    private volatile ReadArchiveResponse response = ReadArchiveResponse.newBuilder()
            .setFailure(ArchiveReadFailure.newBuilder().setMessage("the cluster has no backups"))
            .build();

    public void hasEmptyCutAt(Instant time) {
        response = ReadArchiveResponse.newBuilder()
                .setPage(ArchivePage.newBuilder()
                        .setLast(true)
                        .setExact(true)
                        .setTimeMillis(time.toEpochMilli())
                        .setCompleteUntilMillis(time.toEpochMilli()))
                .build();
    }

    @Override
    public void readArchive(ReadArchiveRequest request, StreamObserver<ReadArchiveResponse> observer) {
        observer.onNext(response);
        observer.onCompleted();
    }
}
