package io.kvcluster.node.feed;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.ReadRecord;
import io.kvcluster.node.feed.journal.FeedMessages;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.node.version.Hash64;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.feed.ChangedKey;
import io.kvcluster.proto.feed.FeedReadRequest;
import io.kvcluster.proto.ring.Member;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys that replicas report, and delivers the results.
 *
 * <p><b>Must</b>: a key has at most one read in flight, and a report is served only by a read that starts after the state was
 * reported. Otherwise events are reordered or stale.
 *
 * <p><b>Must</b>: that read is coordinated by a replica that reported the same digest, and so includes the state. Otherwise
 * the read can miss a write that is still in flight, and the cursor passes it on the only replica that later rounds reach.
 */
final class KeyReads {
    private static final int MAX_READS = 256;
    private static final long MAX_BYTES = 1 << 20;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The heap that a read takes besides its values. */
    private static final int READ_OVERHEAD_BYTES = 2 << 10;

    /** With this many keys pending, the local replica probably has the states that other replicas report. */
    private static final int KEYS_FOR_LOCAL_ATTEMPT = 16;

    /** Stands for a state that has no digest. Such a report always causes a read. */
    private static final long NO_FINGERPRINT = 0;

    private record Report(ReportBatch batch, long fingerprint, ChangedKey changed) {
        /** The state may become visible only later, so a read now says nothing about later reports of it. */
        boolean tentative() {
            return changed.getTentative();
        }

        boolean hasSameState(Report source) {
            return fingerprint != NO_FINGERPRINT && fingerprint == source.fingerprint && !source.tentative();
        }

        /** Null if any replica will do. */
        @Nullable String storeId() {
            ReportBatch.Reporter reporter = batch.reporter();
            return reporter == null ? null : reporter.storeId();
        }
    }

    /** A key with reports. It is either in the queue or being read. */
    private static final class PendingKey {
        final Key key;
        final long keyHash;
        List<Report> waiting = new ArrayList<>(2);

        /** The reports that the read in flight serves; empty while the key is queued. */
        List<Report> served = List.of();

        boolean delivered;

        /** The local replica was read without having reported the key. */
        boolean triedLocally;

        PendingKey(Key key, long keyHash) {
            this.key = key;
            this.keyHash = keyHash;
        }
    }

    private final Feed feed;
    private final LoopFeeds host;
    private final ByteBudget memory;
    private final MemoryAccount values;
    private final Map<Key, PendingKey> pending = new HashMap<>();
    private final ArrayDeque<PendingKey> queue = new ArrayDeque<>();

    /** The states that a finished read has included, and the results that were delivered. */
    private final RecentFingerprints recent;

    private int reads;
    private long readBytes;
    private long reservedBytes;
    private boolean paused;
    private boolean starting;
    private boolean retryScheduled;
    private int rotation;
    private boolean lastReadFailed;

    KeyReads(Feed feed) {
        this.feed = feed;
        this.host = feed.host();
        this.values = host.services()
                .node()
                .memory()
                .account(feed.policy().sharesEventMemory() ? MemoryUse.WATCH_EVENTS : MemoryUse.FEEDS);
        this.memory = host.services().memory().reports();
        this.recent = new RecentFingerprints(host.services().memory().fingerprints());
    }

    /** Whether keys are waiting for the consumer. */
    boolean isPaused() {
        return paused;
    }

    // --- reports

    /** Adds a replica's report to its batch. Check {@link LoopFeeds#hasRoomForReports} before the first, and call {@link #startReads} after the last. */
    void add(ReportBatch batch, ChangedKey changed) {
        Key key;
        try {
            key = PeerValueDecoder.key(changed.getKey());
        } catch (MalformedMessageException bad) {
            host.client()
                    .reportMalformed(Objects.requireNonNull(batch.reporter()).storeId(), bad);
            batch.fail();
            return;
        }
        if (!feed.follows(key)) {
            return;
        }
        long keyHash = hashOf(key);
        long fingerprint = changed.getDigest() == 0 ? NO_FINGERPRINT : fingerprint(keyHash, changed.getDigest());
        if (fingerprint == NO_FINGERPRINT || !recent.contains(fingerprint)) {
            add(key, keyHash, new Report(batch, fingerprint, changed));
        }
    }

