package io.kvcluster.node.repair;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.replica.RepairSide;
import io.kvcluster.node.replica.RepairSide.Entry;
import io.kvcluster.node.replica.RepairSide.Listing;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.peer.BucketAnswer;
import io.kvcluster.proto.peer.BucketRequest;
import io.kvcluster.proto.peer.ExchangeAnswer;
import io.kvcluster.proto.peer.ExchangeDone;
import io.kvcluster.proto.peer.ExchangeRequest;
import io.kvcluster.proto.peer.KeyDigest;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The initiator's side of an anti-entropy repair session with one other replica of a partition. Runs on the partition's
 * loop.
 * <ol>
 * <li>Both sides promise the timestamp that the session will cover, and the Merkle roots are compared.
 * <li>The initiator descends the tree to find the differing leaves.
 * <li>Both sides list the keys under those leaves, page by page in key order. Records with different digests are pushed
 * or pulled.
 * <li>The initiator sends a completion message, and both sides record the session.
 * </ol>
 */
final class Exchange {
    /** The result of a session. */
    sealed interface End {
        /**
         * The session completed.
         *
         * @param covered HLC timestamp up to which both replicas now have all data that either had
         * @param counts whether the session counts towards the watermark, which requires that no other store had data
         *     to drain when it started
         * @param repairedUpTo the peer's watermark at the start
         * @param applied the peer's applied Raft index at the start
         * @param peerLacksEntries whether the peer may not have applied the Raft entries from before the partition's
         *     move
         */
        record Complete(
                long covered,
                boolean counts,
                long repairedUpTo,
                boolean peerSuspect,
                int keys,
                long applied,
                boolean peerLacksEntries)
                implements End {}

        /** The peer is in another session for this partition. Running both would transfer the same records twice. */
        record Busy() implements End {}

        record Failed(String why) implements End {}
    }

    /**
     * Limit on local keys per page. A peer with few keys returns a page with a wide range, which could match any number
     * of local keys.
     */
    private static final int PAGE_KEYS = 4_096;

    private static final int OPENINGS = 40;
    private static final long OPENING_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final PartitionRepair partition;
    private final RepairSide side;
    private final Pair pair;
    private final RepairQueries queries;
    private final RepairConfig config;
    private final Consumer<End> done;
    private final boolean suspect;
    private final long life;
    private final long changedEpoch;
    private final boolean counts;
    private long notBeforeNanos;
    private int openings;
    private long promised;
    private ExchangeAnswer theirs = ExchangeAnswer.getDefaultInstance();
    private RepairSide.Nodes nodes = new RepairSide.Nodes(0, new BitSet());
    private final KeyRepairs repairs;
    private boolean opening = true;
    private boolean ended;

    Exchange(
            PartitionRepair partition,
            Pair pair,
            RepairQueries queries,
            RepairConfig config,
            RepairEvents events,
            Consumer<End> done) {
        this.partition = partition;
        this.side = partition.side();
        this.pair = pair;
        this.queries = queries;
        this.config = config;
        this.done = done;
        this.suspect = partition.suspect();
        this.life = side.life();
        this.changedEpoch = partition.changedEpochNow();
        this.counts = partition.othersGaveUp();
        this.repairs = new KeyRepairs(side, suspect, pair.storeId, queries, config.window(), events);
    }

    int keys() {
        return repairs.repaired();
    }

    String peer() {
        return pair.storeId;
    }

    /** Returns true while the session waits for the peer's first response. */
    boolean opening() {
        return opening;
    }

    /** Ends this session in favour of the one that the peer started concurrently. */
    void giveWay() {
        if (!ended) {
            ended = true;
            done.accept(new End.Busy());
        }
    }

    void cancel() {
        fail("cancelled");
    }

    // --- 1. roots

    void start() {
        side.promise(side.now() - (config.coverLag().toMillis() << Hlc.COUNTER_BITS), upTo -> {
            promised = upTo;
            open();
        });
    }

    private void open() {
        if (ended || ringChanged()) {
            return; // A store that has left the partition must not open a session.
        }
        ExchangeRequest.Builder request = ExchangeRequest.newBuilder()
                .setSuspect(suspect)
                .setCovered(promised)
                .setCoveredWithAll(partition.watermark().coveredWithAll())
                .setRepairedUpTo(side.repairedUpTo())
                .setLeaves(side.tree().leaves());
        queries.ask(
                pair.storeId,
                side.partition(),
                PeerMessage.newBuilder().setExchangeRequest(request),
                0,
                answer -> opened(answer.getExchangeAnswer()),
                this::notOpened);
    }

