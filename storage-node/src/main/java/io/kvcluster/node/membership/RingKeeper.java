package io.kvcluster.node.membership;

import io.kvcluster.node.membership.RingDecision.Adopted;
import io.kvcluster.node.membership.RingDecision.AlreadyCurrent;
import io.kvcluster.node.membership.RingDecision.Cause;
import io.kvcluster.node.membership.RingDecision.Refused;
import io.kvcluster.node.peer.RingSource;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.EpochRule;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns this node's ring. One loop validates the rings from all sources (ADR 2), persists an accepted ring before
 * publishing it, and notifies listeners in epoch order. That loop may block on disk I/O and must not be a core loop.
 */
public final class RingKeeper implements RingSource {
    private static final Logger log = LoggerFactory.getLogger(RingKeeper.class);
    public static final String FILE = "ring.json";

    private final ClusterIdentity identity;
    private final Loop loop;
    private final DurableFile file;
    private final List<Listener> listeners = new ArrayList<>();
    private final LongAdder forks = new LongAdder();
    private volatile @Nullable Ring current;
    private volatile Membership membership = new Membership.Waiting();

    private volatile @Nullable String exclusionReason;

    /** Until this is set, offered rings are rejected as NOT_READY. Accessed only on the loop. */
    private boolean open;

    /** Hash of the last counted fork, so that repeated heartbeats count it only once. Accessed only on the loop. */
    private String lastForkHash = "";

    private record Listener(Loop loop, Consumer<Ring> adopted) {}

    private final List<Consumer<Membership>> membershipListeners = new ArrayList<>();

    /** @param loop the owning loop; may block on disk I/O */
    public RingKeeper(ClusterIdentity identity, Disk disk, Loop loop) {
        this.identity = identity;
        this.loop = loop;
        this.file = new DurableFile(disk, FILE, RingJson.MAX_BYTES);
    }

    /**
     * Loads the last accepted ring. Call once, on the startup thread, before connecting to peers.
     *
     * @throws IOException if the file is unreadable or damaged; starting without it could accept an older ring
     */
    public void open() throws IOException {
        open(Optional.empty());
    }

    /**
     * Like {@link #open()}, but a newer mounted ring replaces the stored one before any request is served. A store that
     * a forced recovery excluded while it was down therefore never serves under its old ring.
     */
    public void open(Optional<Ring> mounted) throws IOException {
        Optional<Ring> stored = file.exists() ? Optional.of(parse(file.read())) : Optional.empty();
        loop.post(() -> {
            open = true;
            stored.ifPresent(ring -> resume(ring, mounted));
        });
    }

    private void resume(Ring stored, Optional<Ring> mounted) {
        Optional<Ring> newer = mounted.filter(ring -> EpochRule.evaluate(stored, ring) instanceof EpochRule.Accept);
        if (newer.isEmpty() || !(validateOwnEntry(newer.get(), true, "the mounted file") instanceof Adopted)) {
            publish(stored);
        }
    }

    private Ring parse(String json) throws IOException {
        return switch (RingJson.read(json)) {
            case RingCheck.Invalid invalid -> throw new IOException(FILE + " is damaged: " + invalid.message());
            case RingCheck.Valid(Ring ring) -> {
                if (!ring.clusterId().equals(identity.clusterId())) {
                    throw new IOException(FILE + " belongs to cluster id " + ring.clusterId()
                            + ", but the data directory belongs to \"" + identity.clusterId() + "\"");
                }
                yield ring;
            }
        };
    }

    /** Returns the current ring, which is durable on this node, or null before the first. Thread-safe. */
    public @Nullable Ring current() {
        return current;
    }

    /**
     * Returns the reason and remedy if a forced recovery excluded this store, otherwise null. Never reset. Thread-safe.
     */
    public @Nullable String exclusionReason() {
        return exclusionReason;
    }

    /**
     * Like {@link #current()}, but null for an excluded store, so that background work neither moves nor deletes its
     * data. Thread-safe.
     */
    public @Nullable Ring currentUnlessExcluded() {
        Ring ring = current; // Read the ring first: the exclusion is set before its ring is published.
        return exclusionReason == null ? ring : null;
    }

    /** Thread-safe. */
    public Membership membership() {
        return membership;
    }

    /** Returns the number of rings seen that conflict with the current ring. Thread-safe. */
    public long forks() {
        return forks.sum();
    }

    /**
     * Registers a listener that is called on the given loop with the current ring, if any, and then with each adopted
     * ring in order.
     */
    public void listen(Loop listenerLoop, Consumer<Ring> adopted) {
        loop.post(() -> {
            Listener listener = new Listener(listenerLoop, adopted);
            listeners.add(listener);
            Ring now = current;
            if (now != null) {
                listenerLoop.post(() -> adopted.accept(now));
            }
        });
    }

    /**
     * Registers a listener that is called on the given loop with the current membership state and with each change. The
     * listener is responsible for retiring a store that is not in the ring.
     */
    public void listenMembership(Loop listenerLoop, Consumer<Membership> changed) {
        loop.post(() -> {
            membershipListeners.add(now -> listenerLoop.post(() -> changed.accept(now)));
            Membership now = membership;
            listenerLoop.post(() -> changed.accept(now));
        });
    }

    private void setMembership(Membership now) {
        if (!now.equals(membership)) {
            membership = now;
            membershipListeners.forEach(listener -> listener.accept(now));
        }
    }

    /**
     * Validates a ring and adopts it if it is acceptable.
     *
     * @param source the ring's origin, for log messages
     * @param decided receives the decision on this object's loop; with {@link Adopted}, the ring is already durable
     */
    public void offer(RingTable table, String source, Consumer<RingDecision> decided) {
        loop.post(() -> decided.accept(decide(table, source)));
    }

