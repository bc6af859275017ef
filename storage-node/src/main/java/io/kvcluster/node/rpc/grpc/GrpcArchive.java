package io.kvcluster.node.rpc.grpc;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.ArchiveAccess;
import io.kvcluster.node.wire.EntriesJson;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.ValueTypes;
import io.kvcluster.proto.archive.ArchiveServiceGrpc;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.archive.ReadArchiveResponse;
import io.kvcluster.proto.kv.ValueType;

/** Implements ArchiveService, which returns earlier values from the backup archive. */
final class GrpcArchive extends ArchiveServiceGrpc.ArchiveServiceImplBase {
    /** The start of the year 10000. */
    private static final long END_MILLIS = 253_402_300_800_000L;

    private final ArchiveAccess archive;

    GrpcArchive(ArchiveAccess archive) {
        this.archive = archive;
    }

    @Override
    public void readArchive(ReadArchiveRequest request, StreamObserver<ReadArchiveResponse> client) {
        check("key size", request.getKey().size(), request.getPrefix() ? 0 : 1, Limits.KEY_BYTES);
        check("time_millis", request.getTimeMillis(), 0, END_MILLIS);
        // With a cancel handler, gRPC drops a response to a cancelled call instead of throwing on the event loop.
        ((ServerCallStreamObserver<ReadArchiveResponse>) client).setOnCancelHandler(() -> {});
        archive.read(request, response -> {
            client.onNext(response.hasPage() ? withEntriesAsJson(response) : response);
            client.onCompleted();
        });
    }

    private static void check(String field, long value, long min, long max) {
        if (value < min || value > max) {
            String rule = "from " + min + " to " + max;
            throw new InvalidRequest(
                            Reason.INVALID_PARAMETER,
                            field,
                            Long.toString(value),
                            rule,
                            field + " is " + value + ", but must be " + rule)
                    .toException();
        }
    }

    private static ReadArchiveResponse withEntriesAsJson(ReadArchiveResponse stored) {
        ReadArchiveResponse.Builder response = stored.toBuilder();
        response.getPageBuilder().getRecordsBuilderList().stream()
                .flatMap(record -> record.getSiblingsBuilderList().stream())
                // An expired value may have been emptied.
                .filter(sibling -> sibling.getValueType() != ValueType.VALUE_TYPE_STRING
                        && !sibling.getValue().isEmpty())
                .forEach(sibling -> sibling.setValue(UnsafeByteOperations.unsafeWrap(EntriesJson.encode(
                        ValueTypes.decode(sibling.getValueType()),
                        sibling.getValue().toByteArray()))));
        return response.build();
    }
}
