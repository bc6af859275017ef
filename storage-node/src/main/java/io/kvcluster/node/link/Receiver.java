package io.kvcluster.node.link;

import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerMessageBuilders;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.link.ImportForward;
import io.kvcluster.proto.link.ImportForwardResponse;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import io.kvcluster.proto.link.ImportedRecord;
import io.kvcluster.proto.link.LinkCheckpoint;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.txn.ReceiptPage;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingLink;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Accepts the records of the other cluster, and routes each to a replica that coordinates its import. Thread-safe. */
final class Receiver {
    private final LinkServices services;
    private final CheckpointGossip gossip;
    private final ByteBudget running;
    private final LongAdder receivedBytes = new LongAdder();

    Receiver(LinkServices services, CheckpointGossip gossip) {
        this.services = services;
        this.gossip = gossip;
        this.running = new ByteBudget(
                services.node().memory().account(MemoryUse.LINK),
                services.settings().memoryBytes());
    }

    long receivedBytes() {
        return receivedBytes.sum();
    }

    long memoryBytes() {
        return running.used();
    }

    void register(RequestTable table) {
        table.registerPartitionService(PeerMessage.BodyCase.IMPORT_REQUEST, this::serveForwarded);
    }

    /** @param done runs once, on any thread */
    void importRecords(ImportRequest request, Consumer<ImportResponse> done) {
        Ring ring = services.ring();
        String refusal = ring == null ? "the node has no ring" : refusal(ring, request);
        if (ring == null || !refusal.isEmpty()) {
            done.accept(refused(refusal));
            return;
        }
        if (request.hasReceipts()) {
            importReceipts(ring, request.getReceipts(), done);
        } else {
            accept(ring, request, done);
        }
    }

    private void importReceipts(Ring ring, ReceiptPage page, Consumer<ImportResponse> done) {
        boolean valid = Integer.compareUnsigned(page.getPartition(), ring.partitions()) < 0
                && page.getRecordsCount() > 0
                && page.getRecordsList().stream()
                        .map(record -> record.getKey().toByteArray())
                        .allMatch(key -> key.length <= Limits.KEY_BYTES
                                && InternalKeys.ALL_RECEIPTS.contains(key, 0, key.length));
        if (!valid || !running.hasRoom()) {
            done.accept(refused(valid ? "the node is busy" : "the page is malformed"));
            return;
        }
        long bytes = page.getSerializedSize();
        running.forceReserve(bytes);
        receivedBytes.add(bytes);
        Loop loop = services.loopOf(page.getPartition());
        TxnStep store = TxnStep.newBuilder().setStoreReceipts(page).build();
        long deadline = services.nanos() + services.settings().requestTimeout().toNanos();
        loop.post(() -> services.transactions().send(page.getPartition(), store, loop, deadline, result -> {
            running.release(bytes);
            done.accept(
                    result.getStatus() == TxnStepResult.Status.DONE
                            ? ImportResponse.newBuilder()
                                    .setReceiptsStored(true)
                                    .build()
                            : refused("partition " + page.getPartition() + " responded with " + result.getStatus()));
        }));
    }

    /** Runs a request without checking its sender. */
    void accept(Ring ring, ImportRequest request, Consumer<ImportResponse> done) {
        List<ImportWrite.Item> items = new ArrayList<>(request.getRecordsCount());
        try {
            for (ImportedRecord record : recordsOf(request)) {
                items.add(decode(ring, request.getLinkId(), record, request.getProbesCount() > 0));
            }
        } catch (MalformedMessageException bad) {
            done.accept(refused("records[" + items.size() + "]: " + bad.getMessage()));
            return;
        }
        if (request.getCheckpointsCount() > 0) {
            services.loop().offer(() -> gossip.distribute(ring, checkpointsOf(request, ring)));
        }
        if (items.isEmpty()) {
            done.accept(ImportResponse.getDefaultInstance());
        } else {
            new Batch(request, items, done).start(ring);
        }
    }

