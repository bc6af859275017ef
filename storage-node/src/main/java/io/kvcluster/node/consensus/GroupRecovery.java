package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.raft.RaftMembers;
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

        void start(int partition, RaftMembers members, PersistedGroup kept);

        /** Applies the current ring to a running group. */
        void refreshMembership(int partition);
    }

    /** A group that is being read from disk. */
    private static final class Opening {
        /** Messages and operations that arrived during the read. */
        final List<Runnable> waiting = new ArrayList<>();

        Predicate<RaftLog.Recovered<RaftEntry>> wanted;

        Opening(Predicate<RaftLog.Recovered<RaftEntry>> wanted) {
            this.wanted = wanted;
        }
    }

    private final Host host;
    private final RaftGroups.Setup setup;
    private final RaftContext context;
    private final LogSalvage salvage;
    private final Map<Integer, Opening> opening = new TreeMap<>();

    /** Partitions whose Raft state has not been read since startup. */
    private final Set<Integer> unread = new HashSet<>();

    /** Partitions that were damaged at startup. They may have lost every trace of their groups. */
    private final Set<Integer> damagedAtStart = new TreeSet<>();

    GroupRecovery(Host host, RaftGroups.Setup setup, RaftContext context) {
        this.host = host;
        this.setup = setup;
        this.context = context;
        this.salvage = new LogSalvage(context);
    }

    boolean isUnread(int partition) {
        return unread.contains(partition);
    }

    boolean isOpeningAny() {
        return !opening.isEmpty();
    }

    boolean isOpening(int partition) {
        return opening.containsKey(partition);
    }

    /** Called at startup. Starts the group only if it has persisted state or its log is damaged. */
    void openIfPersisted(int partition) {
        unread.add(partition);
        open(partition, persisted -> persisted.state() != null || !persisted.isIntact());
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
    private void open(int partition, Predicate<RaftLog.Recovered<RaftEntry>> wanted) {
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
        context.log().load(partition, RaftEntry::summarize, persisted -> {
            Ring ring = setup.node().rings().get();
            RaftStateMachine stateMachine = setup.replicas().get(partition).stateMachine();
            if (ring == null || !host.takesPart(ring, partition) || stateMachine.checkEpoch(ring.epoch()) != null) {
                damagedAtStart.remove(partition);
                finish(partition);
            } else if (started.wanted.test(persisted)) {
                recover(partition, persisted, stateMachine, ring);
            } else {
                // A replica that is still being copied is marked as damaged too, but has lost nothing.
                if (unread.contains(partition)
                        && stateMachine.damaged()
                        && !ring.copies(partition, context.storeId())) {
                    damagedAtStart.add(partition);
                }
                finish(partition);
            }
        });
    }

    private void recover(int partition, RaftLog.Recovered<RaftEntry> found, RaftStateMachine stateMachine, Ring ring) {
        RaftMembers members = GroupMembers.of(ring, partition);
        boolean unknownLoss = damagedAtStart.remove(partition) || stateMachine.damaged() || found.stateLost();
        if (isNew(partition, found, stateMachine, ring)) {
            context.log().discard(partition);
            start(partition, members, PersistedGroup.EMPTY);
            return;
        }
        PersistedGroup persisted = PersistedGroup.EMPTY;
        try {
            persisted = PersistedGroup.of(found);
        } catch (MalformedMessageException bad) {
            LOG.error("Partition {}: the Raft state is unreadable: {}", partition, bad.getMessage());
            unknownLoss = true;
        }
        if (!unknownLoss && found.isIntact()) {
            start(partition, members, persisted);
            return;
        }
        LOG.warn("Partition {}: this replica lost Raft data and is incomplete until a leader restores it", partition);
        PersistedGroup remaining = unknownLoss || found.state() == null
                ? persisted.withUnknownLoss(members.epoch(), ring.epoch(), Hlc.millis(stateMachine.now()))
                : persisted.withDamagedEntries(found, ring.epoch());
        Runnable replaceLog = () -> context.log().write(partition, remaining.toWrite(), () -> {
            start(partition, members, remaining);
            host.refreshMembership(partition); // a ring may have arrived during the write
        });
        if (members.sets().stream().allMatch(set -> set.voters().equals(List.of(context.storeId())))) {
            salvage.apply(partition, stateMachine, found.firstIndex(), found.lastIndex(), replaceLog);
        } else {
            replaceLog.run();
        }
    }

    /**
     * A joining store has made no Raft promises yet. Any persisted state belongs to an earlier membership or to a replica
     * that has since been dropped.
     */
    private boolean isNew(int partition, RaftLog.Recovered<RaftEntry> found, RaftStateMachine stateMachine, Ring ring) {
        return ring.copies(partition, context.storeId()) || PersistedGroup.epochOf(found) < stateMachine.copyEpoch();
    }

    private void start(int partition, RaftMembers members, PersistedGroup persisted) {
        host.start(partition, members, persisted);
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
