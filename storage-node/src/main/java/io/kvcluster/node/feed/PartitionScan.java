package io.kvcluster.node.feed;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.feed.ChangedKey;
import io.kvcluster.proto.feed.ExpiringKey;
import io.kvcluster.proto.feed.ScanRequest;
import io.kvcluster.proto.feed.ScanResponse;
import io.kvcluster.ring.ListingQuorum;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Scans the indexes of one partition's replicas, page by page and in step, so that each key is read once. Afterwards the
 * replicas that had no position have the one from their first page.
 *
 * <p>The first scan of a feed lists all keys, or none if the feed starts now. A later scan finds the keys above the floor. If
 * another replica has a position, it takes part as the <em>witness</em>: a state that it also holds was already delivered or is
 * in its journal, so the scan skips that state and waits for the journal instead. The witness also received every tombstone
 * that another replica has collected, so only a scan without a witness can find that history is lost.
 */
final class PartitionScan {
    private static final long NO_KEYS = Long.MAX_VALUE;

    /** A list repeats a page whose reads failed, because giving up means listing all partitions again. */
    private static final int MAX_RETRIES = 5;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** One replica's part in the scan. */
    private static final class Participant {
        final ReplicaCursor cursor;

        /** The replica had no position. */
        final boolean getsPosition;

        /** The first response. */
        @Nullable ScanResponse first;

        /** The latest response; null if that request or its delivery failed. */
        @Nullable ScanResponse page;

        Participant(ReplicaCursor cursor) {
            this.cursor = cursor;
            this.getsPosition = !cursor.hasPosition();
        }

        ScanResponse first() {
            return Objects.requireNonNull(first);
        }

        ScanResponse page() {
            return Objects.requireNonNull(page);
        }
    }

    private record State(ByteString key, long digest) {}

    private static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

    private final Feed feed;
    private final PartitionCursor partition;
    private final List<Participant> participants = new ArrayList<>();

    /** The first scan of a feed that has no cursor. It cannot miss anything. */
    private final boolean initial;

    private final boolean listing;
    private final long expiringFromMillis;
    private final @Nullable Participant witness;
    private final int witnessInvalidations;
    private final boolean findsChanges;
    private ByteString after = ByteString.EMPTY;
    private int pending;

    /** How often the current page was repeated. */
    private int retries;

    /** Any later page may have a key that an earlier attempt has sent, so deletes must be reported from then on. */
    private boolean repeatedPage;

    private boolean reportedKeys;
    private boolean expiredKeysFailed;
    private Loop.@Nullable Timer witnessTimeout;
    private long witnessPolls;
    private boolean ended;

    PartitionScan(Feed feed, PartitionCursor partition) {
        this.feed = feed;
        this.partition = partition;
        this.initial = !partition.started && !(feed.start() instanceof FeedStart.After);
        this.listing = initial && feed.start() instanceof FeedStart.Listing;
        boolean findsExpiries = !partition.started
                || partition.untimedExpiriesFromMillis()
                        <= feed.host().services().hlcMillis().getAsLong();
        this.expiringFromMillis = findsExpiries ? partition.takeExpiryScanFromMillis() : PartitionCursor.NEVER;
        for (ReplicaCursor cursor : partition.replicas) {
            if (cursor.member.isReachable()) {
                participants.add(new Participant(cursor));
            }
        }
        if (initial && partition.scanAttempts == 0 && hasWarmQuorum()) {
            participants.removeIf(this::isCold); // A later scan gets their positions, without delaying the consumer.
        }
        Participant chosen = participants.stream()
                .filter(each -> each.cursor.hasPosition() && !each.cursor.refused)
                .min(Comparator.comparing(each -> !feed.host().client().isLocal(each.cursor.member.storeId())))
                .orElse(null);
        this.witness = chosen;
        this.witnessInvalidations = chosen == null ? 0 : chosen.cursor.invalidations;
        if (chosen != null && !findsExpiries) {
            participants.removeIf(each -> !each.getsPosition && each != chosen);
        }
        this.findsChanges = initial ? listing : participants.stream().anyMatch(each -> each.getsPosition);
    }

    long expiringFromMillis() {
        return expiringFromMillis;
    }

    private boolean isCold(Participant participant) {
        return feed.host().client().isColdPeer(participant.cursor.member.storeId());
    }

    private boolean hasWarmQuorum() {
        ListingQuorum quorum = new ListingQuorum(feed.ring(), partition.number());
        participants.stream()
                .filter(each -> !isCold(each))
                .forEach(each -> quorum.add(each.cursor.member.storeId(), false));
        return quorum.isReached();
    }

    private boolean findsExpiries() {
        return expiringFromMillis != PartitionCursor.NEVER;
    }

    // --- pages

    void start() {
        feed.host().scanQueue().add(this::requestPage);
    }

    private void requestPage() {
        if (feed.isClosed()) {
            feed.host().scanQueue().onPageReceived();
            return;
        }
        pending = participants.size() + 1;
        // Under a newer ring, the witness may have left the partition and missed writes.
        long epoch = witness == null ? 0 : feed.ring().epoch();
        for (Participant participant : participants) {
            feed.host()
                    .client()
                    .scan(
                            participant.cursor.member.storeId(),
                            partition.number(),
                            epoch,
                            request(participant),
                            page -> {
                                participant.page = page;
                                onResponse();
                            });
        }
        onResponse();
    }

