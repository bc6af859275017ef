package io.kvcluster.node.repair;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.replica.MerkleTree;
import io.kvcluster.node.replica.RepairableReplica;
import io.kvcluster.node.replica.RepairableReplica.Entry;
import io.kvcluster.node.replica.RepairableReplica.Listing;
import io.kvcluster.node.replica.StoredIndex;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.peer.BucketAnswer;
import io.kvcluster.proto.peer.BucketRequest;
import io.kvcluster.proto.peer.ExchangeAnswer;
import io.kvcluster.proto.peer.ExchangeDone;
import io.kvcluster.proto.peer.ExchangeDoneAnswer;
import io.kvcluster.proto.peer.ExchangeRequest;
import io.kvcluster.proto.peer.KeyDigest;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.peer.TreeAnswer;
import io.kvcluster.proto.peer.TreeRequest;
import io.kvcluster.ring.Ring;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.IntFunction;

/** Serves repair sessions that other replicas initiate. Keeps no cursor between requests. */
final class RepairRequestHandler {
    private static final int PAGE_BYTES = 40 * 1024;
    private static final int MAX_NODES_PER_REQUEST = 256;
    private final RepairContext setup;
    private final IntFunction<PartitionRepair> partitions;

    RepairRequestHandler(RepairContext setup, IntFunction<PartitionRepair> partitions) {
        this.setup = setup;
        this.partitions = partitions;
    }

    void registerHandlers(RequestTable table) {
        table.registerPartitionService(BodyCase.EXCHANGE_REQUEST, request -> {
            ExchangeRequest exchange = request.message().getExchangeRequest();
            PartitionRepair partition = partitions.apply(request.partition());
            if (admit(request, partition, exchange.getSuspect(), exchange.getProbe())) {
                openSession(request, exchange, partition);
            }
        });
        table.registerPartitionService(BodyCase.TREE_REQUEST, request -> {
            TreeRequest tree = request.message().getTreeRequest();
            PartitionRepair partition = partitions.apply(request.partition());
            if (admit(request, partition, tree.getSuspect(), false)) {
                partition.schedule().renewReservation(request.storeId());
                request.respond(PeerMessage.newBuilder().setTreeAnswer(treeResponse(partition.replica(), tree)));
            }
        });
        table.registerPartitionService(BodyCase.BUCKET_REQUEST, request -> {
            BucketRequest bucket = request.message().getBucketRequest();
            PartitionRepair partition = partitions.apply(request.partition());
            if (admit(request, partition, bucket.getSuspect(), false)) {
                partition.schedule().renewReservation(request.storeId());
                request.respond(PeerMessage.newBuilder().setBucketAnswer(bucketResponse(partition.replica(), bucket)));
            }
        });
        table.registerPartitionService(BodyCase.EXCHANGE_DONE, request -> {
            PartitionRepair partition = partitions.apply(request.partition());
            if (admit(request, partition, true, false)) {
                request.respond(PeerMessage.newBuilder()
                        .setExchangeDoneAnswer(completeSession(
                                request.storeId(), partition, request.message().getExchangeDone())));
            }
        });
    }

    // --- on the partition's loop

    /**
     * Returns true if the request can be served. Otherwise rejects it.
     *
     * @param senderSuspect whether the sender is suspect, and therefore accepts data from a suspect replica
     * @param probe whether the request is for the replica's status only, not its data
     */
    private boolean admit(PeerRequest request, PartitionRepair partition, boolean senderSuspect, boolean probe) {
        Refusal refusal = partition.replica().checkEpoch(request.epoch());
        if (refusal != null) {
            request.reject(refusal);
            return false;
        }
        Ring ring = setup.node().rings().get();
        if (ring != null) {
            partition.applyRing(ring);
        }
        boolean canServe = probe
                || ((senderSuspect || !partition.replica().suspect())
                        && partition.replica().isTreeReady());
        if (!canServe) {
            request.reject(PeerStatus.PEER_CANNOT_SAY);
        }
        return canServe;
    }

    private void openSession(PeerRequest request, ExchangeRequest exchange, PartitionRepair partition) {
        RepairableReplica replica = partition.replica();
        String from = request.storeId();
        if (partition.watermark().isOvertakenBy(exchange.getRepairedUpTo())) {
            partition.onOvertakenByWatermark(exchange.getRepairedUpTo(), from);
            request.reject(PeerStatus.PEER_CANNOT_SAY);
            return;
        }
        partition.watermark().recordPeerCoverage(from, exchange.getCoveredWithAll());
        partition.watermark().recordPeerWatermark(from, exchange.getRepairedUpTo());
        partition.recordPromise(from, exchange.getCovered());
        if (exchange.getProbe()) {
            request.respond(PeerMessage.newBuilder().setExchangeAnswer(statusResponse(partition)));
            return;
        }
        if (!partition.tryReserve(from)) {
            request.reject(PeerStatus.PEER_OVERLOADED);
            return;
        }
        long lag = setup.config().coverLag().toMillis() << Hlc.COUNTER_BITS;
        replica.promise(replica.now() - lag, covered -> {
            if (!replica.isTreeReady()) {
                partition.schedule().releaseReservation(from);
                request.reject(PeerStatus.PEER_CANNOT_SAY);
                return;
            }
            request.respond(PeerMessage.newBuilder()
                    .setExchangeAnswer(statusResponse(partition)
                            .setLacksEntries(lacksEntries(partition))
                            .setCovered(covered)
                            .setLeaves(replica.tree().leaves())
                            .setKeys(replica.keys())
                            .setRoot(replica.tree().root())));
        });
    }

