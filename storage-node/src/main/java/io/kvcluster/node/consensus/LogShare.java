package io.kvcluster.node.consensus;

import io.kvcluster.raft.Effect;
import io.kvcluster.raft.Entry;
import io.kvcluster.raft.Term;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of one Raft log that belong to one loop (ADR 67). It follows the log through messages, applies and stores
 * the records of its partitions, and passes their proposals and reads to the log. Confined to that loop, except for {@link
 * #tasks}.
 *
 * <p><b>Must</b>: the log sends each entry before it writes it to its disk. A request that follows the replica's
 * acknowledgement therefore finds the entry here.
 */
final class LogShare implements EntryApplier.Host {
    /** How long a key listing waits for pending entries to be stored. */
    private static final long STORE_WAIT_NANOS = 1_000_000_000;

    private static final long POLL_NANOS = 2_000_000;

    final TaskQueue tasks;
    final LogLayout layout;
    final RaftReplica log;
    final RaftEntryCache entries;
    final WriteAdmission admission;

    private final RaftContext context;
    private final int position;
    private final Map<Integer, PartitionLog> partitions = new LinkedHashMap<>();
    private final Proposals proposals;
    private final PendingReads reads = new PendingReads();
    private final EntryApplier applier;
    private final ElectionWaiters electionWaiters;

    /** The tasks that wait for the commit of a pending entry. */
    private final Map<EntryPart, List<Runnable>> awaitingIndex = new LinkedHashMap<>();

    private @Nullable String leader;
    private Term term;
    private boolean complete;

    /** The partitions are leaving the log, so its last entries are stored without delay. */
    private boolean closing;

    private boolean reportScheduled;
    private long reportedIndex;

    /** May run on the log's loop. */
    LogShare(RaftContext context, RaftReplica log, LogLayout layout, int position, PersistedGroup persisted) {
        this.context = context;
        this.log = log;
        this.layout = layout;
        this.position = position;
        this.tasks = new TaskQueue(context.loop());
        this.admission = new WriteAdmission(context, log);
        this.proposals = new Proposals(context.loop());
        this.electionWaiters = new ElectionWaiters(context.loop(), context.clock());
        this.term = persisted.stored().term();
        this.complete = persisted.stored().replica().complete();
        this.reportedIndex = persisted.stored().start().index();
        this.entries = new RaftEntryCache(reportedIndex + 1, context.memory());
        long released = Long.MAX_VALUE;
        for (int partition : layout.partitionsOfShare(position)) {
            partitions.put(
                    partition,
                    new PartitionLog(context, this, partition, persisted.state().hasGap()));
            released = Math.min(released, persisted.released(partition));
        }
        this.applier =
                new EntryApplier(this, context.loop(), layout.partitions.size(), released, entries, proposals, reads);
    }

    @Override
    public void run(Runnable task) {
        tasks.run(task);
    }

    @Override
    public PartitionLog partition(int partition) {
        return Objects.requireNonNull(partitions.get(partition));
    }

    Collection<PartitionLog> partitions() {
        return partitions.values();
    }

    // --- messages from the log; each is a task

    /** @param kept the parts of the persisted entries */
    void open(List<EntryPart> kept, IntToLongFunction released) {
        for (EntryPart entry : kept) {
            entries.add(entry);
            if (entry.isRelease() && entry.index <= released.applyAsLong(entry.records.getFirst().partition)) {
                entries.markStored(entry);
            }
        }
        context.hosts().get().attach(this);
    }

    void append(List<EntryPart> appended) {
        for (EntryPart entry : appended) {
            entries.add(entry);
            proposals.appended(entry);
            List<Runnable> waiting = awaitingIndex.isEmpty() ? null : awaitingIndex.remove(entry);
            if (waiting != null) {
                waiting.forEach(Runnable::run);
            }
        }
    }

    /** @param skipped the records up to this index have yet to be copied */
    void restart(long after, boolean skipped) {
        entries.restart(after);
        proposals.forget(after);
        applier.restart(after);
        reportedIndex = after;
        partitions().forEach(partition -> partition.onEntriesSkipped(skipped));
    }

    void commit(long upTo) {
        applier.commit(upTo);
        if (closing) {
            applier.flush();
        }
    }

    void setComplete(boolean now) {
        complete = now;
    }

    /**
     * <b>Must</b>: it precedes the entries of any other leader, which would otherwise follow this share's pending ones.
     *
     * @param next null if the log is closing, because it serves no partition in a term of the ring that hands them over
     * @param servesFrom see {@link PartitionLog#isRecovering}
     */
    void changeLeader(@Nullable String next, Term nextTerm, long servesFrom, boolean isClosing) {
        leader = next;
        term = nextTerm;
        closing = isClosing;
        entries.dropPending();
        partitions().forEach(partition -> partition.onLeaderChanged(servesFrom));
        proposals.losePending();
        List<List<Runnable>> waiting = List.copyOf(awaitingIndex.values());
        awaitingIndex.clear();
        waiting.forEach(each -> each.forEach(Runnable::run));
        if (next != null) {
            electionWaiters.release();
        }
    }

    /** Frees memory by evicting the records that are not needed now. */
    void evict(long durable) {
        proposals.dropAbandoned();
        long applied = applier.appliedIndex();
        entries.evict(entry -> entry.index > applied && entry.index <= durable && !proposals.isWaiting(entry.index));
    }

    /** Pending proposals end with an unknown outcome. Idempotent. */
    void close() {
        if (!tasks.isClosed()) {
            tasks.close();
            leader = null;
            context.hosts().get().detach(this);
            proposals.forget(Long.MAX_VALUE);
            proposals.forgetPending();
            entries.restart(applier.appliedIndex());
        }
    }

    // --- messages to the log

    @Override
    public void entryStored() {
        if (!reportScheduled && applier.storedIndex() > reportedIndex) {
            reportScheduled = true;
            tasks.post(() -> {
                reportScheduled = false;
                long stored = applier.storedIndex();
                reportedIndex = stored;
                entries.compact(stored);
                log.tasks.submit(() -> log.onStored(position, stored));
            });
        }
    }

    @Override
    public void writeReleased(long index, Runnable durable) {
        log.tasks.submit(() -> log.writeReleased(position, index, () -> tasks.submit(durable)));
    }

    @Override
    public void readBack(long first, List<Entry> expected, Consumer<List<EntryPart>> done) {
        log.tasks.submit(() -> log.readBack(
                first,
                expected,
                loaded -> tasks.submit(() -> done.accept(loaded.stream()
                        .map(bytes -> Objects.requireNonNull(RaftEntry.decodeOrNull(bytes))
                                .split(layout)[position])
                        .toList()))));
    }

    /**
     * Proposes an entry of the current term. Returns null, or the reason for a refusal. Call only from a task.
     *
     * @param whenKnown by partition, tasks for that partition's loop. They run once its operations see the entry's records.
     */
    Effect.Refused.@Nullable Cause propose(RaftEntry entry, Map<Integer, Runnable> whenKnown, Proposal proposal) {
        Effect.Refused.Cause why =
                isLeader() && entry.entry.term().equals(term) ? log.refusal() : Effect.Refused.Cause.NOT_THE_LEADER;
        if (why != null) {
            return why;
        }
        EntryPart[] parts = entry.split(layout);
        whenKnown.forEach((partition, task) -> parts[layout.shareOf(partition)].whenKnown.add(task));
        proposals.add(parts[position], proposal);
        entries.addPending(parts[position]);
        log.tasks.submit(() -> log.propose(entry, parts));
        return null;
    }

    /**
     * Starts ReadIndex for one read. Call only from a task.
     *
     * <p><b>Must</b>: the read waits until this share has applied the read index. It could otherwise miss one half of a
     * transaction after another read has shown the other.
     *
     * @param wholeLog it also waits for all entries that any share has proposed
     */
    void read(boolean wholeLog, PendingRead read) {
        log.tasks.submit(() -> log.read(new ReadBatches.Read(
                wholeLog,
                index -> tasks.submit(() -> reads.await(index, applier.appliedIndex(), read::ready)),
                () -> tasks.submit(read::failed))));
    }

    /** Returns true if this replica has just started to campaign, and will run the retry when that ends or takes too long. */
    boolean awaitElection(long deadlineNanos, @Nullable Runnable retry) {
        if (closing) {
            return false;
        }
        log.tasks.submit(log::requestElection);
        return retry != null && log.isCampaigning() && electionWaiters.tryAdd(deadlineNanos, retry);
    }

    // --- the state

    /** Called about once a second. */
    void maintain() {
        run(() -> {
            proposals.dropAbandoned();
            reads.dropAbandoned();
        });
    }

    @Nullable String leader() {
        return leader;
    }

    boolean isLeader() {
        return context.storeId().equals(leader);
    }

    Term term() {
        return term;
    }

    /** False from a data loss until a leader has restored this replica. */
    boolean isComplete() {
        return complete;
    }

    boolean hasProposals() {
        return !proposals.isEmpty();
    }

    long appliedIndex() {
        return applier.appliedIndex();
    }

    /** Writes the records of committed entries without waiting for the next batch. */
    void storeNow() {
        applier.flush();
    }

    /** The last index whose records are durable in the replicas. Also starts writing the pending records. */
    long storedUpTo() {
        applier.flush();
        return applier.storedIndex();
    }

    /** Runs the task once the index is committed under any leader, unless it is abandoned first. Call only from a task. */
    void whenCommitted(long index, BooleanSupplier abandoned, Runnable then) {
        reads.await(index, applier.appliedIndex(), abandoned, then);
    }

    /** As {@link #whenCommitted(long, BooleanSupplier, Runnable)}. The task also runs if the entry is lost before it has an index. */
    void whenCommitted(EntryPart entry, BooleanSupplier abandoned, Runnable then) {
        if (entry.index == EntryPart.PENDING) {
            awaitingIndex
                    .computeIfAbsent(entry, _ -> new ArrayList<>(1))
                    .add(() -> whenCommitted(entry.index == EntryPart.PENDING ? 0 : entry.index, abandoned, then));
        } else {
            whenCommitted(entry.index, abandoned, then);
        }
    }

    /** Reports true when the entries up to this index are stored or truncated, or false after a timeout. */
    void whenStored(long upTo, Consumer<Boolean> then) {
        whenStored(upTo, context.clock().nanos() + STORE_WAIT_NANOS, then);
    }

    private void whenStored(long upTo, long until, Consumer<Boolean> then) {
        if (storedUpTo() >= Math.min(upTo, entries.last()) && !tasks.isClosed()) {
            then.accept(true);
        } else if (tasks.isClosed() || context.clock().nanos() >= until) {
            then.accept(false);
        } else {
            context.loop().schedule(POLL_NANOS, () -> whenStored(upTo, until, then));
        }
    }
}
