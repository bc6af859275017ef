package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.PeerProtocol;
import io.kvcluster.ring.Ring;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all members support Raft before a group starts, and internal records before the first is written. Thread-safe.
 *
 * <p><b>Must</b>: a member of an older release takes part in quorums but ignores fences and Raft-owned keys. No group
 * may start while such a member exists, and once this store is in a group, it refuses connections from such members.
 * The same holds for a member that would skip the records of a transaction.
 */
final class RaftSupport {
    private final String storeId;
    private final Supplier<@Nullable Ring> rings;
    private final Peers peers;
    private final ToIntFunction<String> reportedProtocol;
    private final IntConsumer requireProtocol;
    private volatile boolean transactionsStarted;
    private volatile boolean typesStored;
    private final AtomicBoolean started = new AtomicBoolean();

    RaftSupport(
            String storeId,
            Supplier<@Nullable Ring> rings,
            Peers peers,
            ToIntFunction<String> reportedProtocol,
            IntConsumer requireProtocol) {
        this.storeId = storeId;
        this.rings = rings;
        this.peers = peers;
        this.reportedProtocol = reportedProtocol;
        this.requireProtocol = requireProtocol;
    }

    /** Records that this store has joined a group. */
    void markStarted() {
        if (!started.get() && started.compareAndSet(false, true)) {
            requireProtocol.accept(PeerProtocol.RAFT);
        }
    }

    boolean hasStarted() {
        return started.get();
    }

    /** Records that this store has an internal record, or an entry with several records. */
    void markTransactionsStarted() {
        if (!transactionsStarted) {
            requireProtocol.accept(PeerProtocol.INTERNAL_RECORDS);
            transactionsStarted = true;
        }
    }

    /** Records that this store has a hash or a set. */
    void markTypesStored() {
        if (!typesStored) {
            requireProtocol.accept(PeerProtocol.REDIS);
            typesStored = true;
        }
    }

    /** Whether any member is known to have stored a hash or a set. */
    boolean hasTypes() {
        Ring ring = rings.get();
        return typesStored || (ring != null && isRequiredByAny(ring, PeerProtocol.REDIS));
    }

    boolean haveTransactionsStarted() {
        return transactionsStarted;
    }

    /** Whether any member is known to have stored an internal record. */
    boolean mayHaveReceipts() {
        Ring ring = rings.get();
        return transactionsStarted || (ring != null && isRequiredByAny(ring, PeerProtocol.INTERNAL_RECORDS));
    }

    boolean allSupport(int protocol) {
        return obstacle(protocol, "") == null;
    }

    /** False only if a member is known to run an earlier release. */
    boolean canImportReceipts() {
        Outcome.NotApplied obstacle = obstacle(PeerProtocol.CLAIMS, "claims");
        return obstacle == null || obstacle.reason() != Reason.NOT_BUILT;
    }

    /** Whether the cluster can have transactions without further notice: it uses Raft, and every member supports them. */
    boolean mayHaveTransactions() {
        Ring ring = rings.get();
        return ring != null
                && (hasStarted() || isRequiredByAny(ring, PeerProtocol.RAFT))
                && transactionsObstacle() == null;
    }

    /** Returns the reason why no internal record may be written yet, or null if one may. */
    Outcome.@Nullable NotApplied transactionsObstacle() {
        return transactionsStarted
                ? null
                : obstacle(PeerProtocol.INTERNAL_RECORDS, "idempotency keys and transactions with several keys");
    }

    /** Returns the reason why no transaction may have a Redis command, a hash or a set yet, or null if one may. */
    Outcome.@Nullable NotApplied redisObstacle() {
        return typesStored
                ? null
                : obstacle(PeerProtocol.REDIS, "hashes, sets, and Redis commands other than reads and plain SET");
    }

    private Outcome.@Nullable NotApplied obstacle(int needed, String features) {
        Ring ring = rings.get();
        if (ring == null || isRequiredByAny(ring, needed)) {
            return null;
        }
        Outcome.NotApplied unreached = null;
        for (Member member : ring.members()) {
            String other = member.getStoreId();
            int protocol = peers.protocol(other) != 0 ? peers.protocol(other) : reportedProtocol.applyAsInt(other);
            if (other.equals(storeId) || member.getDiskGone() || protocol >= needed) {
                continue;
            }
            String waiting =
                    features + " are unavailable until every member is known to support them: " + member.getName();
            if (protocol != 0) {
                return new Outcome.NotApplied(Reason.NOT_BUILT, true, waiting + " runs an older release");
            }
            unreached = new Outcome.NotApplied(
                    Reason.NOT_ENOUGH_REPLICAS, true, waiting + " has not been reachable since this node started");
        }
        return unreached;
    }

    /** Such a member has verified all others. */
    private boolean isRequiredByAny(Ring ring, int protocol) {
        return ring.members().stream().anyMatch(member -> peers.requiresProtocol(protocol, member.getStoreId()));
    }

    /** Whether every member supports key release. */
    boolean canRelease() {
        Ring ring = rings.get();
        return ring != null
                && ring.members().stream()
                        .filter(member -> !member.getStoreId().equals(storeId) && !member.getDiskGone())
                        .allMatch(member -> peers.protocol(member.getStoreId()) >= PeerProtocol.KEY_RELEASE);
    }

    /** Returns the reason why groups cannot start, or null if they can. */
    Outcome.@Nullable NotApplied obstacle() {
        if (started.get()) {
            return null;
        }
        Ring ring = rings.get();
        if (ring == null) {
            return null;
        }
        if (isRequiredByAny(ring, PeerProtocol.RAFT)) {
            return null;
        }
        Outcome.NotApplied unreached = null;
        for (Member member : ring.members()) {
            String other = member.getStoreId();
            int protocol = peers.protocol(other);
            if (other.equals(storeId) || member.getDiskGone() || protocol >= PeerProtocol.RAFT) {
                continue;
            }
            if (protocol != 0) {
                return new Outcome.NotApplied(
                        Reason.NOT_BUILT,
                        true,
                        "level strong is unavailable until every member supports Raft: " + member.getName()
                                + " runs an older release; use level quorum until then");
            }
            if (reportedProtocol.applyAsInt(other) < PeerProtocol.RAFT) {
                unreached = new Outcome.NotApplied(
                        Reason.NOT_ENOUGH_REPLICAS,
                        true,
                        "level strong is unavailable until every member is known to support Raft: " + member.getName()
                                + " has not been reachable since this node started; retry, or restore that member");
            }
        }
        return unreached;
    }
}