    private boolean lacksEntries(PartitionRepair partition) {
        return partition.isMoving()
                && setup.raftProgress().lacksEntriesBefore(partition.partition(), partition.currentChangedEpoch());
    }

    private ExchangeAnswer.Builder statusResponse(PartitionRepair partition) {
        StoredIndex stored = setup.raftProgress().storedIndex(partition.partition());
        return ExchangeAnswer.newBuilder()
                .setStatus(PeerStatus.OK)
                .setSuspect(partition.replica().suspect())
                .setCoveredWithAll(partition.watermark().contributedCoverage())
                .setRepairedUpTo(partition.replica().repairedUpTo())
                .setApplied(stored.index())
                .setLogEpoch(stored.logEpoch())
                .setRestoring(stored.restoring())
                .setLife(partition.replica().generation())
                .setPauseMillis(partition.replica().pauseMillis());
    }

    private TreeAnswer treeResponse(RepairableReplica replica, TreeRequest request) {
        MerkleTree tree = replica.tree();
        int level = request.getLevel();
        TreeAnswer.Builder response = TreeAnswer.newBuilder();
        if (level < 0 || level >= tree.depth() - 1 || request.getNodesCount() > MAX_NODES_PER_REQUEST) {
            return response.setStatus(PeerStatus.PEER_FAILED).build();
        }
        for (int node : request.getNodesList()) {
            if (node < 0 || node >= tree.width(level)) {
                return TreeAnswer.newBuilder().setStatus(PeerStatus.PEER_FAILED).build();
            }
            for (int child = 0; child < tree.children(level, node); child++) {
                response.addChildren(tree.node(level + 1, node * MerkleTree.FAN_OUT + child));
            }
        }
        return response.setStatus(PeerStatus.OK)
                .setPauseMillis(replica.pauseMillis())
                .build();
    }

    private BucketAnswer bucketResponse(RepairableReplica replica, BucketRequest request) {
        if (request.getAfter().size() > Limits.KEY_BYTES) {
            return BucketAnswer.newBuilder().setStatus(PeerStatus.PEER_FAILED).build();
        }
        if (request.getLevel() < 0 || request.getLevel() >= replica.tree().depth()) {
            return BucketAnswer.newBuilder().setStatus(PeerStatus.PEER_FAILED).build();
        }
        RepairableReplica.Nodes nodes = new RepairableReplica.Nodes(
                request.getLevel(), BitSet.valueOf(request.getNodes().asReadOnlyByteBuffer()));
        Optional<Key> after = request.getAfter().isEmpty()
                ? Optional.empty()
                : Optional.of(Key.of(request.getAfter().toByteArray()));
        BucketAnswer.Builder response = BucketAnswer.newBuilder();
        switch (replica.list(after, nodes, setup.config().sliceRows(), PAGE_BYTES, request.getCollectedUpTo())) {
            case Listing.CannotSay _ -> response.setStatus(PeerStatus.PEER_CANNOT_SAY);
            case Listing.Page page -> {
                response.setStatus(PeerStatus.OK).setPauseMillis(replica.pauseMillis());
                for (Entry entry : page.entries()) {
                    response.addKeys(KeyDigest.newBuilder()
                            .setKey(UnsafeByteOperations.unsafeWrap(entry.key().bytes()))
                            .setDigest(entry.digest())
                            .setGreatest(entry.greatest())
                            .setBytes(entry.bytes()));
                }
                page.upTo().ifPresent(key -> response.setUpTo(UnsafeByteOperations.unsafeWrap(key.bytes())));
            }
        }
        return response.build();
    }

    private ExchangeDoneAnswer completeSession(String from, PartitionRepair partition, ExchangeDone request) {
        RepairableReplica replica = partition.replica();
        if (request.getLife() != replica.generation() || request.getCovered() > replica.promised()) {
            return ExchangeDoneAnswer.newBuilder()
                    .setStatus(PeerStatus.PEER_CANNOT_SAY)
                    .build();
        }
        partition.schedule().releaseReservation(from);
        partition.onPeerSessionCompleted(from, request);
        return ExchangeDoneAnswer.newBuilder()
                .setStatus(PeerStatus.OK)
                .setCoveredWithAll(partition.watermark().contributedCoverage())
                .build();
    }
}
