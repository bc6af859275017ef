package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.raft.RaftMembers;
import io.kvcluster.ring.LogName;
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
 * Opens the Raft logs of one core loop from disk. If a log or its records are damaged, it replaces the log with the state of
 * an incomplete replica before the log starts (ADR 30). A log is identified by its number in {@link RaftLog}. Confined to its
 * loop.
 */
final class GroupRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRecovery.class);

    /** Runs the logs once they are open. */
    interface Host {
        boolean isRunning(int number);

        /** Whether this store belongs to the partition's group under the ring. */
        boolean takesPart(Ring ring, int partition);

        /** Whether this replica has stored all writes of the logs that precede this one. */
        boolean isHandedOverTo(LogLayout log);

        void start(Ring ring, LogLayout log, PersistedGroup kept);

        /** Applies the current ring to a running log. */
        void refreshMembership(int number);
    }

    /** A log that is being read from disk. */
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

    /** Logs whose state has not been read since startup. */
    private final Set<Integer> unread = new HashSet<>();

    /** Logs whose heads were damaged at startup. They may have lost every trace of their state. */
    private final Set<Integer> damagedAtStart = new TreeSet<>();

    GroupRecovery(Host host, RaftGroups.Setup setup, RaftContext context) {
        this.host = host;
        this.setup = setup;
        this.context = context;
        this.salvage = new LogSalvage(context, setup.node().loops());
    }

    boolean isUnread(int number) {
        return unread.contains(number);
    }

    boolean isOpeningAny() {
        return !opening.isEmpty();
    }

    boolean isOpening(int number) {
        return opening.containsKey(number);
    }

    /** Called at startup. Starts the log only if it has persisted state or is damaged. */
    void openIfPersisted(int number) {
        unread.add(number);
        open(number, persisted -> persisted.state() != null || !persisted.isIntact());
    }

    /**
     * Called once this node is known to use Raft. A damaged partition then counts as one whose group lost data, even if
     * no trace of the group is left.
     */
    void openDamaged() {
        List.copyOf(damagedAtStart).forEach(this::open);
    }

    /** Opens the log if necessary, then runs the task, whether or not the log could start. */
    void openThen(int number, Runnable task) {
        open(number);
        Opening inProgress = opening.get(number);
        if (inProgress == null) {
            task.run();
        } else {
            inProgress.waiting.add(task);
        }
    }

    void open(int number) {
        open(number, _ -> true);
    }

    /** @param wanted decides from the persisted state whether to start the log */
    private void open(int number, Predicate<RaftLog.Recovered<RaftEntry>> wanted) {
        if (host.isRunning(number)) {
            return;
        }
        Opening other = opening.get(number);
        if (other != null) {
            other.wanted = other.wanted.or(wanted);
            return;
        }
        Opening started = new Opening(wanted);
        opening.put(number, started);
        context.log().load(number, RaftEntry::summarize, persisted -> {
            int head = RaftLog.head(number);
            Ring ring = setup.node().rings().get();
            LogName name = ring == null ? null : LogLayout.named(ring, number);
            RaftStateMachine stateMachine = context.stateMachines().apply(head);
            if (ring == null
                    || name == null
                    || !host.takesPart(ring, head)
                    || stateMachine.checkEpoch(ring.epoch()) != null) {
                if (ring != null && name == null && persisted.state() != null) {
                    context.log().discard(number); // The log ended while this node was down.
                }
                damagedAtStart.remove(number);
                finish(number);
            } else if (started.wanted.test(persisted)) {
                recover(
                        new LogLayout(
                                name,
                                ring.partitionsOf(name),
                                ring.partitions(),
                                setup.node().loops().size()),
                        persisted,
                        stateMachine,
                        ring);
            } else {
                // A replica that is still being copied is marked as damaged too, but has lost nothing.
                if (unread.contains(number) && stateMachine.damaged() && !ring.copies(head, context.storeId())) {
                    damagedAtStart.add(number);
                }
                finish(number);
            }
        });
    }

    private void recover(LogLayout log, RaftLog.Recovered<RaftEntry> read, RaftStateMachine stateMachine, Ring ring) {
        RaftLog.Recovered<RaftEntry> found = read;
        if (PersistedGroup.isOfOtherLog(read, log.name.epoch())) {
            context.log().discard(log.number());
            found = new RaftLog.Recovered<>(null, false, 1, List.of(), 0, null);
        }
        boolean unknownLoss = damagedAtStart.remove(log.number()) || stateMachine.damaged() || found.stateLost();
        if (isNew(log.name.head(), found, stateMachine, ring)) {
            context.log().discard(log.number());
            start(ring, log, PersistedGroup.EMPTY.inLog(log.name.epoch()));
            return;
        }
        PersistedGroup persisted = PersistedGroup.EMPTY;
        try {
            persisted = PersistedGroup.of(found);
        } catch (MalformedMessageException bad) {
            LOG.error("The state of {} is unreadable: {}", log.name, bad.getMessage());
            unknownLoss = true;
        }
        if (unknownLoss || !found.isIntact()) {
            recoverFromLoss(log, found, persisted, unknownLoss, ring);
        } else if (found.state() != null || log.name.epoch() == 0) {
            start(ring, log, persisted);
        } else if (host.isHandedOverTo(log)) {
            replace(ring, log, PersistedGroup.afterHandover(log.name.epoch()));
        } else if (ring.isHandedOver(log.name.head())
                && ring.log(log.name.head()).equals(log.name)) {
            finish(log.number()); // It is opened again when the previous logs have closed.
        } else {
            LOG.info("This replica has missed the handover to {}, and needs a state transfer", log.name);
            replace(ring, log, PersistedGroup.afterMissedHandover(log.name.epoch()));
        }
    }

    private void recoverFromLoss(
            LogLayout log,
            RaftLog.Recovered<RaftEntry> found,
            PersistedGroup persisted,
            boolean unknownLoss,
            Ring ring) {
        int head = log.name.head();
        LOG.warn("Partition {}: this replica lost Raft data and is incomplete until a leader restores it", head);
        RaftMembers members = GroupMembers.of(ring, head);
        PersistedGroup remaining = unknownLoss || found.state() == null
                ? persisted.withUnknownLoss(
                        members.epoch(),
                        ring.epoch(),
                        Hlc.millis(context.stateMachines().apply(head).now()))
                : persisted.withDamagedEntries(found, ring.epoch());
        Runnable replaceLog = () -> replace(ring, log, remaining.inLog(log.name.epoch()));
        if (members.sets().stream().allMatch(set -> set.voters().equals(List.of(context.storeId())))) {
            salvage.apply(log, found.firstIndex(), found.lastIndex(), replaceLog);
        } else {
            replaceLog.run();
        }
    }

    private void replace(Ring ring, LogLayout log, PersistedGroup state) {
        context.log().write(log.number(), state.toWrite(), () -> {
            start(ring, log, state);
            host.refreshMembership(log.number()); // a ring may have arrived during the write
        });
    }

    /**
     * A joining store has made no Raft promises yet. Any persisted state belongs to an earlier membership or to a replica
     * that has since been dropped.
     */
    private boolean isNew(int partition, RaftLog.Recovered<RaftEntry> found, RaftStateMachine stateMachine, Ring ring) {
        return ring.copies(partition, context.storeId()) || PersistedGroup.epochOf(found) < stateMachine.copyEpoch();
    }

    private void start(Ring ring, LogLayout log, PersistedGroup persisted) {
        host.start(ring, log, persisted);
        finish(log.number());
    }

    private void finish(int number) {
        unread.remove(number);
        Opening finished = opening.remove(number);
        if (finished != null) {
            finished.waiting.forEach(Runnable::run);
        }
    }
}