    private ScanRequest request(Participant participant) {
        ScanRequest.Builder request = ScanRequest.newBuilder()
                .setRange(feed.encodedRange())
                .setAfter(after)
                .setFloor(
                        findsChanges && (participant.getsPosition || participant == witness)
                                ? partition.floor()
                                : NO_KEYS)
                .setExpiringFromMillis(expiringFromMillis)
                .setLocalCoverage(feed.policy().holdsWatermark())
                .setMaxBytes(feed.pageBytes());
        ScanResponse first = participant.first;
        if (first != null) {
            request.setJournalId(first.getJournalId()).setPosition(first.getPosition());
        }
        return request.build();
    }

    private void onResponse() {
        if (--pending == 0) {
            if (!feed.isClosed()) {
                onPage();
            }
            feed.host().scanQueue().onPageReceived();
        }
    }

    private void onPage() {
        participants.removeIf(each -> each.page == null || !continuesScan(each.page()));
        for (Participant participant : participants) {
            if (participant.first == null) {
                // Must: the position and the coverage are those from before the scan. A later position would skip the
                // changes of keys that the scan has passed.
                participant.first = participant.page().toBuilder()
                        .clearChanged()
                        .clearExpiring()
                        .build();
                participant.cursor.member.useJournal(participant.page().getJournalId());
            }
        }
        if (mayContinue()) {
            deliverPage();
        }
    }

    private boolean continuesScan(ScanResponse page) {
        return page.getUpTo().isEmpty()
                || (page.getUpTo().size() <= Limits.KEY_BYTES && KEY_ORDER.compare(page.getUpTo(), after) > 0);
    }

    /** Ends the scan if the remaining participants cannot achieve anything. */
    private boolean mayContinue() {
        boolean needsQuorum = initial ? after.isEmpty() : witness == null || findsExpiries();
        if (participants.isEmpty() || hasLostWitness() || (needsQuorum && !hasQuorum())) {
            abort();
            return false;
        }
        if (!initial && !feed.policy().holdsWatermark() && witness == null && mayHaveMissedDeletes()) {
            if (hasFollowedReplica()) {
                abort();
            } else {
                feed.fail(FeedConsumer.Failure.HISTORY_GONE);
            }
            return false;
        }
        if (participants.stream().noneMatch(each -> each.getsPosition) && (witness == null || !findsExpiries())) {
            abort();
            return false;
        }
        return true;
    }

    private boolean hasLostWitness() {
        return witness != null
                && (!participants.contains(witness) || witness.cursor.invalidations != witnessInvalidations);
    }

    private boolean hasFollowedReplica() {
        return partition.replicas.stream().anyMatch(cursor -> cursor.hasPosition() && cursor.member.isReachable());
    }

    private boolean hasQuorum() {
        if (participants.size() == partition.replicas.size()
                && participants.stream().allMatch(each -> partition.replicas.contains(each.cursor))) {
            return true;
        }
        ListingQuorum quorum = new ListingQuorum(feed.ring(), partition.number());
        participants.forEach(
                each -> quorum.add(each.cursor.member.storeId(), each.page().getLeader()));
        return quorum.isReached();
    }

    /**
     * <b>Must</b>: checked for every page, because tombstones can be collected during the scan. The highest watermark counts
     * for all replicas, because a restored replica lacks the collected tombstones before it has inherited the watermark.
     */
    private boolean mayHaveMissedDeletes() {
        long watermark = participants.stream()
                .mapToLong(each -> each.page().getWatermark())
                .max()
                .orElse(0);
        return watermark > partition.floor() || Hlc.millis(watermark) >= partition.untimedExpiriesFromMillis();
    }

    // --- delivery

    /** Delivers the keys that all pages cover. The rest is requested again. */
    private void deliverPage() {
        ByteString upTo = participants.stream()
                .map(each -> each.page().getUpTo())
                .filter(key -> !key.isEmpty())
                .min(KEY_ORDER)
                .orElse(ByteString.EMPTY);
        Predicate<ByteString> covered = key -> upTo.isEmpty() || KEY_ORDER.compare(key, upTo) <= 0;
        pending = 1;
        Set<State> witnessed = witnessedStates();
        reportExpiries(covered, upTo);
        for (Participant participant : participants) {
            if (participant.getsPosition) {
                reportChanges(participant, covered, witnessed, upTo);
            }
        }
        feed.reads().startReads();
        onBatchEnded(upTo);
    }

    private Set<State> witnessedStates() {
        Set<State> states = new HashSet<>();
        if (witness != null) {
            for (ChangedKey key : witness.page().getChangedList()) {
                if (!key.getTentative()) {
                    states.add(new State(key.getKey(), key.getDigest()));
                }
            }
        }
        return states;
    }