    private void notOpened(PeerFailure why) {
        if (why == PeerFailure.OVERLOADED && !ended) {
            ended = true;
            done.accept(new End.Busy());
        } else if (why == PeerFailure.NOT_SENT && ++openings < OPENINGS) {
            side.loop().after(OPENING_NANOS, this::open); // The first request only opens the bulk lane.
        } else {
            fail("request failed: " + why);
        }
    }

    private void opened(ExchangeAnswer answer) {
        if (ended) {
            return;
        }
        pause(answer.getPauseMillis());
        if (ringChanged()) {
            return;
        }
        opening = false;
        pair.promised = Math.max(pair.promised, answer.getCovered());
        if (answer.getLeaves() != side.tree().leaves()) {
            fail("the peer's Merkle tree has " + answer.getLeaves() + " leaves, but the local tree has "
                    + side.tree().leaves());
            return;
        }
        if (partition.watermark().passedBy(answer.getRepairedUpTo())) {
            partition.passed(answer.getRepairedUpTo(), pair.storeId);
            fail("the peer's watermark is ahead of this replica, which must be copied again");
            return;
        }
        theirs = answer;
        partition.watermark().heard(pair.storeId, answer.getCoveredWithAll());
        if (answer.getRoot() == side.tree().root()) {
            tellDone();
        } else {
            descend();
        }
    }

    // --- 2. tree descent

    private void descend() {
        new TreeDescent(this, side, suspect, theirs.getKeys()).start(differing -> {
            if (differing.at().isEmpty()) {
                tellDone();
            } else {
                nodes = differing;
                nextPage(Optional.empty());
            }
        });
    }

    // --- 3. keys

    private void nextPage(Optional<Key> after) {
        BucketRequest.Builder request = BucketRequest.newBuilder()
                .setSuspect(suspect)
                .setLevel(nodes.level())
                .setNodes(UnsafeByteOperations.unsafeWrap(nodes.at().toByteArray()))
                .setCollectedUpTo(collectedUpTo());
        after.ifPresent(key -> request.setAfter(UnsafeByteOperations.unsafeWrap(key.bytes())));
        ask(PeerMessage.newBuilder().setBucketRequest(request), message -> {
            BucketAnswer answer = message.getBucketAnswer();
            pause(answer.getPauseMillis());
            ByteString upTo = answer.getUpTo();
            if (upTo.size() > Limits.KEY_BYTES || !wellFormed(answer.getKeysList())) {
                fail("the peer's key list contains an invalid key");
                return;
            }
            Optional<Key> end = upTo.isEmpty() ? Optional.empty() : Optional.of(Key.of(upTo.toByteArray()));
            if (end.isPresent() && after.isPresent() && end.get().compareTo(after.get()) <= 0) {
                fail("the peer's page ends before its start key");
                return;
            }
            ownPage(after, end, new ArrayList<>(), answer.getKeysList());
        });
    }

    /**
     * Returns the timestamp up to which tombstones are left out of the comparison, because one side may already have
     * collected them. Returns 0 if a side is suspect, because it needs the tombstones too.
     */
    private long collectedUpTo() {
        return suspect || theirs.getSuspect() ? 0 : Math.max(side.repairedUpTo(), theirs.getRepairedUpTo());
    }

    /** Lists the local keys in the range of the peer's page, one slice per loop task. */
    private void ownPage(Optional<Key> from, Optional<Key> end, List<Entry> ours, List<KeyDigest> listed) {
        if (ended) {
            return;
        }
        if (!(side.list(from, nodes, config.sliceRows(), Integer.MAX_VALUE, collectedUpTo())
                instanceof Listing.Page page)) {
            fail("the local index is being rebuilt");
            return;
        }
        for (Entry entry : page.entries()) {
            if (end.isEmpty() || entry.key().compareTo(end.get()) <= 0) {
                ours.add(entry);
            }
        }
        if (ours.size() >= PAGE_KEYS) {
            Key last = ours.getLast().key();
            comparePage(Optional.of(last), ours, upTo(last, listed));
            return;
        }
        boolean whole =
                page.upTo().isEmpty() || (end.isPresent() && page.upTo().get().compareTo(end.get()) >= 0);
        if (!whole) {
            side.loop().post(() -> ownPage(page.upTo(), end, ours, listed));
            return;
        }
        comparePage(end, ours, listed);
    }

