package io.kvcluster.node.repair;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.replica.MerkleTree;
import io.kvcluster.node.replica.RepairSide;
import io.kvcluster.node.replica.RepairSide.Entry;
import io.kvcluster.node.replica.RepairSide.Listing;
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
final class RepairRequests {
    private static final int PAGE_BYTES = 40 * 1024;
    private static final int NODES = 256;
    private final RepairSetup setup;
    private final IntFunction<PartitionRepair> partitions;

    RepairRequests(RepairSetup setup, IntFunction<PartitionRepair> partitions) {
        this.setup = setup;
        this.partitions = partitions;
    }

    void fill(RequestTable table) {
        table.onPartition(BodyCase.EXCHANGE_REQUEST, request -> {
            ExchangeRequest exchange = request.message().getExchangeRequest();
            PartitionRepair partition = partitions.apply(request.partition());
            if (judged(request, partition, exchange.getSuspect(), exchange.getProbe())) {
                open(request, exchange, partition);
            }
        });
        table.onPartition(BodyCase.TREE_REQUEST, request -> {
            TreeRequest tree = request.message().getTreeRequest();
            PartitionRepair partition = partitions.apply(request.partition());
            if (judged(request, partition, tree.getSuspect(), false)) {
                partition.calendar().goesOn(request.storeId());
                request.answer(PeerMessage.newBuilder().setTreeAnswer(tree(partition.side(), tree)));
            }
        });
        table.onPartition(BodyCase.BUCKET_REQUEST, request -> {
            BucketRequest bucket = request.message().getBucketRequest();
            PartitionRepair partition = partitions.apply(request.partition());
            if (judged(request, partition, bucket.getSuspect(), false)) {
                partition.calendar().goesOn(request.storeId());
                request.answer(PeerMessage.newBuilder().setBucketAnswer(bucket(partition.side(), bucket)));
            }
        });
        table.onPartition(BodyCase.EXCHANGE_DONE, request -> {
            PartitionRepair partition = partitions.apply(request.partition());
            if (judged(request, partition, true, false)) {
                request.answer(PeerMessage.newBuilder()
                        .setExchangeDoneAnswer(done(
                                request.storeId(), partition, request.message().getExchangeDone())));
            }
        });
    }

    // --- on the partition's loop

    /**
     * Returns true if the request can be served. Otherwise rejects it.
     *
     * @param ofSuspect whether the sender is suspect, and therefore accepts data from a suspect replica
     * @param probe whether the request is for the replica's status only, not its data
     */
    private boolean judged(PeerRequest request, PartitionRepair partition, boolean ofSuspect, boolean probe) {
        Refusal refusal = partition.side().judge(request.epoch());
        if (refusal != null) {
            request.refuse(refusal);
            return false;
        }
        Ring ring = setup.node().rings().get();
        if (ring != null) {
            partition.follow(ring);
        }
        boolean says = probe
                || ((ofSuspect || !partition.side().suspect())
                        && partition.side().treeReady());
        if (!says) {
            request.refuse(PeerStatus.PEER_CANNOT_SAY);
        }
        return says;
    }

    private void open(PeerRequest request, ExchangeRequest exchange, PartitionRepair partition) {
        RepairSide side = partition.side();
        String from = request.storeId();
        if (partition.watermark().passedBy(exchange.getRepairedUpTo())) {
            partition.passed(exchange.getRepairedUpTo(), from);
            request.refuse(PeerStatus.PEER_CANNOT_SAY);
            return;
        }
        partition.watermark().heard(from, exchange.getCoveredWithAll());
        partition.watermark().heardWatermark(from, exchange.getRepairedUpTo());
        partition.promisedBy(from, exchange.getCovered());
        if (exchange.getProbe()) {
            request.answer(PeerMessage.newBuilder().setExchangeAnswer(standing(partition)));
            return;
        }
        if (!partition.lend(from)) {
            request.refuse(PeerStatus.PEER_OVERLOADED);
            return;
        }
        long lag = setup.config().coverLag().toMillis() << Hlc.COUNTER_BITS;
        side.promise(
                side.now() - lag,
                covered -> request.answer(PeerMessage.newBuilder()
                        .setExchangeAnswer(standing(partition)
                                .setLacksEntries(lacksEntries(partition))
                                .setCovered(covered)
                                .setLeaves(side.tree().leaves())
                                .setKeys(side.keys())
                                .setRoot(side.tree().root()))));
    }

