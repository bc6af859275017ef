package io.kvcluster.node.transaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.txn.ReceiptPage;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.proto.txn.TxnWrite;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;

/** Reads one page of a partition's receipts and claims for a linked cluster. Confined to the partition's loop. */
final class ReceiptListing {
    private static final int ROWS = 512;
    private static final int BYTES = 256 << 10;

    private final LeaderTerm term;
    private final StepRequest request;
    private final Queue<Key> unread = new ArrayDeque<>();
    private final ReceiptPage.Builder page = ReceiptPage.newBuilder();

    ReceiptListing(LeaderTerm term, StepRequest request) {
        this.term = term;
        this.request = request;
    }

    /** <b>Must</b>: the index has all entries of the log first. */
    void start(Optional<Key> after) {
        term.log.afterReadIndex(request, () -> term.log.whenStored(stored -> term.log.run(() -> scan(stored, after))));
    }

    private void scan(boolean stored, Optional<Key> after) {
        SortedMap<Key, RecordMeta> rows = stored ? term.log.stateMachine().receipts(after, ROWS) : null;
        if (rows == null || !term.log.memory().admitsLoad(BYTES)) {
            request.refused(rows == null ? LeaderRefusal.CANNOT_SAY : LeaderRefusal.OVERLOADED);
            return;
        }
        long bytes = 0;
        int examined = 0;
        for (Map.Entry<Key, RecordMeta> row : rows.entrySet()) {
            if (row.getValue().valueBytes() > 0) {
                unread.add(row.getKey());
            }
            bytes += row.getValue().valueBytes();
            if (++examined == ROWS || bytes >= BYTES) {
                page.setNext(wrap(row.getKey().bytes()));
                break;
            }
        }
        readNext();
    }

    private void readNext() {
        Key key = unread.poll();
        if (key == null) {
            request.respond(TxnStepResult.newBuilder()
                    .setStatus(TxnStepResult.Status.DONE)
                    .setReceipts(page.setPartition(term.partition)));
        } else if (!request.isAbandoned()) {
            term.log.readLatest(key, request, record -> {
                if (record.valueBytes() > 0) {
                    page.addRecords(TxnWrite.newBuilder()
                            .setKey(wrap(key.bytes()))
                            .setValue(wrap(record.siblings().getFirst().value())));
                }
                term.log.run(this::readNext);
            });
        }
    }

    private static ByteString wrap(byte[] bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }
}
