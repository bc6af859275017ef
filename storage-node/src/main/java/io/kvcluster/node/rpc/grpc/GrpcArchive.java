package io.kvcluster.node.rpc.grpc;

import com.google.common.hash.Hashing;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvcluster.node.access.Caller;
import io.kvcluster.node.access.KeyAccess;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.ArchiveAccess;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.wire.EntriesJson;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.ValueTypes;
import io.kvcluster.proto.archive.ArchiveServiceGrpc;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.archive.ReadArchiveResponse;
import io.kvcluster.proto.kv.ValueType;
import org.jspecify.annotations.Nullable;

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
        Outcome.NotApplied denial = authorize(request, AccessInterceptor.caller());
        if (denial != null) {
            client.onError(GrpcProblems.exception(Problem.of(denial)));
            return;
        }
        check("key size", request.getKey().size(), request.getPrefix() ? 0 : 1, Limits.KEY_BYTES);
        check("time_millis", request.getTimeMillis(), 0, END_MILLIS);
        // With a cancel handler, gRPC drops a response to a cancelled call instead of throwing on the event loop.
        ((ServerCallStreamObserver<ReadArchiveResponse>) client).setOnCancelHandler(() -> {});
        archive.read(boundToItsKeys(request), response -> {
            client.onNext(response.hasPage() ? withEntriesAsJson(response) : response);
            client.onCompleted();
        });
    }

    /** Returns the error for the client, or null if the caller may send the request. */
    static Outcome.@Nullable NotApplied authorize(ReadArchiveRequest request, Caller caller) {
        return new KeyAccess(caller)
                .checkUndo(
                        request.getKey().toByteArray(),
                        ArchiveServiceGrpc.getReadArchiveMethod().getFullMethodName());
    }

    /**
     * <b>Must</b>: a request continues only a read of the keys for which it was authorized. The ID alone selects the
     * read, so it is derived from the keys.
     */
    private static ReadArchiveRequest boundToItsKeys(ReadArchiveRequest request) {
        long id = Hashing.sha256()
                .newHasher()
                .putLong(request.getReadId())
                .putBoolean(request.getPrefix())
                .putBytes(request.getKey().toByteArray())
                .hash()
                .asLong();
        return request.toBuilder().setReadId(id).build();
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
