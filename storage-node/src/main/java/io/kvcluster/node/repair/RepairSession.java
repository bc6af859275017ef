package io.kvcluster.node.repair;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.replica.RepairableReplica;
import io.kvcluster.node.replica.RepairableReplica.Entry;
import io.kvcluster.node.replica.RepairableReplica.Listing;
import io.kvcluster.node.replica.StoredIndex;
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
final class RepairSession {
    /** The result of a session. */
    sealed interface Result {
        /**
         * The session completed.
         *
         * @param covered HLC timestamp up to which both replicas now have all data that either had
         * @param countsForWatermark whether the session counts towards the watermark, which requires that no other store had data
         *     to drain when it started
         * @param importFloor the floor that was received from a linked cluster when the session started
         * @param repairedUpTo the peer's watermark at the start
         * @param peerStored the peer's position in the Raft log at the start
         * @param peerLacksEntries whether the peer may not have applied the Raft entries from before the partition's
         *     move
         */
        record Complete(
                long covered,
                boolean countsForWatermark,
                long importFloor,
                long repairedUpTo,
                boolean peerSuspect,
                int keys,
                StoredIndex peerStored,
                boolean peerLacksEntries)
                implements Result {}

        /** The peer is in another session for this partition. Running both would transfer the same records twice. */
        record Busy() implements Result {}

        record Failed(String reason) implements Result {}
    }

    /**
     * Limit on local keys per page. A peer with few keys returns a page with a wide range, which could match any number
     * of local keys.
     */
    private static final int MAX_PAGE_KEYS = 4_096;

    private static final int MAX_OPEN_ATTEMPTS = 40;
    private static final long OPEN_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final PartitionRepair partition;
    private final RepairableReplica replica;
    private final ReplicaPair pair;
    private final RepairClient client;
    private final RepairConfig config;
    private final Consumer<Result> done;
    private final boolean suspect;
    private final long replicaIncarnation;
    private final long changedEpoch;
    private final boolean countsForWatermark;
    private final long importFloor;
    private long notBeforeNanos;
    private int openAttempts;
    private long promised;
    private ExchangeAnswer peerState = ExchangeAnswer.getDefaultInstance();
    private RepairableReplica.Nodes differingNodes = new RepairableReplica.Nodes(0, new BitSet());
    private final RecordTransfers repairs;
    private boolean opening = true;
    private boolean ended;

    RepairSession(
            PartitionRepair partition,
            ReplicaPair pair,
            RepairClient client,
            RepairConfig config,
            RepairEvents events,
            Consumer<Result> done) {
        this.partition = partition;
        this.replica = partition.replica();
        this.pair = pair;
        this.client = client;
        this.config = config;
        this.done = done;
        this.suspect = partition.suspect();
        this.replicaIncarnation = replica.generation();
        this.changedEpoch = partition.currentChangedEpoch();
        this.countsForWatermark = partition.othersDrained();
        this.importFloor = partition.importFloor();
        this.repairs = new RecordTransfers(replica, suspect, pair.storeId, client, config.window(), events);
    }

    String peer() {
        return pair.storeId;
    }

    /** Returns true while the session waits for the peer's first response. */
    boolean opening() {
        return opening;
    }

    /** Ends this session in favour of the one that the peer started concurrently. */
    void yieldToPeer() {
        if (!ended) {
            ended = true;
            done.accept(new Result.Busy());
        }
    }

    void cancel() {
        fail("cancelled");
    }

    // --- 1. roots

    void start() {
        replica.promise(replica.now() - (config.coverLag().toMillis() << Hlc.COUNTER_BITS), upTo -> {
            promised = upTo;
            open();
        });
    }

    private void open() {
        if (ended || failIfRingChanged()) {
            return; // A store that has left the partition must not open a session.
        }
        ExchangeRequest.Builder request = ExchangeRequest.newBuilder()
                .setSuspect(suspect)
                .setCovered(promised)
                .setCoveredWithAll(partition.watermark().contributedCoverage())
                .setRepairedUpTo(replica.repairedUpTo())
                .setLeaves(replica.tree().leaves());
        client.sendRequest(
                pair.storeId,
                replica.partition(),
                PeerMessage.newBuilder().setExchangeRequest(request),
                0,
                response -> onOpened(response.getExchangeAnswer()),
                this::onOpenFailed);
    }

    private void onOpenFailed(PeerFailure reason) {
        if (reason == PeerFailure.OVERLOADED && !ended) {
            ended = true;
            done.accept(new Result.Busy());
        } else if (reason == PeerFailure.NOT_SENT && ++openAttempts < MAX_OPEN_ATTEMPTS) {
            replica.loop().schedule(OPEN_RETRY_NANOS, this::open); // The first request only opens the bulk lane.
        } else {
            fail("request failed: " + reason);
        }
    }