    private boolean lacksEntries(PartitionRepair partition) {
        return partition.movesNow()
                && setup.groups().lacksEntriesBefore(partition.partition(), partition.changedEpochNow());
    }

    private ExchangeAnswer.Builder standing(PartitionRepair partition) {
        return ExchangeAnswer.newBuilder()
                .setStatus(PeerStatus.OK)
                .setSuspect(partition.side().suspect())
                .setCoveredWithAll(partition.watermark().coveredWithAll())
                .setRepairedUpTo(partition.side().repairedUpTo())
                .setApplied(setup.groups().applied(partition.partition()))
                .setLife(partition.side().life())
                .setPauseMillis(partition.side().pauseMillis());
    }

    private TreeAnswer tree(RepairSide side, TreeRequest request) {
        MerkleTree tree = side.tree();
        int level = request.getLevel();
        TreeAnswer.Builder answer = TreeAnswer.newBuilder();
        if (level < 0 || level >= tree.depth() - 1 || request.getNodesCount() > NODES) {
            return answer.setStatus(PeerStatus.PEER_FAILED).build();
        }
        for (int node : request.getNodesList()) {
            if (node < 0 || node >= tree.width(level)) {
                return TreeAnswer.newBuilder().setStatus(PeerStatus.PEER_FAILED).build();
            }
            for (int child = 0; child < tree.children(level, node); child++) {
                answer.addChildren(tree.node(level + 1, node * MerkleTree.FAN_OUT + child));
            }
        }
        return answer.setStatus(PeerStatus.OK)
                .setPauseMillis(side.pauseMillis())
                .build();
    }

    private BucketAnswer bucket(RepairSide side, BucketRequest request) {
        if (request.getAfter().size() > Limits.KEY_BYTES) {
            return BucketAnswer.newBuilder().setStatus(PeerStatus.PEER_FAILED).build();
        }
        if (request.getLevel() < 0 || request.getLevel() >= side.tree().depth()) {
            return BucketAnswer.newBuilder().setStatus(PeerStatus.PEER_FAILED).build();
        }
        RepairSide.Nodes nodes = new RepairSide.Nodes(
                request.getLevel(), BitSet.valueOf(request.getNodes().asReadOnlyByteBuffer()));
        Optional<Key> after = request.getAfter().isEmpty()
                ? Optional.empty()
                : Optional.of(Key.of(request.getAfter().toByteArray()));
        BucketAnswer.Builder answer = BucketAnswer.newBuilder();
        switch (side.list(after, nodes, setup.config().sliceRows(), PAGE_BYTES, request.getCollectedUpTo())) {
            case Listing.CannotSay _ -> answer.setStatus(PeerStatus.PEER_CANNOT_SAY);
            case Listing.Page page -> {
                answer.setStatus(PeerStatus.OK).setPauseMillis(side.pauseMillis());
                for (Entry entry : page.entries()) {
                    answer.addKeys(KeyDigest.newBuilder()
                            .setKey(UnsafeByteOperations.unsafeWrap(entry.key().bytes()))
                            .setDigest(entry.digest())
                            .setGreatest(entry.greatest())
                            .setBytes(entry.bytes()));
                }
                page.upTo().ifPresent(key -> answer.setUpTo(UnsafeByteOperations.unsafeWrap(key.bytes())));
            }
        }
        return answer.build();
    }

    private ExchangeDoneAnswer done(String from, PartitionRepair partition, ExchangeDone request) {
        RepairSide side = partition.side();
        if (request.getLife() != side.life() || request.getCovered() > side.promised()) {
            return ExchangeDoneAnswer.newBuilder()
                    .setStatus(PeerStatus.PEER_CANNOT_SAY)
                    .build();
        }
        partition.calendar().giveBack(from);
        partition.exchangedByPeer(from, request);
        return ExchangeDoneAnswer.newBuilder()
                .setStatus(PeerStatus.OK)
                .setCoveredWithAll(partition.watermark().coveredWithAll())
                .build();
    }
}
