package io.kvcluster.node.feed;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.feed.journal.FeedMessages;
import io.kvcluster.proto.feed.FeedRange;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.ListingQuorum;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Delivers the changes of a key range to one consumer. It connects the parts that the package description lists. */
final class Feed {
    /** Estimates of the heap that an open feed takes. */
    private static final int BASE_BYTES = 2 << 10;

    private static final int BYTES_PER_MEMBER = 512;
    private static final int BYTES_PER_PARTITION = 96;
    private static final int BYTES_PER_REPLICA = 60;
    private static final int MIN_PAGE_BYTES = 1 << 10;

    /** An expiry by this node's clock may still be in the future on another node. */
    private static final long EXPIRY_SLACK_MILLIS = 2 * Limits.MAX_CLOCK_OFFSET_MILLIS;

    private final LoopFeeds host;
    private final FeedServices services;
    private final long id;
    private final FeedScope scope;
    private final FeedRange encodedRange;
    private final FeedStart start;
    private final FeedConsumer consumer;
    private final long recoveryEpoch;

    /** In ascending order. */
    private final List<PartitionCursor> partitions;

    private final Map<String, MemberPoller> members = new TreeMap<>();
    private final KeyReads reads;
    private final ExpiryTimers expiries;
    private final Rounds rounds;
    private final ScanScheduler scans;
    private Ring ring;
    private boolean closed;

    /** @param id unique among the feeds of this node */
    Feed(LoopFeeds host, long id, Ring ring, FeedScope scope, FeedStart start, FeedConsumer consumer) {
        this.scope = scope;
        this.host = host;
        this.services = host.services();
        this.id = id;
        this.encodedRange = FeedMessages.encode(scope.range());
        this.start = start;
        this.consumer = consumer;
        this.ring = ring;
        this.recoveryEpoch = ring.recoveryEpoch();
        this.partitions = scope.partitions(ring).mapToObj(PartitionCursor::new).toList();
        this.reads = new KeyReads(this);
        this.expiries = new ExpiryTimers(this);
        this.rounds = new Rounds(this, partitions.size());
        this.scans = new ScanScheduler(this);
    }

    /** The heap that a feed of this range takes while it is idle. */
    static long idleBytes(Ring ring, KeyRange range) {
        FeedScope scope = FeedScope.ofWatch(range);
        long replicas = scope.partitions(ring)
                .mapToLong(partition -> ring.holders(partition).size())
                .sum();
        return BASE_BYTES
                + range.prefix().length
                + BYTES_PER_MEMBER * Math.min(replicas, ring.members().size())
                + BYTES_PER_PARTITION * scope.partitions(ring).count()
                + BYTES_PER_REPLICA * replicas;
    }

    void open() {
        host.add(this);
        applyRing();
        switch (start) {
            case FeedStart.Listing _ -> {}
            case FeedStart.Now _ -> {
                long from = services.hlcMillis().getAsLong() - EXPIRY_SLACK_MILLIS;
                partitions.forEach(partition -> partition.requireExpiryScanFrom(from));
            }
            case FeedStart.After(FeedCursor cursor) -> restore(cursor, partitions);
            case FeedStart.AfterEach(List<FeedCursor> cursors) -> {
                for (int i = 0; i < cursors.size(); i++) {
                    restore(cursors.get(i), List.of(partitions.get(i)));
                }
            }
        }
        scans.tick(services.nanos());
    }

    // --- the cursor

    private void restore(FeedCursor cursor, List<PartitionCursor> restored) {
        for (PartitionCursor partition : restored) {
            partition.raiseFloor(cursor.floor());
            partition.requireExpiryScanFrom(cursor.expiriesFromMillis());
            partition.started = !policy().deliversExpiries();
        }
        for (FeedCursor.MemberCursor saved : cursor.members()) {
            MemberPoller member = members.get(saved.storeId());
            if (member != null) {
                member.useJournal(saved.journalId());
                for (ReplicaCursor replica : member.cursors()) {
                    if (saved.partitions().get(replica.partition.number())) {
                        replica.position = saved.position();
                        replica.urgent = true;
                    }
                }
                member.wake();
            }
        }
    }

    /** The point after everything that was delivered. Unless the feed began at a cursor, call only after it has caught up. */
    FeedCursor cursor() {
        long floor = Long.MAX_VALUE;
        long expiriesFrom =
                Math.min(expiries.earliestMillis(), services.hlcMillis().getAsLong() - EXPIRY_SLACK_MILLIS);
        for (PartitionCursor partition : partitions) {
            floor = Math.min(floor, partition.floor());
            expiriesFrom = Math.min(expiriesFrom, partition.untimedExpiriesFromMillis());
        }
        List<FeedCursor.MemberCursor> saved = new ArrayList<>(members.size());
        for (MemberPoller member : members.values()) {
            BitSet included = new BitSet();
            // Must: the oldest position. A newer one would skip the changes of the other partitions.
            long position = Long.MAX_VALUE;
            for (ReplicaCursor replica : member.cursors()) {
                if (isWorthSaving(replica)) {
                    included.set(replica.partition.number());
                    position = Math.min(position, replica.position);
                }
            }
            if (!included.isEmpty()) {
                saved.add(new FeedCursor.MemberCursor(member.storeId(), member.journalId(), position, included));
            }
        }
        return new FeedCursor(floor, expiriesFrom, saved);
    }