    private RingDecision decide(RingTable table, String source) {
        if (!open) {
            return new Refused(Cause.NOT_READY, "the store is still recovering");
        }
        RingDecision decision = switch (Ring.of(table)) {
            case RingCheck.Invalid invalid -> new Refused(Cause.INVALID, invalid.message());
            case RingCheck.Valid(Ring candidate) -> validate(candidate, source);
        };
        if (decision instanceof Refused(Cause cause, String reason) && cause != Cause.OLDER) {
            log.warn("Rejected ring of epoch {} from {}: {}: {}", table.getEpoch(), source, cause, reason);
        }
        return decision;
    }

    private RingDecision validate(Ring candidate, String source) {
        return switch (EpochRule.evaluate(current, identity.clusterId(), candidate)) {
            case EpochRule.Accept() -> validateOwnEntry(candidate, current != null, source);
            case EpochRule.Same() -> new AlreadyCurrent(candidate);
            case EpochRule.Older(long epoch) ->
                new Refused(Cause.OLDER, "epoch " + candidate.epoch() + " is older than the current epoch " + epoch);
            case EpochRule.Fork(String reason) -> {
                recordFork(candidate.hash(), reason);
                yield new Refused(Cause.FORK, reason);
            }
            case EpochRule.OtherCluster(String reason) -> new Refused(Cause.OTHER_CLUSTER, reason);
            case EpochRule.Incompatible(String reason) -> new Refused(Cause.INVALID, reason);
        };
    }

    private RingDecision validateOwnEntry(Ring candidate, boolean wasMember, String source) {
        // Check before writing the ring: a full disk must not keep an excluded store in service.
        if (checkExclusion(candidate)) {
            return persistAndPublish(candidate, source);
        }
        Optional<Member> own = candidate.member(identity.storeId());
        // A former member keeps adopting rings, because they list the stores to which it must drain its data.
        if (own.isEmpty() && !wasMember) {
            String reason = "the ring of epoch " + candidate.epoch() + " does not list store " + identity.storeId();
            setMembership(new Membership.NotInRing(reason));
            return new Refused(Cause.NOT_NAMED, reason);
        }
        if (own.isPresent() && own.get().getIncarnation() > identity.incarnation()) {
            String reason = "the ring lists store " + identity.storeId() + " with incarnation "
                    + own.get().getIncarnation() + ", but the data directory has incarnation " + identity.incarnation()
                    + ": a restored volume must become a new store";
            setMembership(new Membership.NotInRing(reason));
            return new Refused(Cause.INVALID, reason);
        }
        return persistAndPublish(candidate, source);
    }

    private RingDecision persistAndPublish(Ring candidate, String source) {
        try {
            if (identity.clusterId().isEmpty()) {
                identity.adopt(candidate.clusterId());
            }
            file.replace(RingJson.write(candidate.table()));
        } catch (IOException failed) {
            return new Refused(Cause.NOT_READY, FILE + " could not be persisted: " + failed.getMessage());
        }
        log.info("Using ring of epoch {} ({}) from {}", candidate.epoch(), candidate.hash(), source);
        publish(candidate);
        return new Adopted(candidate);
    }

    /** Returns whether this store is excluded, by this ring or an earlier one. */
    private boolean checkExclusion(Ring ring) {
        if (exclusionReason == null && ring.isExcluded(identity.storeId())) {
            String reason = "a forced recovery excluded store " + identity.storeId()
                    + " from the cluster; delete this pod and its PersistentVolumeClaim so that it rejoins with an empty store";
            exclusionReason = reason;
            log.error("event=store-excluded epoch={} message=\"{}\"", ring.epoch(), reason);
            setMembership(new Membership.NotInRing(reason));
        }
        return exclusionReason != null;
    }

    private void publish(Ring ring) {
        boolean excluded = checkExclusion(ring);
        current = ring;
        if (!excluded) {
            setMembership(
                    ring.member(identity.storeId()).isPresent()
                            ? new Membership.Member()
                            : new Membership.NotInRing("the ring of epoch " + ring.epoch() + " no longer lists store "
                                    + identity.storeId()));
        }
        for (Listener listener : listeners) {
            listener.loop.post(() -> listener.adopted.accept(ring));
        }
    }

    private void recordFork(String otherHash, String reason) {
        if (lastForkHash.equals(otherHash)) {
            return;
        }
        lastForkHash = otherHash;
        forks.increment();
        if (membership instanceof Membership.Member) {
            setMembership(new Membership.Forked(reason));
        }
        log.error("RING FORK: {}", reason);
    }

    // --- callbacks from the peer network

    @Override
    public @Nullable RingTable table() {
        Ring now = current;
        return now == null ? null : now.table();
    }

    @Override
    public boolean isSeparatedFrom(String storeId) {
        Ring now = current;
        return exclusionReason != null || (now != null && now.isExcluded(storeId));
    }

    @Override
    public void onRingReceived(String fromStoreId, RingTable table) {
        offer(table, "store " + fromStoreId, decision -> {});
    }

    @Override
    public void onRingReported(String storeId, long epoch, String hash) {
        loop.post(() -> {
            Ring now = current;
            if (now != null && now.epoch() == epoch && !now.hash().equals(hash)) {
                recordFork(
                        hash,
                        "store " + storeId + " has a different ring for epoch " + epoch + ": its hash is " + hash
                                + ", the local hash is " + now.hash());
            }
        });
    }
}