    private void reportChanges(
            Participant participant, Predicate<ByteString> covered, Set<State> witnessed, ByteString upTo) {
        ScanResponse first = participant.first();
        ReportBatch.Reporter reporter = new ReportBatch.Reporter(
                participant.cursor.member.storeId(), first.getJournalId(), first.getPosition());
        pending++;
        ReportBatch batch = new ReportBatch(partition.number(), reporter, listing && !repeatedPage, delivered -> {
            participant.page = delivered ? participant.page : null;
            onBatchEnded(upTo);
        });
        for (ChangedKey key : participant.page().getChangedList()) {
            if (covered.test(key.getKey()) && !witnessed.contains(new State(key.getKey(), key.getDigest()))) {
                reportedKeys = true;
                feed.reads().add(batch, key);
            }
        }
        batch.seal();
    }

    /** Sets a timer for each expiring key, or reads it if it has already expired. */
    private void reportExpiries(Predicate<ByteString> covered, ByteString upTo) {
        Map<Key, Long> earliest = new TreeMap<>();
        for (Participant participant : participants) {
            for (ExpiringKey key : participant.page().getExpiringList()) {
                try {
                    if (covered.test(key.getKey())) {
                        earliest.merge(PeerValueDecoder.key(key.getKey()), key.getExpiryMillis(), Math::min);
                    }
                } catch (MalformedMessageException bad) {
                    feed.host().client().reportMalformed(participant.cursor.member.storeId(), bad);
                    expiredKeysFailed = true;
                }
            }
        }
        pending++;
        ReportBatch batch = new ReportBatch(partition.number(), null, false, delivered -> {
            expiredKeysFailed |= !delivered;
            onBatchEnded(upTo);
        });
        long nowMillis = feed.host().services().hlcMillis().getAsLong();
        earliest.forEach((key, expiryMillis) -> {
            if (expiryMillis <= nowMillis) {
                feed.reads().addExpired(batch, key);
            } else if (!feed.isClosed()) {
                feed.expiries().onScanned(key, expiryMillis);
            }
        });
        batch.seal();
    }

    private void onBatchEnded(ByteString upTo) {
        if (--pending > 0 || feed.isClosed()) {
            return;
        }
        if ((listing || feed.policy().finishesScans())
                && retries < MAX_RETRIES
                && participants.stream().anyMatch(each -> each.page == null)) {
            retries++;
            repeatedPage = true;
            feed.host().loop().schedule(RETRY_NANOS, this::start);
            return;
        }
        retries = 0;
        participants.removeIf(each -> each.page == null);
        if (expiredKeysFailed) {
            abort();
        } else if (!mayContinue()) {
            return;
        } else if (upTo.isEmpty()) {
            awaitWitness();
        } else {
            feed.rounds().excuseDelay();
            after = upTo;
            start();
        }
    }

    // --- completion

    /** <b>Must</b>: the skipped states count as delivered only with a poll of the witness that was sent after the scan. */
    private void awaitWitness() {
        if (witness == null) {
            commit();
            return;
        }
        witnessTimeout = feed.host()
                .loop()
                .schedule(2 * feed.host().services().settings().requestTimeout().toNanos(), this::abort);
        witnessPolls = witness.cursor.member.pollsSent();
        witness.cursor.urgent = true;
        witness.cursor.member.wake();
    }

    /** A complete response to a poll was delivered. */
    void onDelivered(ReplicaCursor cursor, long pollNumber) {
        if (witness == null || witnessTimeout == null || cursor != witness.cursor) {
            return;
        }
        if (hasLostWitness()) {
            abort();
        } else if (pollNumber > witnessPolls) {
            commit();
        } else {
            cursor.urgent = true;
        }
    }

    /** One of the partition's replicas has lost its position. */
    void onPositionLost() {
        if (witnessTimeout != null && hasLostWitness()) {
            abort();
        }
    }

    private void commit() {
        boolean progress = !partition.started;
        for (Participant participant : participants) {
            ReplicaCursor cursor = participant.cursor;
            if (participant.getsPosition
                    && cursor.member.journalId() == participant.first().getJournalId()) {
                cursor.position = participant.first().getPosition();
                cursor.urgent = true;
                cursor.member.wake();
                partition.raiseFloor(participant.first().getCoverage());
                progress |= reportedKeys;
            }
        }
        if (progress) {
            feed.rounds().excuseDelay();
        }
        if (feed.consumer().history() instanceof RecordFeed.History history) {
            history.onMissed(); // An index has only the latest states.
        }
        partition.started = true;
        end(true);
        feed.consumer().onCursorAdvanced();
        feed.rounds().evaluate(partition);
    }

    /** A list that has sent keys cannot be retried, because the retry would not report the keys that were deleted since. */
    private void abort() {
        if (listing && partition.deliveredKeys) {
            feed.fail(FeedConsumer.Failure.HISTORY_GONE);
        } else if (!ended) {
            partition.requireExpiryScanFrom(expiringFromMillis);
            end(hasLostWitness());
        }
    }

    private void end(boolean retryNow) {
        ended = true;
        if (witnessTimeout != null) {
            witnessTimeout.cancel();
        }
        feed.scans().onScanEnded(partition, retryNow);
    }
}