    /** Adds a key whose value has expired. */
    void addExpired(ReportBatch batch, Key key) {
        add(key, hashOf(key), new Report(batch, NO_FINGERPRINT, ChangedKey.getDefaultInstance()));
    }

    private void add(Key key, long keyHash, Report report) {
        report.batch().onReportAdded();
        if (feed.isClosed()) {
            return;
        }
        memory.forceReserve(FeedMessages.reportBytes(key.bytes().length));
        reservedBytes += FeedMessages.reportBytes(key.bytes().length);
        PendingKey state = pending.get(key);
        if (state == null) {
            state = new PendingKey(key, keyHash);
            pending.put(key, state);
            queue.add(state);
        }
        (isIncluded(report, state.served) ? state.served : state.waiting).add(report);
    }

    private static boolean isIncluded(Report report, List<Report> served) {
        // A hot key can have many reports, and the most recent ones are the likeliest to match.
        for (int i = served.size() - 1; i >= 0; i--) {
            if (report.hasSameState(served.get(i))) {
                return true;
            }
        }
        return false;
    }

    private void end(PendingKey state, List<Report> reports, boolean delivered) {
        for (Report report : reports) {
            if (feed.isClosed()) {
                return;
            }
            long bytes = FeedMessages.reportBytes(state.key.bytes().length);
            memory.release(bytes);
            reservedBytes -= bytes;
            report.batch().onReportEnded(delivered);
        }
    }

    /** Removes the selected reports from the waiting ones and returns them. */
    private static List<Report> take(PendingKey state, Predicate<Report> selected) {
        List<Report> taken = new ArrayList<>(state.waiting.size());
        state.waiting.removeIf(report -> selected.test(report) && taken.add(report));
        return taken;
    }

    private static long hashOf(Key key) {
        return new Hash64().add(key.bytes()).value();
    }

    private static long fingerprint(long first, long second) {
        return new Hash64().add(first).add(second).value() | 1;
    }

    // --- reads

    /** Starts reads as far as the consumer and the limits allow. */
    void startReads() {
        if (starting) {
            return;
        }
        starting = true;
        boolean wasPaused = paused;
        paused = false;
        while (!feed.isClosed() && !queue.isEmpty() && reads < MAX_READS && readBytes < MAX_BYTES) {
            paused = !feed.consumer().isReady();
            if (paused || !tryStart(queue.getFirst())) {
                break;
            }
        }
        if (wasPaused || paused) {
            feed.rounds().excuseDelay();
        }
        starting = false;
    }