    private static List<ImportedRecord> recordsOf(ImportRequest request) {
        return request.getProbesCount() > 0 ? request.getProbesList() : request.getRecordsList();
    }

    /** During a recopy, only rounds that were delivered after the loss count. */
    private static List<LinkCheckpoint> checkpointsOf(ImportRequest request, Ring ring) {
        return request.getCheckpointsList().stream()
                .filter(each -> !ring.link().isRecopying() || each.getRecoveryEpoch() == ring.recoveryEpoch())
                .map(each ->
                        each.toBuilder().setRecoveryEpoch(ring.recoveryEpoch()).build())
                .toList();
    }

    private String refusal(Ring ring, ImportRequest request) {
        RingLink link = ring.link();
        if (!link.accepts(request.getLinkId())
                || !link.table().getRemoteClusterId().equals(request.getClusterId())) {
            return link.table().getPaused()
                    ? "its link is paused"
                    : "cluster " + ring.cluster() + " does not have this link";
        }
        if (!services.ledger().isCompared() || services.ledger().isRolledBack(ring)) {
            return "the node has not confirmed that its volume is current";
        }
        // Must: an import from before a loss is refused after the recopy too. The watermark that would drop it was
        // lost.
        if ((request.hasRecoveryEpoch() || link.isRecopying()) && request.getRecoveryEpoch() != ring.recoveryEpoch()) {
            return "the sender or the node does not know of the latest forced recovery yet";
        }
        if (!link.imports() && request.getProbesCount() == 0) {
            return "cluster " + ring.cluster() + " is a primary without multi-writer prefixes";
        }
        long latestMillis = services.millis() + Limits.MAX_CLOCK_OFFSET_MILLIS;
        boolean validCheckpoints = request.getCheckpointsCount() <= ring.partitions()
                && request.getCheckpointsList().stream()
                        .allMatch(each -> services.checkpoints().incoming().isValid(each)
                                && each.getCursor().isEmpty()
                                && Math.max(each.getRoundMillis(), Hlc.millis(each.getFloor())) <= latestMillis);
        if (!validCheckpoints) {
            return "a checkpoint is malformed, or ahead of the receiver's clock";
        }
        // One request may exceed the limit, so that a record of any size can be imported.
        return recordsOf(request).isEmpty() || running.hasRoom() ? "" : "the node is busy with other imports";
    }

    private static ImportResponse refused(String why) {
        return ImportResponse.newBuilder().setRefusal(why).build();
    }

    private static ImportWrite.Item decode(Ring ring, String linkId, ImportedRecord imported, boolean probe)
            throws MalformedMessageException {
        Key key = PeerValueDecoder.key(imported.getKey());
        KeyRecord record = PeerValueDecoder.record(imported.getRecord());
        if (record.ownership() != KeyOwnership.LEADERLESS || record.siblings().isEmpty()) {
            throw new MalformedMessageException("an imported record must be leaderless and have a version");
        }
        if (!probe && ring.link().exists() && !ring.link().imports(key.bytes())) {
            throw new MalformedMessageException("a primary imports only keys with a multi-writer prefix");
        }
        return new ImportWrite.Item(linkId, key, record, probe);
    }

    private void serveForwarded(PeerRequest request) throws MalformedMessageException {
        Ring ring = services.ring();
        if (ring == null) {
            request.reject(Refusal.NOT_A_REPLICA);
            return;
        }
        ImportForward forward = request.message().getImportRequest();
        new ImportWrite(
                        services,
                        ring,
                        request.partition(),
                        decode(ring, forward.getLinkId(), forward.getRecord(), forward.getProbe()),
                        failure -> request.respond(PeerMessageBuilders.next()
                                .setImportResponse(
                                        ImportForwardResponse.newBuilder().setFailure(failure))))
                .start();
    }

    /** The records of one request. */
    private final class Batch {
        private final ImportRequest request;
        private final List<ImportWrite.Item> items;
        private final Consumer<ImportResponse> done;
        private final long bytes;
        /** Each element is written before {@link #unfinished} is decremented. */
        private final String[] failures;

