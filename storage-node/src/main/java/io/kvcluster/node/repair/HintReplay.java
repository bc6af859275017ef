package io.kvcluster.node.repair;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.Received;
import io.kvcluster.node.peer.UnreadableException;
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
    private static final int ASK_FROM_BYTES = 512;

    /** After a digest mismatch, the number of records of that partition to send without a check. */
    private static final int UNASKED = 8;

    private final RepairSetup setup;
    private final RepairEvents events;
    private final RepairQueries queries;
    private final Loop loop;
    private final String storeId;
    private final boolean expiredOnly;
    private final BiConsumer<Integer, String> dirty;
    private final Runnable done;

    private HintLog.Page page = new HintLog.Page(List.of(), 0, Set.of(), true);
    private boolean[] settled = {};
    /** Per partition, the number of records to send before the next digest check. */
    private final Map<Integer, Integer> unasked = new HashMap<>();

    private int next;
    private int underWay;
    private long notBeforeNanos;
    private boolean stopped;
    private boolean sleeping;
    private boolean pageEnded;

    /**
     * @param expiredOnly only discard expired hints, because the store is unreachable
     * @param dirty called with each partition that needs a repair session with the store; the partition may belong to
     *     any loop
     * @param done runs once, when no hints remain or the replay cannot continue for now
     */
    HintReplay(
            RepairSetup setup,
            RepairEvents events,
            RepairQueries queries,
            Loop loop,
            String storeId,
            boolean expiredOnly,
            BiConsumer<Integer, String> dirty,
            Runnable done) {
        this.setup = setup;
        this.events = events;
        this.queries = queries;
        this.loop = loop;
        this.storeId = storeId;
        this.expiredOnly = expiredOnly;
        this.dirty = dirty;
        this.done = done;
    }

    void start() {
        nextPage(0);
    }

    private void nextPage(long after) {
        setup.hints().page(HintWriter.target(storeId), after, setup.config().hintPage(), loop, result -> {
            switch (result) {
                case HintLog.PageResult.CannotSay _ -> done.run();
                case HintLog.Page got -> begin(got);
            }
        });
    }

    private void begin(HintLog.Page got) {
        page = got;
        settled = new boolean[got.hints().size()];
        next = 0;
        stopped = false;
        pageEnded = false;
        got.lost().forEach(partition -> giveUp(partition));
        more();
    }

    private void more() {
        while (!stopped
                && !sleeping
                && next < settled.length
                && underWay < setup.config().window()) {
            Hint hint = page.hints().get(next);
            if (tooOld(hint)) {
                giveUp(hint.partition());
                settled[next++] = true;
                continue;
            }
            if (expiredOnly) {
                stopped = true;
                break;
            }
            long wait = queries.waitNanos(notBeforeNanos);
            if (wait > 0) {
                sleeping = true;
                loop.after(wait, () -> {
                    sleeping = false;
                    more();
                });
                return;
            }
            underWay++;
            give(next++, hint);
        }
        if (underWay == 0 && !pageEnded && (stopped || next == settled.length)) {
            pageEnded = true;
            endPage();
        }
    }

    private boolean tooOld(Hint hint) {
        long ageMillis = setup.node().clock().wallMillis() - Hlc.millis(hint.hlc());
        return ageMillis > setup.config().hintWindow().toMillis();
    }

    private void give(int index, Hint hint) {
        int left = unasked.getOrDefault(hint.partition(), 0);
        if (hint.record().length < ASK_FROM_BYTES || left > 0) {
            unasked.put(hint.partition(), Math.max(0, left - 1));
            send(index, hint);
            return;
        }
        ReadRequest question = ReadRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(hint.key().bytes()))
                .setRepair(true)
                .setDigestOnly(true)
                .build();
        queries.ask(
                storeId,
                hint.partition(),
                PeerMessage.newBuilder().setReadRequest(question),
                0,
                message -> told(index, hint, message.getReadAnswer()),
                why -> notTold(index, hint, why));
    }

    private void told(int index, Hint hint, ReadAnswer answer) {
        long digest;
        try {
            digest = Received.record(hint.record()).digest();
        } catch (UnreadableException bad) {
            LOG.error(
                    "Discarding a corrupt hint for store {}; partition {} will be repaired by anti-entropy instead: {}",
                    storeId,
                    hint.partition(),
                    bad.getMessage());
            underWay--;
            giveUp(hint.partition());
            settled[index] = true;
            more();
            return;
        }
        if (answer.getDigest() == digest) {
            underWay--;
            unasked.put(hint.partition(), 0);
            events.hintReplayed();
            settled[index] = true;
            more();
        } else {
            unasked.put(hint.partition(), UNASKED);
            send(index, hint);
        }
    }

    private void notTold(int index, Hint hint, PeerFailure why) {
        if (why.isRefusal()) {
            unasked.put(hint.partition(), UNASKED);
            send(index, hint);
        } else {
            notTaken(index, hint, why);
        }
    }

    private void notTaken(int index, Hint hint, PeerFailure why) {
        underWay--;
        if (why == PeerFailure.NOT_A_REPLICA || why == PeerFailure.FAILED) {
            giveUp(hint.partition());
            settled[index] = true;
        } else {
            stopped = true;
        }
        more();
    }

    private void send(int index, Hint hint) {
        WriteRequest request = WriteRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(hint.key().bytes()))
                .setRecord(UnsafeByteOperations.unsafeWrap(hint.record()))
                .setWriteBack(true)
                .build();
        queries.ask(
                storeId,
                hint.partition(),
                PeerMessage.newBuilder().setWriteRequest(request),
                request.getSerializedSize(),
                message -> taken(index, message.getWriteAnswer()),
                why -> notTaken(index, hint, why));
    }

    private void taken(int index, WriteAnswer answer) {
        underWay--;
        notBeforeNanos =
                Math.max(notBeforeNanos, queries.nanos() + TimeUnit.MILLISECONDS.toNanos(answer.getPauseMillis()));
        events.hintReplayed();
        settled[index] = true;
        more();
    }

    private void giveUp(int partition) {
        events.hintDropped();
        dirty.accept(partition, storeId);
    }

    private void endPage() {
        int prefix = 0;
        while (prefix < settled.length && settled[prefix]) {
            prefix++;
        }
        boolean whole = prefix == settled.length;
        long upTo = whole
                ? page.upTo()
                : prefix == 0 ? 0 : page.hints().get(prefix - 1).id();
        Runnable after = () -> {
            if (whole && !page.last()) {
                nextPage(page.upTo());
            } else {
                done.run();
            }
        };
        if (upTo == 0) {
            after.run();
        } else {
            setup.hints().done(HintWriter.target(storeId), upTo, loop, after);
        }
    }
}
