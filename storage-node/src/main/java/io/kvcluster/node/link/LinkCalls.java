package io.kvcluster.node.link;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import io.kvcluster.proto.link.ImportedRecord;
import io.kvcluster.proto.link.LinkCheckpoint;
import io.kvcluster.proto.txn.ReceiptPage;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Builds the import requests to the other cluster and interprets their responses. Thread-safe. */
final class LinkCalls {
    /** @param failed the records that may not have been stored */
    record Result(List<ImportedRecord> failed, String cause) {}

    private final LinkServices services;
    private final LinkConnection connection;
    private final LongAdder sentBytes = new LongAdder();

    LinkCalls(LinkServices services, LinkConnection connection) {
        this.services = services;
        this.connection = connection;
    }

    /** <b>Must</b>: ownership never crosses the link. An owned record would replace every later one there. */
    static ImportedRecord export(Key key, KeyRecord record) {
        return ImportedRecord.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
                .setRecord(UnsafeByteOperations.unsafeWrap(
                        RecordCodec.encode(record.withOwnership(KeyOwnership.LEADERLESS))))
                .build();
    }

    long sentBytes() {
        return sentBytes.sum();
    }

    /** Whether the ring still has this link, and records may be sent over it. */
    boolean isConnected(Ring ring, String linkId) {
        return ring.link().accepts(linkId) && connection.state(ring).isConnected();
    }

    /** @param done runs later on {@code loop} */
    void sendRecords(Ring ring, List<ImportedRecord> records, long timeoutNanos, Loop loop, Consumer<Result> done) {
        ImportRequest request = newRequest(ring).addAllRecords(records).build();
        sentBytes.add(request.getSerializedSize());
        services.remote()
                .importRecords(
                        ring.link().table().getAddress(),
                        request,
                        timeoutNanos,
                        reply -> loop.post(() -> done.accept(result(records, reply))));
    }

    /** @param done runs later on the link's loop with the cause of a failure, or an empty string */
    void sendReceipts(Ring ring, ReceiptPage page, Consumer<String> done) {
        ImportRequest request = newRequest(ring).setReceipts(page).build();
        sentBytes.add(request.getSerializedSize());
        services.remote()
                .importRecords(
                        ring.link().table().getAddress(),
                        request,
                        services.settings().importTimeout().toNanos(),
                        reply -> services.loop()
                                .post(() -> done.accept(
                                        switch (reply) {
                                            case RemoteCluster.Reply.Failed<ImportResponse>(String cause) -> cause;
                                            case RemoteCluster.Reply.Received<ImportResponse>(
                                                    ImportResponse response) ->
                                                response.getReceiptsStored()
                                                        ? ""
                                                        : "the other cluster did not store receipts: "
                                                                + response.getRefusal();
                                        })));
    }

    /** Best effort, because later checkpoints follow. {@code done} runs later on the link's loop. */
    void sendCheckpoints(Ring ring, List<LinkCheckpoint> checkpoints, Runnable done) {
        services.remote()
                .importRecords(
                        ring.link().table().getAddress(),
                        newRequest(ring).addAllCheckpoints(checkpoints).build(),
                        services.settings().requestTimeout().toNanos(),
                        _ -> services.loop().post(done));
    }

    /** @param done runs on {@code loop} with the probes whose versions the primary has deleted; empty after a failure */
    void sendProbes(Ring ring, List<ImportedRecord> probes, Loop loop, Consumer<Optional<List<Boolean>>> done) {
        services.remote()
                .importRecords(
                        ring.link().table().getAddress(),
                        newRequest(ring).addAllProbes(probes).build(),
                        services.settings().importTimeout().toNanos(),
                        reply -> loop.post(() -> done.accept(
                                reply instanceof RemoteCluster.Reply.Received<ImportResponse>(ImportResponse response)
                                                && response.getFailedCount() == 0
                                                && response.getDeletedCount() == probes.size()
                                        ? Optional.of(response.getDeletedList())
                                        : Optional.empty())));
    }

    private ImportRequest.Builder newRequest(Ring ring) {
        ImportRequest.Builder request =
                ImportRequest.newBuilder().setLinkId(ring.link().id()).setClusterId(ring.clusterId());
        LinkConnection.State state = connection.state(ring);
        boolean earlierRelease = state.isConnected() && !state.remote().hasHistory();
        return earlierRelease ? request : request.setRecoveryEpoch(state.remoteRecoveryEpoch());
    }

    private static Result result(List<ImportedRecord> records, RemoteCluster.Reply<ImportResponse> reply) {
        return switch (reply) {
            case RemoteCluster.Reply.Failed<ImportResponse>(String cause) -> new Result(records, cause);
            case RemoteCluster.Reply.Received<ImportResponse>(ImportResponse response) -> result(records, response);
        };
    }

    private static Result result(List<ImportedRecord> records, ImportResponse response) {
        if (!response.getRefusal().isEmpty()) {
            return new Result(records, "the other cluster refused records: " + response.getRefusal());
        }
        if (response.getFailedList().stream().anyMatch(index -> Integer.compareUnsigned(index, records.size()) >= 0)) {
            return new Result(records, "the other cluster sent a malformed response");
        }
        return new Result(
                response.getFailedList().stream().distinct().map(records::get).toList(),
                "the other cluster did not store a record: " + response.getFailure());
    }
}