    /** The position of a replica that keeps refusing gets old, and would make the member's other positions as old. */
    private static boolean isWorthSaving(ReplicaCursor replica) {
        return replica.hasPosition()
                && (!replica.refused
                        || replica.partition.replicas.stream()
                                .noneMatch(other -> other.hasPosition() && !other.refused));
    }

    // --- the ring

    /** Adopts the node's current ring. Returns false if the feed is closed. */
    @SuppressWarnings("ReferenceEquality") // a false mismatch only repeats the update
    boolean followRing() {
        Ring current = services.node().rings().get();
        if (current == null) {
            fail(FeedConsumer.Failure.NO_RING);
        } else if (current != ring && acceptsResultOf(current.recoveryEpoch())) {
            ring = current;
            applyRing();
        }
        return !closed;
    }

    /**
     * Whether a result from a ring with this recovery epoch may be delivered.
     *
     * <p><b>Must</b>: a forced recovery ends the feed. It can lose acknowledged writes without any change to report.
     */
    boolean acceptsResultOf(long otherRecoveryEpoch) {
        if (otherRecoveryEpoch > recoveryEpoch) {
            fail(FeedConsumer.Failure.HISTORY_GONE);
        }
        return !closed && otherRecoveryEpoch == recoveryEpoch;
    }

    private void applyRing() {
        members.values().forEach(member -> member.cursors().clear());
        for (PartitionCursor partition : partitions) {
            if (partition.changedEpoch != ring.changedEpoch(partition.number())) {
                updateReplicas(partition);
            }
            partition.replicas.forEach(replica -> replica.member.cursors().add(replica));
        }
        members.values().stream().filter(member -> member.cursors().isEmpty()).forEach(MemberPoller::close);
        members.values().removeIf(member -> member.cursors().isEmpty());
    }

    /** Positions stay valid, but responses under the earlier ring no longer count for the round. */
    private void updateReplicas(PartitionCursor partition) {
        List<ReplicaCursor> replicas = new ArrayList<>();
        for (Member member : new ListingQuorum(ring, partition.number()).members()) {
            MemberPoller poller = members.computeIfAbsent(member.getStoreId(), store -> new MemberPoller(this, store));
            ReplicaCursor replica = partition.replicas.stream()
                    .filter(existing -> existing.member == poller)
                    .findFirst()
                    .orElseGet(() -> new ReplicaCursor(partition, poller));
            replica.deliveredRound = 0;
            replica.confirmedRound = 0;
            replicas.add(replica);
        }
        partition.replicas.stream().filter(left -> !replicas.contains(left)).forEach(ReplicaCursor::invalidate);
        partition.replicas = List.copyOf(replicas);
        partition.changedEpoch = ring.changedEpoch(partition.number());
        partition.scanAttempts = 0;
        scans.onGap();
        if (rounds.isUrgent()) {
            rounds.hurry(partition);
        }
    }

    // --- lifecycle

    void tick(long now) {
        if (!closed && followRing()) {
            expiries.setAlarm();
            scans.tick(now);
            rounds.tick(now);
        }
        if (!closed) {
            consumer.onTick();
        }
    }

    /** The consumer is ready again. */
    void resume() {
        reads.startReads();
    }

    long lagNanos(long now) {
        long lag = 0;
        for (MemberPoller member : members.values()) {
            lag = Math.max(lag, member.lagNanos(now));
        }
        return lag;
    }

    void fail(FeedConsumer.Failure failure) {
        if (!closed) {
            close();
            consumer.onFailure(failure);
        }
    }

    void close() {
        if (!closed) {
            closed = true;
            host.remove(this);
            members.values().forEach(MemberPoller::close);
            reads.close();
            expiries.close();
        }
    }

    boolean isClosed() {
        return closed;
    }

    // --- for the parts

    /** The size of a response. The more feeds are open, the smaller it is, so that all their pages fit in memory together. */
    int pageBytes() {
        long pages = Math.max(1, services.openFeeds().get()) * (members.size() + 3L * ScanScheduler.MAX_SCANS);
        long share = Math.max(MIN_PAGE_BYTES, services.memory().reports().limit() / 2 / pages);
        return (int) Math.min(share, services.settings().maxPageBytes());
    }

    PartitionCursor partitionOf(Key key) {
        if (partitions.size() == 1) {
            return partitions.getFirst();
        }
        int number = ring.partitionOf(key.bytes());
        return partitions.get(scope.selected().isEmpty() ? number : Collections.binarySearch(scope.selected(), number));
    }

    LoopFeeds host() {
        return host;
    }

    long id() {
        return id;
    }

    FeedPolicy policy() {
        return scope.policy();
    }

    boolean follows(Key key) {
        return scope.keys().test(key);
    }

    FeedRange encodedRange() {
        return encodedRange;
    }

    FeedStart start() {
        return start;
    }

    FeedConsumer consumer() {
        return consumer;
    }

    Ring ring() {
        return ring;
    }

    List<PartitionCursor> partitions() {
        return partitions;
    }

    KeyReads reads() {
        return reads;
    }

    ExpiryTimers expiries() {
        return expiries;
    }

    Rounds rounds() {
        return rounds;
    }

    ScanScheduler scans() {
        return scans;
    }
}
