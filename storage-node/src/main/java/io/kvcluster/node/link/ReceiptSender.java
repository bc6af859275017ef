package io.kvcluster.node.link;

import com.google.protobuf.ByteString;
import io.kvcluster.proto.txn.ReceiptPage;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.ring.Ring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Copies the receipts of a read-only primary to its secondary, a few pages at a time. Confined to the link's loop.
 *
 * <p><b>Must</b>: a partition is drained only afterwards. The promoted cluster would otherwise apply a repeated request again.
 */
final class ReceiptSender {
    private static final int PARALLEL_PAGES = 4;

    /** The copy of one partition. */
    private static final class Copy {
        ByteString after = ByteString.EMPTY;
        boolean waiting = true;
        boolean complete;
    }

    private final LinkServices services;
    private final LinkCalls calls;
    private final Ring ring;
    private final Map<Integer, Copy> copies = new HashMap<>();
    private List<Integer> partitions = List.of();
    private int running;
    private String failure = "";

    /** @param ring under which all members have ended their writes */
    ReceiptSender(LinkServices services, LinkCalls calls, Ring ring) {
        this.services = services;
        this.calls = calls;
        this.ring = ring;
    }

    long epoch() {
        return ring.epoch();
    }

    boolean isComplete(int partition) {
        Copy copy = copies.get(partition);
        return copy != null && copy.complete;
    }

    /** Why a page is being sent again; empty if none is. */
    String failure() {
        return partitions.stream().allMatch(this::isComplete) ? "" : failure;
    }

    /** Also repeats the pages that have failed. */
    void send(List<Integer> assigned) {
        partitions = assigned;
        sendNext();
    }

    void close() {
        partitions = List.of();
    }

    private void sendNext() {
        for (int partition : partitions) {
            Copy copy = copies.computeIfAbsent(partition, _ -> new Copy());
            if (running < PARALLEL_PAGES && copy.waiting) {
                copy.waiting = false;
                running++;
                TxnStep list = TxnStep.newBuilder().setListReceipts(copy.after).build();
                long deadline =
                        services.nanos() + services.settings().importTimeout().toNanos();
                services.transactions()
                        .send(partition, list, services.loop(), deadline, result -> onListed(copy, result));
            }
        }
    }

    private void onListed(Copy copy, TxnStepResult result) {
        ReceiptPage page = result.getReceipts();
        if (result.getStatus() != TxnStepResult.Status.DONE) {
            onSent(copy, page, "receipts could not be read (" + result.getStatus() + ")");
        } else if (page.getRecordsCount() == 0) {
            onSent(copy, page, "");
        } else {
            calls.sendReceipts(ring, page, cause -> onSent(copy, page, cause));
        }
    }

    private void onSent(Copy copy, ReceiptPage page, String cause) {
        running--;
        if (cause.isEmpty()) {
            copy.after = page.getNext();
            copy.complete = page.getNext().isEmpty();
            copy.waiting = !copy.complete;
        } else {
            failure = cause;
            services.loop().schedule(services.settings().roundInterval().toNanos(), () -> copy.waiting = true);
        }
        sendNext();
    }
}
