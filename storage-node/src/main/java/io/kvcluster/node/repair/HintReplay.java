package io.kvcluster.node.repair;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.node.storage.hints.HintLog.Hint;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.ReadAnswer;
import io.kvcluster.proto.peer.ReadRequest;
import io.kvcluster.proto.peer.WriteAnswer;
import io.kvcluster.proto.peer.WriteRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the hints for one store, oldest first, page by page, with a limited number in flight and the pauses that the
 * store requests. A hint that has expired or is rejected permanently is discarded, and a repair session is scheduled
 * for its partition. Hints are removed from the log as a contiguous prefix. Runs on one loop.
 *
 * <p>After hints were discarded, a repair session may already have delivered the records of the remaining hints. The
 * replay therefore checks the store's digest for an occasional record, and for every record while the digests match.
 */
final class HintReplay {
    private static final Logger LOG = LoggerFactory.getLogger(HintReplay.class);

    /** Smaller records are sent without a digest check, which would cost about as much as sending them. */
    private static final int DIGEST_CHECK_MIN_BYTES = 512;

    /** After a digest mismatch, the number of records of that partition to send without a check. */
    private static final int SENDS_PER_DIGEST_CHECK = 8;

    private final RepairContext setup;
    private final RepairEvents events;
    private final RepairClient client;
    private final Loop loop;
    private final String storeId;
    private final boolean expiredOnly;
    private final BiConsumer<Integer, String> markDirty;
    private final Runnable done;

    private HintLog.Page page = new HintLog.Page(List.of(), 0, Set.of(), true);
    private boolean[] settled = {};
    /** Per partition, the number of records to send before the next digest check. */
    private final Map<Integer, Integer> sendsUntilCheck = new HashMap<>();

    private int next;
    private int inFlight;
    private long notBeforeNanos;
    private boolean stopped;
    private boolean sleeping;
    private boolean pageEnded;

    /**
     * @param expiredOnly only discard expired hints, because the store is unreachable
     * @param markDirty called with each partition that needs a repair session with the store; the partition may belong to
     *     any loop
     * @param done runs once, when no hints remain or the replay cannot continue for now
     */
    HintReplay(
            RepairContext setup,
            RepairEvents events,
            RepairClient client,
            Loop loop,
            String storeId,
            boolean expiredOnly,
            BiConsumer<Integer, String> markDirty,
            Runnable done) {
        this.setup = setup;
        this.events = events;
        this.client = client;
        this.loop = loop;
        this.storeId = storeId;
        this.expiredOnly = expiredOnly;
        this.markDirty = markDirty;
        this.done = done;
    }

    void start() {
        nextPage(0);
    }

    private void nextPage(long after) {
        setup.hints().page(HintWriter.target(storeId), after, setup.config().hintPage(), loop, result -> {
            switch (result) {
                case HintLog.PageResult.Unavailable _ -> done.run();
                case HintLog.Page loaded -> startPage(loaded);
            }
        });
    }

    private void startPage(HintLog.Page loaded) {
        page = loaded;
        settled = new boolean[loaded.hints().size()];
        next = 0;
        stopped = false;
        pageEnded = false;
        loaded.lost().forEach(partition -> discardHint(partition));
        sendMore();
    }

    private void sendMore() {
        while (!stopped
                && !sleeping
                && next < settled.length
                && inFlight < setup.config().window()) {
            Hint hint = page.hints().get(next);
            if (isExpired(hint)) {
                discardHint(hint.partition());
                settled[next++] = true;
                continue;
            }
            if (expiredOnly) {
                stopped = true;
                break;
            }
            long wait = client.slowStart().allows(storeId)
                    ? client.waitNanos(notBeforeNanos)
                    : setup.config().tick().toNanos();
            if (wait > 0) {
                sleeping = true;
                loop.schedule(wait, () -> {
                    sleeping = false;
                    sendMore();
                });
                return;
            }
            inFlight++;
            deliver(next++, hint);
        }
        if (inFlight == 0 && !pageEnded && (stopped || next == settled.length)) {
            pageEnded = true;
            endPage();
        }
    }

