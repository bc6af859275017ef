package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.UnreadableException;
import io.kvcluster.node.replica.GroupSide;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.raft.Members;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the Raft groups of one core loop from disk. If a group's log or records are damaged, it replaces the log with
 * the state of an incomplete replica before the group starts (ADR 30). Confined to its loop.
 */
final class GroupRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRecovery.class);

    /** Runs the groups once they are open. */
    interface Host {
        boolean isRunning(int partition);

        /** Whether this store belongs to the partition's group under the ring. */
        boolean takesPart(Ring ring, int partition);

        void start(int partition, Members members, KeptGroup kept);

        /** Applies the current ring to a running group. */
        void refreshMembership(int partition);
    }

    /** A group that is being read from disk. */
    private static final class Opening {
        /** Messages and operations that arrived during the read. */
        final List<Runnable> waiting = new ArrayList<>();

        Predicate<RaftLog.Kept<HeldEntry>> wanted;

        Opening(Predicate<RaftLog.Kept<HeldEntry>> wanted) {
            this.wanted = wanted;
        }
    }

    private final Host host;
    private final Groups.Setup setup;
    private final GroupTies ties;
    private final LogSalvage salvage;
    private final Map<Integer, Opening> opening = new TreeMap<>();

    /** Partitions whose Raft state has not been read since startup. */
    private final Set<Integer> unread = new HashSet<>();

    /** Partitions that were damaged at startup. They may have lost every trace of their groups. */
    private final Set<Integer> damagedAtStart = new TreeSet<>();

    GroupRecovery(Host host, Groups.Setup setup, GroupTies ties) {
        this.host = host;
        this.setup = setup;
        this.ties = ties;
        this.salvage = new LogSalvage(ties);
    }

    boolean isUnread(int partition) {
        return unread.contains(partition);
    }

    boolean isOpening(int partition) {
        return opening.containsKey(partition);
    }

    /** Called at startup. Starts the group only if it has persisted state or its log is damaged. */
    void openIfPersisted(int partition) {
        unread.add(partition);
        open(partition, kept -> kept.state() != null || !kept.whole());
    }

    /**
     * Called once this node is known to use Raft. A damaged partition then counts as one whose group lost data, even if
     * no trace of the group is left.
     */
    void openDamaged() {
        List.copyOf(damagedAtStart).forEach(this::open);
    }

    /** Opens the group if necessary, then runs the task, whether or not the group could start. */
    void openThen(int partition, Runnable task) {
        open(partition);
        Opening inProgress = opening.get(partition);
        if (inProgress == null) {
            task.run();
        } else {
            inProgress.waiting.add(task);
        }
    }

    void open(int partition) {
        open(partition, _ -> true);
    }

    /** @param wanted decides from the persisted state whether to start the group */
    private void open(int partition, Predicate<RaftLog.Kept<HeldEntry>> wanted) {
        if (host.isRunning(partition)) {
            return;
        }
        Opening other = opening.get(partition);
        if (other != null) {
            other.wanted = other.wanted.or(wanted);
            return;
        }
        Opening started = new Opening(wanted);
        opening.put(partition, started);
        ties.log().kept(partition, HeldEntry::summarize, kept -> {
            Ring ring = setup.node().rings().get();
            GroupSide copy = setup.replicas().get(partition).group();
            if (ring == null || !host.takesPart(ring, partition) || copy.judge(ring.epoch()) != null) {
                damagedAtStart.remove(partition);
                finish(partition);
            } else if (started.wanted.test(kept)) {
                recover(partition, kept, copy, ring);
            } else {
                // A replica that is still being copied is marked as damaged too, but has lost nothing.
                if (unread.contains(partition) && copy.damaged() && !ring.copies(partition, ties.storeId())) {
                    damagedAtStart.add(partition);
                }
                finish(partition);
            }
        });
    }

    private void recover(int partition, RaftLog.Kept<HeldEntry> found, GroupSide copy, Ring ring) {
        Members members = GroupMembers.of(ring, partition);
        boolean unknownLoss = damagedAtStart.remove(partition) || copy.damaged() || found.stateLost();
        if (isNew(partition, found, copy, ring)) {
            ties.log().forget(partition);
            start(partition, members, KeptGroup.NOTHING);
            return;
        }
        KeptGroup kept = KeptGroup.NOTHING;
        try {
            kept = KeptGroup.of(found);
        } catch (UnreadableException bad) {
            LOG.error("Partition {}: the Raft state is unreadable: {}", partition, bad.getMessage());
            unknownLoss = true;
        }
        if (!unknownLoss && found.whole()) {
            start(partition, members, kept);
            return;
        }
        LOG.warn("Partition {}: this replica lost Raft data and is incomplete until a leader restores it", partition);
        KeptGroup remaining = unknownLoss || found.state() == null
                ? kept.withUnknownLoss(members.epoch(), ring.epoch(), Hlc.millis(copy.now()))
                : kept.withDamagedEntries(found, ring.epoch());
        Runnable replaceLog = () -> ties.log().write(partition, remaining.toWrite(), () -> {
            start(partition, members, remaining);
            host.refreshMembership(partition); // a ring may have arrived during the write
        });
        if (members.sets().stream().allMatch(set -> set.voters().equals(List.of(ties.storeId())))) {
            salvage.apply(partition, copy, found.first(), found.last(), replaceLog);
        } else {
            replaceLog.run();
        }
    }

    /**
     * A joining store has made no Raft promises yet. Any persisted state belongs to an earlier membership or to a replica
     * that has since been dropped.
     */
    private boolean isNew(int partition, RaftLog.Kept<HeldEntry> found, GroupSide copy, Ring ring) {
        return ring.copies(partition, ties.storeId()) || KeptGroup.ring(found) < copy.copyBegun();
    }

    private void start(int partition, Members members, KeptGroup kept) {
        host.start(partition, members, kept);
        finish(partition);
    }

    private void finish(int partition) {
        unread.remove(partition);
        Opening finished = opening.remove(partition);
        if (finished != null) {
            finished.waiting.forEach(Runnable::run);
        }
    }
}