    private boolean tryStart(PendingKey state) {
        if (state.waiting.stream().allMatch(report -> report.batch().hasFailed())) {
            // These keys will be reported again, and their reporter is probably unreachable.
            queue.removeFirst();
            pending.remove(state.key);
            end(state, state.waiting, false);
            return true;
        }
        long bytes = READ_OVERHEAD_BYTES + Integer.toUnsignedLong(expectedValueBytes(state));
        MemoryLease lease = reserveValue(bytes);
        if (lease == null) {
            return false;
        }
        if (!host.permits().tryAcquire(bytes, this)) {
            lease.close();
            return false;
        }
        queue.removeFirst();
        reads++;
        readBytes += bytes;
        Report chosen = choose(state.waiting);
        ReportBatch.Reporter reporter = chosen.batch().reporter();
        int partition = chosen.batch().partition();
        if (isWorthLocalAttempt(state, chosen)) {
            state.triedLocally = true;
            state.served = new ArrayList<>();
            FeedReadRequest attempt = FeedReadRequest.newBuilder()
                    .setKey(UnsafeByteOperations.unsafeWrap(state.key.bytes()))
                    .build();
            host.client()
                    .read(
                            host.services().node().storeId(),
                            partition,
                            attempt,
                            read -> onRead(state, null, lease, read));
            return true;
        }
        String storeId = reporter == null ? anyReplica(partition) : reporter.storeId();
        FeedReadRequest.Builder request =
                FeedReadRequest.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(state.key.bytes()));
        if (reporter != null) {
            request.setJournalId(reporter.journalId()).setPosition(reporter.position());
        }
        state.served = take(state, report -> isServedBy(reporter, report));
        List<Report> direct = List.copyOf(state.served);
        state.served.addAll(take(state, report -> isIncluded(report, direct)));
        host.client().read(storeId, partition, request.build(), read -> onRead(state, reporter, lease, read));
        return true;
    }

    /** The permit also covers the replaced states, which are read one at a time. */
    private int expectedValueBytes(PendingKey state) {
        int bytes = state.waiting.getLast().changed().getValueBytes();
        if (feed.consumer().history() != null) {
            for (Report report : state.waiting) {
                bytes = Math.max(bytes, report.changed().getValueBytes());
            }
        }
        return bytes;
    }

    /** A watch reads a large value only while the undelivered events of all watches leave room for it. */
    private @Nullable MemoryLease reserveValue(long bytes) {
        if (!feed.policy().sharesEventMemory() || bytes <= Priority.SMALL_BYTES) {
            MemoryLease lease = values.newLease();
            lease.charge(bytes);
            return lease;
        }
        MemoryLease lease = values.queue().tryAcquire(bytes, Priority.LOW);
        if (lease != null) {
            return lease;
        }
        feed.rounds().excuseDelay();
        if (!retryScheduled) {
            retryScheduled = true;
            host.loop().schedule(RETRY_NANOS, () -> {
                retryScheduled = false;
                startReads();
            });
        }
        return null;
    }

    /**
     * A local read saves a round trip that carries the value. It serves no report by itself, but usually returns exactly the
     * reported state.
     */
    private boolean isWorthLocalAttempt(PendingKey state, Report chosen) {
        String self = host.services().node().storeId();
        return pending.size() >= KEYS_FOR_LOCAL_ATTEMPT
                && !state.triedLocally
                && !chosen.batch().isListed()
                && chosen.fingerprint() != NO_FINGERPRINT
                && !self.equals(chosen.storeId())
                && feed.ring().isReplica(chosen.batch().partition(), self);
    }

    /** The replica must not have lost data between the report and the read, which it verifies by the position. */
    private static boolean isServedBy(ReportBatch.@Nullable Reporter coordinator, Report report) {
        ReportBatch.Reporter reporter = report.batch().reporter();
        return reporter == null
                || (coordinator != null
                        && reporter.storeId().equals(coordinator.storeId())
                        && reporter.journalId() == coordinator.journalId()
                        && reporter.position() >= coordinator.position());
    }

    /** The oldest report. If the local replica has reported the same state, its oldest report, which saves a round trip. */
    private Report choose(List<Report> waiting) {
        if (waiting.size() == 1) {
            return waiting.getFirst();
        }
        Report oldest = waiting.stream()
                .filter(report -> !report.batch().hasFailed())
                .findFirst()
                .orElseThrow();
        List<Report> local = waiting.stream()
                .filter(report -> host.services().node().storeId().equals(report.storeId()))
                .toList();
        return isIncluded(oldest, local) ? local.getFirst() : oldest;
    }

    /** Takes turns among the warm replicas. A retry also uses those that warm up, and avoids one that cannot serve. */
    private String anyReplica(int partition) {
        List<Member> readers = feed.ring().readers(partition);
        for (int tries = 0; tries < readers.size() && !lastReadFailed; tries++) {
            String storeId =
                    readers.get(Math.floorMod(rotation++, readers.size())).getStoreId();
            if (host.client().canReach(storeId) && !host.client().isColdPeer(storeId)) {
                return storeId;
            }
        }
        String storeId = "";
        for (int tries = 0; tries < readers.size(); tries++) {
            storeId = readers.get(Math.floorMod(rotation++, readers.size())).getStoreId();
            if (host.client().canReach(storeId)) {
                break;
            }
        }
        return storeId;
    }

    private void onRead(
            PendingKey state,
            ReportBatch.@Nullable Reporter coordinator,
            MemoryLease lease,
            @Nullable ReadRecord read) {
        long bytes = lease.bytes();
        lease.close(); // The consumer charges what it keeps.
        lastReadFailed = read == null;
        if (read == null || !feed.acceptsResultOf(read.recoveryEpoch())) {
            onReadFailed(state, coordinator);
            release(bytes);
            return;
        }
        RecordMeta record = read.record().meta();
        long stateFingerprint = fingerprint(state.keyHash, record.digest());
        long resultFingerprint = fingerprint(stateFingerprint, record.expiredBy(read.decidedMillis()));
        // A key can be absent repeatedly, but no other result recurs after a later one.
        boolean absent = record.siblings().isEmpty();
        if (absent
                && feed.policy().history() == FeedPolicy.History.NEEDS_TOMBSTONES
                && state.served.stream().anyMatch(KeyReads::isStoredChange)) {
            // Must: the reported state was collected before it was read, and the consumer may keep an older value.
            feed.fail(FeedConsumer.Failure.HISTORY_GONE);
            release(bytes);
            return;
        }
        Runnable finished = () -> {
            if (!feed.isClosed()) {
                if (!absent) {
                    recent.add(stateFingerprint);
                    recent.add(resultFingerprint);
                }
                if (feed.policy().deliversExpiries()) {
                    feed.expiries().onDelivered(state.key, record.firstExpiryFrom(read.decidedMillis() + 1));
                }
                onDelivered(state);
            }
            release(bytes);
        };
        Runnable delivered = () -> deliverReplaced(state, record, stateFingerprint, finished);
        if (!absent && recent.contains(resultFingerprint)) {
            delivered.run();
        } else {
            boolean listed = !state.delivered
                    && !state.served.isEmpty()
                    && state.served.getFirst().batch().isListed();
            state.delivered = true;
            feed.partitionOf(state.key).deliveredKeys = true;
            feed.consumer().deliver(state.key, read, listed, delivered);
        }
    }

    /** <b>Must</b>: precedes {@link #onDelivered}, after which other reports of the same states are ignored. */
    private void deliverReplaced(PendingKey state, RecordMeta result, long resultFingerprint, Runnable then) {
        RecordFeed.History history = feed.isClosed() ? null : feed.consumer().history();
        if (history == null || state.served.stream().allMatch(report -> report.fingerprint() == resultFingerprint)) {
            then.run();
            return;
        }
        ReplacedStates replaced = new ReplacedStates(feed, state.key, history, result);
        for (Report report : state.served.reversed()) {
            if (isStoredChange(report) && report.fingerprint() != resultFingerprint) {
                replaced.addEarlier(report.batch(), report.changed());
            }
        }
        replaced.deliver(then);
    }

    private static boolean isStoredChange(Report report) {
        return report.fingerprint() != NO_FINGERPRINT
                && !report.tentative()
                && !report.batch().isListed();
    }

    private void onDelivered(PendingKey state) {
        List<Report> served = state.served;
        for (Report report : served) {
            if (report.fingerprint() != NO_FINGERPRINT && !report.tentative()) {
                recent.add(report.fingerprint());
            }
        }
        served.addAll(
                take(state, report -> report.fingerprint() != NO_FINGERPRINT && recent.contains(report.fingerprint())));
        requeueOrForget(state);
        end(state, served, true);
    }

    /** The reports of other replicas get their own read. */
    private void onReadFailed(PendingKey state, ReportBatch.@Nullable Reporter coordinator) {
        List<Report> failed = new ArrayList<>();
        for (Report report : state.served) {
            (isServedBy(coordinator, report) ? failed : state.waiting).add(report);
        }
        requeueOrForget(state);
        end(state, failed, false);
    }

    private void requeueOrForget(PendingKey state) {
        state.served = List.of();
        if (state.waiting.isEmpty()) {
            pending.remove(state.key);
        } else {
            queue.add(state);
        }
    }

    private void release(long bytes) {
        reads--;
        readBytes -= bytes;
        host.permits().release(bytes);
        startReads();
    }

    /** Reads in flight still release their permits. */
    void close() {
        paused = false;
        memory.release(reservedBytes);
        reservedBytes = 0;
        recent.close();
        pending.clear();
        queue.clear();
    }
}