    private boolean isExpired(Hint hint) {
        long ageMillis = setup.node().clock().wallMillis() - Hlc.millis(hint.hlc());
        return ageMillis > setup.config().hintWindow().toMillis();
    }

    private void deliver(int index, Hint hint) {
        int left = sendsUntilCheck.getOrDefault(hint.partition(), 0);
        if (hint.record().length < DIGEST_CHECK_MIN_BYTES || left > 0) {
            sendsUntilCheck.put(hint.partition(), Math.max(0, left - 1));
            send(index, hint);
            return;
        }
        ReadRequest request = ReadRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(hint.key().bytes()))
                .setRepair(true)
                .setDigestOnly(true)
                .build();
        client.sendRequest(
                storeId,
                hint.partition(),
                PeerMessage.newBuilder().setReadRequest(request),
                0,
                message -> onDigest(index, hint, message.getReadAnswer()),
                failure -> onDigestFailed(index, hint, failure));
    }

    private void onDigest(int index, Hint hint, ReadAnswer response) {
        long digest;
        try {
            digest = PeerValueDecoder.record(hint.record()).digest();
        } catch (MalformedMessageException bad) {
            LOG.error(
                    "Discarding a corrupt hint for store {}; partition {} will be repaired by anti-entropy instead: {}",
                    storeId,
                    hint.partition(),
                    bad.getMessage());
            inFlight--;
            discardHint(hint.partition());
            settled[index] = true;
            sendMore();
            return;
        }
        if (response.getDigest() == digest) {
            inFlight--;
            sendsUntilCheck.put(hint.partition(), 0);
            events.hintReplayed();
            settled[index] = true;
            sendMore();
        } else {
            sendsUntilCheck.put(hint.partition(), SENDS_PER_DIGEST_CHECK);
            send(index, hint);
        }
    }

    private void onDigestFailed(int index, Hint hint, PeerFailure failure) {
        if (failure.isRefusal()) {
            sendsUntilCheck.put(hint.partition(), SENDS_PER_DIGEST_CHECK);
            send(index, hint);
        } else {
            onSendFailed(index, hint, failure);
        }
    }

    private void onSendFailed(int index, Hint hint, PeerFailure failure) {
        inFlight--;
        if (failure == PeerFailure.NOT_A_REPLICA || failure == PeerFailure.FAILED) {
            discardHint(hint.partition());
            settled[index] = true;
        } else {
            stopped = true;
        }
        sendMore();
    }

    private void send(int index, Hint hint) {
        WriteRequest request = WriteRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(hint.key().bytes()))
                .setRecord(UnsafeByteOperations.unsafeWrap(hint.record()))
                .setWriteBack(true)
                .build();
        client.sendRequest(
                storeId,
                hint.partition(),
                PeerMessage.newBuilder().setWriteRequest(request),
                request.getSerializedSize(),
                message -> onDelivered(index, message.getWriteAnswer()),
                failure -> onSendFailed(index, hint, failure));
    }

    private void onDelivered(int index, WriteAnswer response) {
        inFlight--;
        notBeforeNanos =
                Math.max(notBeforeNanos, client.nanos() + TimeUnit.MILLISECONDS.toNanos(response.getPauseMillis()));
        events.hintReplayed();
        settled[index] = true;
        sendMore();
    }

    private void discardHint(int partition) {
        events.hintDropped();
        markDirty.accept(partition, storeId);
    }

    private void endPage() {
        int prefix = 0;
        while (prefix < settled.length && settled[prefix]) {
            prefix++;
        }
        boolean pageComplete = prefix == settled.length;
        long upTo = pageComplete
                ? page.upTo()
                : prefix == 0 ? 0 : page.hints().get(prefix - 1).id();
        Runnable after = () -> {
            if (pageComplete && !page.last()) {
                nextPage(page.upTo());
            } else {
                done.run();
            }
        };
        if (upTo == 0) {
            after.run();
        } else {
            setup.hints().acknowledge(HintWriter.target(storeId), upTo, loop, after);
        }
    }
}
