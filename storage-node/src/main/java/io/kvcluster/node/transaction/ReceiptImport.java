package io.kvcluster.node.transaction;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.proto.txn.TxnWrite;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Stores a page of the primary's receipts and claims in a secondary. Their period starts again. Confined to the partition's loop. */
final class ReceiptImport extends KeyedStep {
    private final Map<Key, TxnWrite> receipts;

    ReceiptImport(LeaderTerm term, StepRequest request, Map<Key, TxnWrite> receipts) {
        super(term, request, receipts.keySet());
        this.receipts = receipts;
    }

    /** <b>Must</b>: a delayed page replaces nothing after the promotion. */
    @Override
    void run() {
        LeaderRefusal obstacle = term.log.ring().link().isSecondary()
                ? term.log.writeObstacle(true, request.step.getSerializedSize())
                : LeaderRefusal.READ_ONLY;
        if (refuseIf(obstacle)) {
            return;
        }
        Map<Key, KeyRecord> records = new LinkedHashMap<>();
        for (Map.Entry<Key, TxnWrite> receipt : receipts.entrySet()) {
            RecordMeta current = term.log.latestMeta(receipt.getKey());
            if (current == null) {
                refused(LeaderRefusal.CANNOT_SAY);
                return;
            }
            Optional<Dot> dot = term.log.nextDot(current.greatestHlc(), this::run);
            if (dot.isEmpty()) {
                return;
            }
            byte[] value = PeerValueDecoder.bytes(receipt.getValue().getValue());
            records.put(receipt.getKey(), Receipt.record(current, Sibling.value(dot.get(), value)));
        }
        propose(records, TxnStepResult.newBuilder().setStatus(TxnStepResult.Status.DONE));
    }
}
