package io.kvcluster.client;

import io.grpc.stub.StreamObserver;
import io.kvcluster.proto.archive.ArchiveServiceGrpc;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.archive.ReadArchiveResponse;

/** The archive service of a node without backups. */
final class NoBackups extends ArchiveServiceGrpc.ArchiveServiceImplBase {
    @Override
    public void readArchive(ReadArchiveRequest request, StreamObserver<ReadArchiveResponse> observer) {
        ReadArchiveResponse.Builder response = ReadArchiveResponse.newBuilder();
        response.getFailureBuilder().setMessage("the cluster has no backups");
        observer.onNext(response.build());
        observer.onCompleted();
    }
}
