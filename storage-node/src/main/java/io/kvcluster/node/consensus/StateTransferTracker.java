package io.kvcluster.node.consensus;

import io.kvcluster.node.replica.StoredIndex;
import io.kvcluster.proto.raft.GroupGap;
import io.kvcluster.raft.RaftMembers;
import io.kvcluster.raft.VoterSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the records of entries that the leader has compacted, with one repair session per partition of the log. Confined to
 * the log's loop.
 *
 * <p>A replica normally continues its log when all records have arrived. Under load, the leader of a shared log has
 * compacted further entries by then. Such a replica therefore skips the entries first, and has a <em>gap</em> until each
 * partition is restored.
 */
final class StateTransferTracker {
    /** The delay before another repair session with a leader that has not stored the required entries yet. */
    private static final long RETRY_NANOS = 100_000_000;

    private final RaftContext context;
    private final LogLayout layout;

    /** By partition: the replica has copied the records of all entries up to this index. */
    private final Map<Integer, Long> reached = new HashMap<>();

    /** By partition in the gap: the stores that have reported a gap of their own. */
    private final Map<Integer, Set<String>> missing = new TreeMap<>();

    private GroupGap gap = GroupGap.getDefaultInstance();
    private int attempts;

    StateTransferTracker(RaftContext context, LogLayout layout) {
        this.context = context;
        this.layout = layout;
    }

    /** Requests the records up to the index. */
    void start(String leader, long index) {
        context.events().stateTransferStarted(layout.name.head());
        layout.partitions.stream()
                .filter(partition -> !hasReached(partition, index))
                .forEach(partition -> context.stateTransfers().start(partition, leader));
    }

    boolean hasReached(long index) {
        return layout.partitions.stream().allMatch(partition -> hasReached(partition, index));
    }

    private boolean hasReached(int partition, long index) {
        return reached.getOrDefault(partition, 0L) >= index;
    }

    /** A forced recovery can reuse the indexes. */
    void forgetSessions() {
        reached.clear();
        missing.values().forEach(Set::clear);
    }

    /**
     * Records a completed repair session, and repeats it later if it fell short.
     *
     * <p><b>Must</b>: the index of another log proves nothing, unless that log is a later one. A replica that has any entry of
     * it has all of this one.
     *
     * @param wanted the index that a state transfer must reach; 0 for none
     * @param leader supplies the current leader, or null
     */
    void onRepairCompleted(
            int partition, String peer, StoredIndex copied, LongSupplier wanted, Supplier<@Nullable String> leader) {
        if (copied.logEpoch() == layout.name.epoch()) {
            reached.merge(partition, copied.index(), Math::max);
            if (copied.restoring() && missing.get(partition) instanceof Set<String> lacking) {
                lacking.add(peer);
            }
        } else if (copied.logEpoch() > layout.name.epoch() && copied.index() > 0) {
            reached.put(partition, Long.MAX_VALUE);
        }
        if (isBehind(partition, wanted)) {
            context.loop().schedule(RETRY_NANOS, () -> {
                if (isBehind(partition, wanted) && leader.get() instanceof String now && !copied.restoring()) {
                    context.stateTransfers().start(partition, now);
                }
            });
        }
    }

    private boolean isBehind(int partition, LongSupplier wanted) {
        return !hasReached(partition, Math.max(wanted.getAsLong(), missing.containsKey(partition) ? gap.getLast() : 0));
    }

    // --- the gap

    void openGap(GroupGap opened) {
        gap = opened;
        layout.partitions.forEach(partition -> missing.put(partition, new HashSet<>()));
    }

    boolean hasGap() {
        return !missing.isEmpty();
    }

    /** Whether the gap stands for lost data, and not only for a lag. */
    boolean hasGapFromStart() {
        return hasGap() && gap.getFromStart();
    }

    /** Removes the partitions that are restored from the gap, and returns them. */
    List<Integer> takeRestored(RaftMembers members) {
        List<Integer> restored = missing.keySet().stream()
                .filter(partition -> hasReached(partition, gap.getLast()) || isLossAccepted(partition, members))
                .toList();
        restored.forEach(missing::remove);
        return restored;
    }

    /** After a forced recovery, the records may be nowhere. The replica then has those of all other survivors. */
    private boolean isLossAccepted(int partition, RaftMembers members) {
        Set<String> lacking = Objects.requireNonNull(missing.get(partition));
        return gap.getEpoch() < members.recoveryEpoch() && lacking.containsAll(others(members));
    }

    /**
     * Asks the members in turn for the partitions in the gap, because the leader may have a gap too, or be this replica. Called
     * about once a second.
     *
     * @param wanted also asks for the partitions that have not reached this index
     */
    void askNextMember(RaftMembers members, long wanted) {
        List<Integer> behind = layout.partitions.stream()
                .filter(partition -> missing.containsKey(partition) || !hasReached(partition, wanted))
                .toList();
        List<String> sources = behind.isEmpty()
                ? List.of()
                : others(members).stream().filter(context.peers()::isUp).toList();
        if (!sources.isEmpty()) {
            String source = sources.get(attempts++ % sources.size());
            behind.forEach(partition -> context.stateTransfers().start(partition, source));
        }
    }

    private List<String> others(RaftMembers members) {
        VoterSet set = members.sets().getFirst();
        return set.voters().stream()
                .filter(voter -> !voter.equals(context.storeId()) && !set.lost().contains(voter))
                .toList();
    }
}