        private final AtomicInteger unfinished;

        Batch(ImportRequest request, List<ImportWrite.Item> items, Consumer<ImportResponse> done) {
            this.request = request;
            this.items = items;
            this.done = done;
            this.bytes =
                    recordsOf(request).stream().mapToLong(LinkSettings::bytesOf).sum();
            this.failures = new String[items.size()];
            this.unfinished = new AtomicInteger(items.size());
        }

        void start(Ring ring) {
            running.forceReserve(bytes);
            receivedBytes.add(request.getSerializedSize());
            for (int i = 0; i < items.size(); i++) {
                int index = i;
                int partition = ring.partitionOf(items.get(i).key().bytes());
                String unreachable = "no replica of partition " + partition + " is reachable";
                if (!services.loopOf(partition)
                        .offer(() -> tryNext(
                                ring,
                                partition,
                                index,
                                coordinators(ring, partition).iterator(),
                                unreachable))) {
                    finish(index, "the node is overloaded");
                }
            }
        }

        private List<Member> coordinators(Ring ring, int partition) {
            List<Member> reachable = new ArrayList<>();
            for (Member replica : ring.replicas(partition)) {
                if (services.isReachable(replica)) {
                    reachable.add(services.isSelf(replica) ? 0 : reachable.size(), replica);
                }
            }
            reachable.sort(Comparator.comparing(replica ->
                    !services.isSelf(replica) && services.node().peers().isWarmingUp(replica.getStoreId())));
            return reachable;
        }

        private void tryNext(Ring ring, int partition, int index, Iterator<Member> coordinators, String lastFailure) {
            if (lastFailure.isEmpty() || lastFailure.equals(ImportWrite.DELETED) || !coordinators.hasNext()) {
                finish(index, lastFailure);
                return;
            }
            Member coordinator = coordinators.next();
            Consumer<String> ended = failure -> tryNext(ring, partition, index, coordinators, failure);
            if (services.isSelf(coordinator)) {
                new ImportWrite(services, ring, partition, items.get(index), ended).start();
            } else {
                forward(ring, partition, index, coordinator, ended);
            }
        }

        private void forward(Ring ring, int partition, int index, Member coordinator, Consumer<String> ended) {
            PeerMessage.Builder message = PeerMessageBuilders.next()
                    .setEpoch(ring.epoch())
                    .setPartition(partition)
                    .setImportRequest(ImportForward.newBuilder()
                            .setLinkId(request.getLinkId())
                            .setProbe(items.get(index).probe())
                            .setRecord(recordsOf(request).get(index)));
            long deadline =
                    services.nanos() + 2 * services.settings().requestTimeout().toNanos();
            services.node()
                    .peers()
                    .sendRequest(
                            coordinator.getStoreId(),
                            message,
                            services.loopOf(partition),
                            deadline,
                            new PeerResponseListener() {
                                @Override
                                public void onResponse(PeerMessage response) {
                                    ended.accept(
                                            response.hasImportResponse()
                                                    ? response.getImportResponse()
                                                            .getFailure()
                                                    : "member " + coordinator.getName() + " sent a malformed response");
                                }

                                @Override
                                public void onFailure(PeerFailure why) {
                                    ended.accept("member " + coordinator.getName() + " failed (" + why + ")");
                                }
                            });
        }

        private void finish(int index, String failure) {
            failures[index] = failure;
            if (unfinished.decrementAndGet() > 0) {
                return;
            }
            running.release(bytes);
            ImportResponse.Builder response = ImportResponse.newBuilder();
            for (int i = 0; i < failures.length; i++) {
                boolean deleted = failures[i].equals(ImportWrite.DELETED);
                if (items.get(i).probe()) {
                    response.addDeleted(deleted);
                }
                if (!deleted && !failures[i].isEmpty()) {
                    response.addFailed(i).setFailure(failures[i]);
                }
            }
            done.accept(response.build());
        }
    }
}
