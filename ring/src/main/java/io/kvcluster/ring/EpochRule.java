package io.kvcluster.ring;

import io.kvcluster.proto.ring.Member;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node may adopt a ring. The candidate must belong to the same cluster, have a greater epoch and
 * continue the history of the current ring.
 */
public final class EpochRule {
    private EpochRule() {}

    /** The result of evaluating a candidate. Only {@link Accept} changes the node's ring. */
    public sealed interface Verdict {}

    /** The candidate is newer and continues the same history. The node must persist it before using it. */
    public record Accept() implements Verdict {}

    /** The candidate is the node's current ring. */
    public record Same() implements Verdict {}

    /** The candidate is stale. The sender should be informed of the node's newer {@code epoch}. */
    public record Older(long epoch) implements Verdict {}

    /**
     * The histories diverge, which means that two operators wrote rings. The node rejects the candidate, reports
     * Degraded and counts a violation.
     */
    public record Fork(String reason) implements Verdict {}

    /** The candidate belongs to another cluster. Data of different clusters is never mixed. */
    public record OtherCluster(String reason) implements Verdict {}

    /** The candidate is newer but violates an invariant between rings. The node rejects it and reports Degraded. */
    public record Incompatible(String reason) implements Verdict {}

    /**
     * Evaluates a candidate ring.
     *
     * @param current the node's ring, or null if it has none yet
     * @param storeClusterId the cluster ID in the data directory, or empty before the first ring
     */
    public static Verdict evaluate(@Nullable Ring current, String storeClusterId, Ring candidate) {
        if (!storeClusterId.isEmpty() && !storeClusterId.equals(candidate.clusterId())) {
            return new OtherCluster("the ring belongs to cluster " + candidate.clusterId()
                    + ", but the data directory belongs to cluster " + storeClusterId);
        }
        return current == null ? new Accept() : evaluate(current, candidate);
    }

    /** Evaluates a candidate for a node that already has a ring. */
    public static Verdict evaluate(Ring current, Ring candidate) {
        if (!current.clusterId().equals(candidate.clusterId())) {
            return new OtherCluster("the ring belongs to cluster " + candidate.clusterId()
                    + ", but the node belongs to cluster " + current.clusterId());
        }
        if (candidate.epoch() < current.epoch()) {
            return new Older(current.epoch());
        }
        if (candidate.epoch() == current.epoch()) {
            return candidate.hash().equals(current.hash())
                    ? new Same()
                    : new Fork("conflicting rings for epoch " + current.epoch() + ": " + current.hash()
                            + " on this node, " + candidate.hash() + " offered");
        }
        if (candidate.epoch() == current.epoch() + 1
                && !candidate.table().getPreviousHash().equals(current.hash())) {
            return new Fork("the ring of epoch " + candidate.epoch() + " has previousHash "
                    + candidate.table().getPreviousHash() + ", but epoch " + current.epoch() + " on this node has hash "
                    + current.hash());
        }
        return incompatibility(current, candidate)
                .<Verdict>map(Incompatible::new)
                .orElseGet(Accept::new);
    }

    private static Optional<String> incompatibility(Ring current, Ring candidate) {
        if (candidate.partitions() != current.partitions()) {
            return Optional.of("partitions changed from " + current.partitions() + " to " + candidate.partitions()
                    + ", but the partition count is fixed when the cluster is created");
        }
        for (Member member : candidate.members()) {
            for (Member known : current.members()) {
                if (member.getIndex() == known.getIndex()
                        && !member.getStoreId().equals(known.getStoreId())) {
                    return Optional.of("member index " + member.getIndex() + " changed from store " + known.getStoreId()
                            + " to " + member.getStoreId() + ", but an index is never reused");
                }
            }
        }
        for (int p = 0; p < current.partitions(); p++) {
            if (candidate.changedEpoch(p) < current.changedEpoch(p)) {
                return Optional.of("changedEpoch of partition " + p + " decreased from " + current.changedEpoch(p)
                        + " to " + candidate.changedEpoch(p));
            }
        }
        if (candidate.isLoading()
                && !(current.isLoading()
                        && candidate.table().getLoading().equals(current.table().getLoading()))) {
            return Optional.of("the ring starts to load another restore plan, but only the first ring may set loading");
        }
        return LinkRules.incompatibility(current, candidate).or(() -> recoveryIncompatibility(current, candidate));
    }

    private static Optional<String> recoveryIncompatibility(Ring current, Ring candidate) {
        if (candidate.table().getRecovery().equals(current.table().getRecovery())) {
            return Optional.empty();
        }
        if (candidate.recoveryEpoch() <= current.epoch()) {
            return Optional.of("the record of forced recoveries changed (recovery.epoch " + current.recoveryEpoch()
                    + " to " + candidate.recoveryEpoch() + "), but only a recovery after epoch " + current.epoch()
                    + " may change it");
        }
        return current.table().getRecovery().getExcludedStoresList().stream()
                .filter(store -> !candidate.isExcluded(store))
                .findFirst()
                .map(store -> "store " + store + " is no longer excluded, but an exclusion is permanent");
    }
}