    private void onOpened(ExchangeAnswer response) {
        if (ended) {
            return;
        }
        pause(response.getPauseMillis());
        if (failIfRingChanged() || failIfTreeDiscarded()) {
            return;
        }
        opening = false;
        pair.promised = Math.max(pair.promised, response.getCovered());
        if (response.getLeaves() != replica.tree().leaves()) {
            fail("the peer's Merkle tree has " + response.getLeaves() + " leaves, but the local tree has "
                    + replica.tree().leaves());
            return;
        }
        if (partition.watermark().isOvertakenBy(response.getRepairedUpTo())) {
            partition.onOvertakenByWatermark(response.getRepairedUpTo(), pair.storeId);
            fail("the peer's watermark is ahead of this replica, which must be copied again");
            return;
        }
        peerState = response;
        partition.watermark().recordPeerCoverage(pair.storeId, response.getCoveredWithAll());
        if (response.getRoot() == replica.tree().root()) {
            finish();
        } else {
            descend();
        }
    }

    // --- 2. tree descent

    private void descend() {
        new TreeDescent(this, replica, suspect, peerState.getKeys()).start(differing -> {
            if (differing.at().isEmpty()) {
                finish();
            } else {
                differingNodes = differing;
                nextPage(Optional.empty());
            }
        });
    }

    // --- 3. keys

    private void nextPage(Optional<Key> after) {
        BucketRequest.Builder request = BucketRequest.newBuilder()
                .setSuspect(suspect)
                .setLevel(differingNodes.level())
                .setNodes(UnsafeByteOperations.unsafeWrap(differingNodes.at().toByteArray()))
                .setCollectedUpTo(collectedUpTo());
        after.ifPresent(key -> request.setAfter(UnsafeByteOperations.unsafeWrap(key.bytes())));
        sendRequest(PeerMessage.newBuilder().setBucketRequest(request), message -> {
            BucketAnswer response = message.getBucketAnswer();
            pause(response.getPauseMillis());
            ByteString upTo = response.getUpTo();
            if (upTo.size() > Limits.KEY_BYTES || !wellFormed(response.getKeysList())) {
                fail("the peer's key list contains an invalid key");
                return;
            }
            Optional<Key> end = upTo.isEmpty() ? Optional.empty() : Optional.of(Key.of(upTo.toByteArray()));
            if (end.isPresent() && after.isPresent() && end.get().compareTo(after.get()) <= 0) {
                fail("the peer's page ends before its start key");
                return;
            }
            listLocalPage(after, end, new ArrayList<>(), response.getKeysList());
        });
    }

    /**
     * Returns the timestamp up to which tombstones are left out of the comparison, because one side may already have
     * collected them. Returns 0 if a side is suspect, because it needs the tombstones too.
     */
    private long collectedUpTo() {
        return suspect || peerState.getSuspect() ? 0 : Math.max(replica.repairedUpTo(), peerState.getRepairedUpTo());
    }

    /** Lists the local keys in the range of the peer's page, one slice per loop task. */
    private void listLocalPage(
            Optional<Key> from, Optional<Key> end, List<Entry> localEntries, List<KeyDigest> peerEntries) {
        if (ended || failIfTreeDiscarded()) {
            return;
        }
        if (!(replica.list(from, differingNodes, config.sliceRows(), Integer.MAX_VALUE, collectedUpTo())
                instanceof Listing.Page page)) {
            fail("the local index is being rebuilt");
            return;
        }
        for (Entry entry : page.entries()) {
            if (end.isEmpty() || entry.key().compareTo(end.get()) <= 0) {
                localEntries.add(entry);
            }
        }
        if (localEntries.size() >= MAX_PAGE_KEYS) {
            Key last = localEntries.getLast().key();
            comparePage(Optional.of(last), localEntries, upTo(last, peerEntries));
            return;
        }
        boolean rangeComplete =
                page.upTo().isEmpty() || (end.isPresent() && page.upTo().get().compareTo(end.get()) >= 0);
        if (!rangeComplete) {
            replica.loop().postAfterIo(() -> listLocalPage(page.upTo(), end, localEntries, peerEntries));
            return;
        }
        comparePage(end, localEntries, peerEntries);
    }

    private static boolean wellFormed(List<KeyDigest> peerEntries) {
        return peerEntries.stream()
                .mapToInt(entry -> entry.getKey().size())
                .allMatch(bytes -> bytes >= 1 && bytes <= Limits.KEY_BYTES);
    }

