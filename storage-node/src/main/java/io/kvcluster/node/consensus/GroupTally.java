package io.kvcluster.node.consensus;

import io.kvcluster.raft.Term;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Tracks the leader of each local group and counts Raft events since startup. Any thread may read it. */
final class GroupTally implements GroupEvents {
    private static final Standing BEGAN = new Standing(null, Term.NONE, 0);

    /** @param lag the lag of the slowest member in entries, if this store leads */
    private record Standing(@Nullable String leader, Term term, long lag) {}

    private final String storeId;
    private final GroupEvents next;
    /** Indexed by partition; null if the group is not running on this node. */
    private final AtomicReferenceArray<@Nullable Standing> groups;

    private final LongAdder won = new LongAdder();
    private final LongAdder takenOver = new LongAdder();
    private final LongAdder copies = new LongAdder();

    GroupTally(String storeId, int partitions, GroupEvents next) {
        this.storeId = storeId;
        this.next = next;
        this.groups = new AtomicReferenceArray<>(partitions);
    }

    @Override
    public void began(int partition) {
        groups.set(partition, BEGAN);
        next.began(partition);
    }

    @Override
    public void ended(int partition) {
        groups.set(partition, null);
        next.ended(partition);
    }

    @Override
    public void led(int partition, @Nullable String leader, Term term) {
        groups.set(partition, new Standing(leader, term, 0));
        if (storeId.equals(leader)) {
            won.increment();
        }
        next.led(partition, leader, term);
    }

    @Override
    public void lags(int partition, long entries) {
        Standing before = groups.get(partition);
        if (before != null && before.lag() != entries) {
            groups.set(partition, new Standing(before.leader(), before.term(), entries));
        }
        next.lags(partition, entries);
    }

    @Override
    public void tookOver(int partition) {
        takenOver.increment();
        next.tookOver(partition);
    }

    @Override
    public void copies(int partition) {
        copies.increment();
        next.copies(partition);
    }

    /** Returns null if the group is not running on this node or has no leader. */
    @Nullable String leader(int partition) {
        Standing standing = groups.get(partition);
        return standing == null ? null : standing.leader();
    }

    Optional<String> leaderOfMost() {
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

    List<Groups.Led> led() {
        List<Groups.Led> led = new ArrayList<>();
        for (int partition = 0; partition < groups.length(); partition++) {
            Standing standing = groups.get(partition);
            if (standing != null && storeId.equals(standing.leader())) {
                led.add(new Groups.Led(
                        partition, standing.term().ring(), standing.term().election(), standing.lag()));
            }
        }
        return led;
    }

    Groups.Report report() {
        int leaderless = 0;
        for (int i = 0; i < groups.length(); i++) {
            Standing standing = groups.get(i);
            leaderless += standing != null && standing.leader() == null ? 1 : 0;
        }
        List<Groups.Led> led = led();
        long lag = led.stream().mapToLong(Groups.Led::lag).max().orElse(0);
        return new Groups.Report(led.size(), leaderless, lag, won.sum(), takenOver.sum(), copies.sum());
    }
}
