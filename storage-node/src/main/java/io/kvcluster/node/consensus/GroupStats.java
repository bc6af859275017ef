package io.kvcluster.node.consensus;

import io.kvcluster.raft.Term;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Tracks the leader of each local group and counts Raft events since startup. Any thread may read it. */
final class GroupStats implements GroupEvents {
    private static final GroupStatus STARTED = new GroupStatus(null, Term.NONE);

    private record GroupStatus(@Nullable String leader, Term term) {}

    private final String storeId;
    private final GroupEvents next;
    /** Indexed by partition; null if the group is not running on this node. */
    private final AtomicReferenceArray<@Nullable GroupStatus> groups;

    /** By partition: the lag of the slowest member in entries, if this store leads. */
    private final AtomicLongArray lags;

    private final LongAdder electionsWon = new LongAdder();
    private final LongAdder keysPromoted = new LongAdder();
    private final LongAdder stateTransfers = new LongAdder();

    GroupStats(String storeId, int partitions, GroupEvents next) {
        this.storeId = storeId;
        this.next = next;
        this.groups = new AtomicReferenceArray<>(partitions);
        this.lags = new AtomicLongArray(partitions);
    }

    @Override
    public void joined(int partition) {
        groups.set(partition, STARTED);
        next.joined(partition);
    }

    @Override
    public void left(int partition) {
        groups.set(partition, null);
        next.left(partition);
    }

    @Override
    public void leaderChanged(int partition, @Nullable String leader, Term term) {
        groups.set(partition, new GroupStatus(leader, term));
        lags.set(partition, 0);
        next.leaderChanged(partition, leader, term);
    }

    void electionWon() {
        electionsWon.increment();
    }

    /** Called on each tick while this store leads a log, with the lag of the slowest member. */
    void lagMeasured(List<Integer> partitions, long entries) {
        partitions.forEach(partition -> lags.setOpaque(partition, entries));
    }

    @Override
    public void keyPromoted(int partition) {
        keysPromoted.increment();
        next.keyPromoted(partition);
    }

    @Override
    public void stateTransferStarted(int partition) {
        stateTransfers.increment();
        next.stateTransferStarted(partition);
    }

    /** Returns null if the group is not running on this node or has no leader. */
    @Nullable String leader(int partition) {
        GroupStatus standing = groups.get(partition);
        return standing == null ? null : standing.leader();
    }

    Optional<String> majorityLeader() {
        Map<String, Integer> leads = new HashMap<>();
        int all = 0;
        for (int partition = 0; partition < groups.length(); partition++) {
            String leader = leader(partition);
            all += groups.get(partition) == null ? 0 : 1;
            if (leader != null) {
                leads.merge(leader, 1, Integer::sum);
            }
        }
        int half = all / 2;
        return leads.entrySet().stream()
                .filter(each -> each.getValue() > half)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    List<RaftGroups.LedGroup> led() {
        List<RaftGroups.LedGroup> led = new ArrayList<>();
        for (int partition = 0; partition < groups.length(); partition++) {
            GroupStatus standing = groups.get(partition);
            if (standing != null && storeId.equals(standing.leader())) {
                led.add(new RaftGroups.LedGroup(
                        partition, standing.term().epoch(), standing.term().election(), lags.get(partition)));
            }
        }
        return led;
    }

    RaftGroups.Report report() {
        int leaderless = 0;
        for (int i = 0; i < groups.length(); i++) {
            GroupStatus standing = groups.get(i);
            leaderless += standing != null && standing.leader() == null ? 1 : 0;
        }
        List<RaftGroups.LedGroup> led = led();
        long lag = led.stream().mapToLong(RaftGroups.LedGroup::lag).max().orElse(0);
        return new RaftGroups.Report(
                led.size(), leaderless, lag, electionsWon.sum(), keysPromoted.sum(), stateTransfers.sum());
    }
}