    private static List<KeyDigest> upTo(Key last, List<KeyDigest> peerEntries) {
        return peerEntries.stream()
                .takeWhile(entry -> Key.of(entry.getKey().toByteArray()).compareTo(last) <= 0)
                .toList();
    }

    private void comparePage(Optional<Key> end, List<Entry> localEntries, List<KeyDigest> peerEntries) {
        repairs.diffPage(localEntries, peerEntries, peerState.getSuspect() ? 0 : peerState.getRepairedUpTo());
        repairs.run(() -> pageRepaired(end), this::fail);
    }

    private void pageRepaired(Optional<Key> end) {
        if (ended) {
            return;
        }
        if (end.isPresent()) {
            nextPage(end);
        } else {
            finish();
        }
    }

    // --- 4. done

    private void finish() {
        if (failIfRingChanged()) {
            return;
        }
        if (!repairs.isComplete()) {
            fail("records were rejected because a disk is full");
            return;
        }
        if (repairs.corruptLocalRecords() > 0 || repairs.skippedCorruptPeerRecord()) {
            completeWithoutCoverage();
            return;
        }
        long covered = Math.min(promised, peerState.getCovered());
        partition.watermark().recordMaxCovered(covered);
        ExchangeDone request = ExchangeDone.newBuilder()
                .setCovered(covered)
                .setLife(peerState.getLife())
                .setRepairedUpTo(suspect ? 0 : replica.repairedUpTo())
                .setCoveredWithAll(partition.watermark().contributedCoverage())
                .build();
        sendRequest(PeerMessage.newBuilder().setExchangeDone(request), message -> {
            if (replica.generation() != replicaIncarnation || replica.suspect() != suspect) {
                fail("the local replica lost records during the session");
                return;
            }
            if (failIfRingChanged()) {
                return;
            }
            ended = true;
            partition
                    .watermark()
                    .recordPeerCoverage(
                            pair.storeId, message.getExchangeDoneAnswer().getCoveredWithAll());
            complete(covered, peerState.getSuspect());
        });
    }

    /**
     * Fails the session if the partition has changed. The state seen so far may then describe a different replica, and
     * only a session under a ring of the move proves that a new replica is complete.
     */
    private boolean failIfRingChanged() {
        boolean changed = partition.currentChangedEpoch() != changedEpoch;
        if (changed) {
            fail("the ring changed during the session");
        }
        return changed;
    }

    /** Call before using the tree after a wait. A replica discards it when it leaves the partition or rebuilds its index. */
    boolean failIfTreeDiscarded() {
        boolean discarded = !replica.isTreeReady();
        if (discarded) {
            fail("the local Merkle tree was discarded during the session");
        }
        return discarded;
    }

    /**
     * Completes the session of a suspect replica that skipped corrupt records. If the local replica could not push a
     * record, it still has all of the peer's data, so the session counts towards its own repair but covers no
     * timestamp. Only a replica that is not suspect may discard a record that no other replica has.
     *
     * <p>A peer that could not read one of its own records counts as suspect, because this side lacks some of its data.
     * Failing instead would deadlock: that peer discards the record only after this side has stopped being suspect.
     */
    private void completeWithoutCoverage() {
        if (replica.generation() != replicaIncarnation || replica.suspect() != suspect) {
            fail("the local replica lost records during the session");
            return;
        }
        ended = true;
        complete(0, peerState.getSuspect() || repairs.skippedCorruptPeerRecord());
    }

    private void complete(long coveredUpTo, boolean peerSuspect) {
        done.accept(new Result.Complete(
                coveredUpTo,
                countsForWatermark,
                importFloor,
                peerState.getRepairedUpTo(),
                peerSuspect,
                repairs.repaired(),
                new StoredIndex(peerState.getLogEpoch(), peerState.getApplied(), peerState.getRestoring()),
                peerState.getLacksEntries()));
    }

    // --- requests, also used by the tree descent

    void sendRequest(PeerMessage.Builder request, Consumer<PeerMessage> onResponse) {
        client.runWhenAllowed(notBeforeNanos, () -> {
            if (ended) {
                return;
            }
            client.sendRequest(
                    pair.storeId,
                    replica.partition(),
                    request,
                    0,
                    message -> {
                        if (!ended) {
                            onResponse.accept(message);
                        }
                    },
                    reason -> fail("request failed: " + reason));
        });
    }

    /** Delays the next request by the time that the peer requested. */
    void pause(int millis) {
        notBeforeNanos = client.nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    void fail(String reason) {
        if (!ended) {
            ended = true;
            done.accept(new Result.Failed(reason));
        }
    }
}
