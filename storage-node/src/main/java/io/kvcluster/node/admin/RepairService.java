package io.kvcluster.node.admin;

import io.kvcluster.node.repair.NodeRepair;
import io.kvcluster.node.repair.PartitionReport;
import io.kvcluster.node.repair.RepairReport;
import io.kvcluster.node.repair.ScrubReport;
import io.kvcluster.node.rpc.RepairAccess;
import io.kvcluster.node.storage.Store;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.node.telemetry.RepairMetrics;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.repair.GetRepairRequest;
import io.kvcluster.proto.repair.GetRepairResponse;
import io.kvcluster.proto.repair.PartitionRepair;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.repair.RepairResponse;
import io.kvcluster.proto.repair.RepairStatus;
import io.kvcluster.proto.repair.ScrubStatus;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Validates and serves repair requests from clients and the operator. Thread-safe. */
public final class RepairService implements RepairAccess {
    private final String node;
    private final Store store;
    private final NodeRepair repair;
    private final RepairMetrics metrics;

    /** @param node the node's name */
    public RepairService(String node, Store store, NodeRepair repair, RepairMetrics metrics) {
        this.node = node;
        this.store = store;
        this.repair = repair;
        this.metrics = metrics;
    }

    @Override
    public RepairResponse startRepair(RepairRequest request) {
        int partitions = store.report().partitions();
        if (request.getPartitionsCount() > partitions) {
            return refused("partitions has " + request.getPartitionsCount() + " entries, more than " + partitions);
        }
        Set<Integer> chosen = new TreeSet<>();
        for (int partition : request.getPartitionsList()) {
            if (partition < 0 || partition >= partitions) {
                return refused("partitions contains " + Integer.toUnsignedString(partition)
                        + ", but each entry must be 0.." + (partitions - 1));
            }
            chosen.add(partition);
        }
        if (request.getCancel() && request.getFull()) {
            return refused("cancel and full are both true; set only one of them");
        }
        IntPredicate selected = partition -> chosen.isEmpty() || chosen.contains(partition);
        if (request.getCancel()) {
            repair.cancel(selected);
        } else {
            repair.repairNow(selected, request.getFull());
        }
        return RepairResponse.newBuilder()
                .setPartitions(chosen.isEmpty() ? partitions : chosen.size())
                .build();
    }

    private static RepairResponse refused(String why) {
        return RepairResponse.newBuilder().setRefused(why).build();
    }

    @Override
    public void getRepair(GetRepairRequest request, Consumer<GetRepairResponse> done) {
        GetRepairResponse.Builder response = GetRepairResponse.newBuilder()
                .setNode(node)
                .setStoreId(store.identity().storeIdText())
                .setRepair(status());
        if (!request.getWithPartitions()) {
            done.accept(response.build());
            return;
        }
        repair.describe(reports -> {
            reports.forEach(report -> response.addPartitions(encode(report)));
            done.accept(response.setRepair(status()).build());
        });
    }

    private static PartitionRepair encode(PartitionReport report) {
        PartitionRepair.Builder partition = PartitionRepair.newBuilder()
                .setPartition(report.partition())
                .setKeys(report.keys())
                .setTombstones(report.tombstones())
                .setTree(report.treeReady())
                .setRoot(report.root())
                .setRepairedUpToEpochMillis(report.repairedUpToMillis())
                .setSuspect(report.suspect())
                .setScrubbing(report.scrubbing())
                .setDamagedRecords(report.damaged());
        for (PartitionReport.PairReport pair : report.pairs()) {
            partition.addPairs(PartitionRepair.Pair.newBuilder()
                    .setStoreId(pair.storeId())
                    .setDirty(pair.dirty())
                    .setRunning(pair.running())
                    .setLastExchangeEpochMillis(pair.lastMillis()));
        }
        return partition.build();
    }

    /** Returns the current repair state and the totals since process start. */
    public RepairStatus status() {
        RepairReport report = repair.report();
        HintLog.Report hints = store.hints().report();
        RepairMetrics.Totals totals = metrics.totals();
        RepairStatus.Builder status = RepairStatus.newBuilder()
                .setPartitions(report.partitions())
                .setTrees(report.trees())
                .setDirtyPairs(report.dirtyPairs())
                .setTombstones(report.tombstones())
                .setOldestExchangeEpochMillis(report.oldestSessionMillis())
                .setSuspectPartitions(store.report().suspectPartitions())
                .setRepairedUpToEpochMillis(report.repairedUpToMillis())
                .setHints(hints.hints())
                .setHintBytes(hints.bytes())
                .setOldestHintEpochMillis(oldestHintMillis(hints))
                .setHintsReplayed(totals.hintsReplayed())
                .setExchangesEqual(totals.exchangesEqual())
                .setExchangesRepaired(totals.exchangesRepaired())
                .setExchangesFailed(totals.exchangesFailed())
                .setKeysRepaired(totals.keysRepaired())
                .setBytesMoved(totals.bytesMoved())
                .setDamagedRecords(report.damaged())
                .setDamagedRepaired(totals.corruptRepaired())
                .setPossibleLosses(totals.possibleLosses())
                .setScrub(encode(report.scrub()));
        for (RepairReport.RunningSession running : report.running()) {
            status.addRunning(RepairStatus.Running.newBuilder()
                    .setPartition(running.partition())
                    .setStoreId(running.storeId())
                    .setSinceEpochMillis(running.sinceMillis()));
        }
        return status.build();
    }

    private static ScrubStatus encode(ScrubReport scrub) {
        return ScrubStatus.newBuilder()
                .setPartitionsLeft(scrub.remaining())
                .setPartitionsDone(scrub.done())
                .setRecords(scrub.records())
                .setBytes(scrub.bytes())
                .setDamaged(scrub.damaged())
                .setStartedEpochMillis(scrub.startedMillis())
                .setEndedEpochMillis(scrub.endedMillis())
                .build();
    }

    /** Returns the time of the oldest hint in Unix milliseconds, or 0 if there are no hints. */
    private static long oldestHintMillis(HintLog.Report hints) {
        return hints.targets().values().stream()
                .filter(target -> target.hints() > 0)
                .mapToLong(target -> Hlc.millis(target.oldestHlc()))
                .min()
                .orElse(0);
    }
}