    private static boolean wellFormed(List<KeyDigest> listed) {
        return listed.stream()
                .mapToInt(entry -> entry.getKey().size())
                .allMatch(bytes -> bytes >= 1 && bytes <= Limits.KEY_BYTES);
    }

    private static List<KeyDigest> upTo(Key last, List<KeyDigest> listed) {
        return listed.stream()
                .takeWhile(entry -> Key.of(entry.getKey().toByteArray()).compareTo(last) <= 0)
                .toList();
    }

    private void comparePage(Optional<Key> end, List<Entry> ours, List<KeyDigest> listed) {
        repairs.page(ours, listed, theirs.getSuspect() ? 0 : theirs.getRepairedUpTo());
        repairs.run(() -> pageRepaired(end), this::fail);
    }

    private void pageRepaired(Optional<Key> end) {
        if (ended) {
            return;
        }
        if (end.isPresent()) {
            nextPage(end);
        } else {
            tellDone();
        }
    }

    // --- 4. done

    private void tellDone() {
        if (ringChanged()) {
            return;
        }
        if (!repairs.isComplete()) {
            fail("records were rejected because a disk is full");
            return;
        }
        if (repairs.unreadable() > 0 || repairs.damagedThere()) {
            tookAll();
            return;
        }
        long covered = Math.min(promised, theirs.getCovered());
        partition.watermark().proved(covered);
        ExchangeDone request = ExchangeDone.newBuilder()
                .setCovered(covered)
                .setLife(theirs.getLife())
                .setRepairedUpTo(suspect ? 0 : side.repairedUpTo())
                .setCoveredWithAll(partition.watermark().coveredWithAll())
                .build();
        ask(PeerMessage.newBuilder().setExchangeDone(request), message -> {
            if (side.life() != life || side.suspect() != suspect) {
                fail("the local replica lost records during the session");
                return;
            }
            if (ringChanged()) {
                return;
            }
            ended = true;
            partition
                    .watermark()
                    .heard(pair.storeId, message.getExchangeDoneAnswer().getCoveredWithAll());
            complete(covered, theirs.getSuspect());
        });
    }

    /**
     * Fails the session if the partition has changed. The state seen so far may then describe a different replica, and
     * only a session under a ring of the move proves that a new replica is complete.
     */
    private boolean ringChanged() {
        boolean changed = partition.changedEpochNow() != changedEpoch;
        if (changed) {
            fail("the ring changed during the session");
        }
        return changed;
    }

    /**
     * Completes the session of a suspect replica that skipped corrupt records. If the local replica could not push a
     * record, it still has all of the peer's data, so the session counts towards its own repair but covers no
     * timestamp. Only a replica that is not suspect may discard a record that no other replica has.
     *
     * <p>A peer that could not read one of its own records counts as suspect, because this side lacks some of its data.
     * Failing instead would deadlock: that peer discards the record only after this side has stopped being suspect.
     */
    private void tookAll() {
        if (side.life() != life || side.suspect() != suspect) {
            fail("the local replica lost records during the session");
            return;
        }
        ended = true;
        complete(0, theirs.getSuspect() || repairs.damagedThere());
    }

    private void complete(long coveredUpTo, boolean peerSuspect) {
        done.accept(new End.Complete(
                coveredUpTo,
                counts,
                theirs.getRepairedUpTo(),
                peerSuspect,
                repairs.repaired(),
                theirs.getApplied(),
                theirs.getLacksEntries()));
    }

    // --- requests, also used by the tree descent

    void ask(PeerMessage.Builder question, Consumer<PeerMessage> then) {
        queries.whenAffordable(notBeforeNanos, () -> {
            if (ended) {
                return;
            }
            queries.ask(
                    pair.storeId,
                    side.partition(),
                    question,
                    0,
                    message -> {
                        if (!ended) {
                            then.accept(message);
                        }
                    },
                    why -> fail("request failed: " + why));
        });
    }

    /** Delays the next request by the time that the peer requested. */
    void pause(int millis) {
        notBeforeNanos = queries.nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    void fail(String why) {
        if (!ended) {
            ended = true;
            done.accept(new End.Failed(why));
        }
    }
}
