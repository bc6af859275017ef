package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.Change.Decision;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.SiblingMeta;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes every {@link Change} to one partition's keys and tracks the writes in flight. Confined to the partition's
 * loop.
 *
 * <p>A key with a write in flight is <em>pending</em>. Further changes merge with the newest pending version in memory,
 * and reads wait until the version that was newest at their arrival is durable. A key is <em>loading</em> while a
 * change reads surviving siblings from disk; later changes queue behind it.
 */
final class KeyChanges {
    /**
     * The maximum number of keys whose local append failed after replication had started. Only writes that are queued when the disk fills up fail like that, so a higher count means that the disk fills repeatedly.
     */
    static final int MAX_FAILED_WRITES = 1_024;

    private final int partition;
    private final RecordStore store;
    private final StoredRecords records;
    private final TimestampSource timestamps;
    private final PartitionTree tree;
    private final ChangeNotifier notifier;
    private final LostDots lostDots;
    private final MemoryLease failedWritesMemory;

    private final BiConsumer<RecordMeta, RecordMeta> replaced;
    private final Map<Key, PendingKey> pending = new HashMap<>();
    /**
     * Keys with a version that this node sent to other replicas but then failed to write itself. A context must never
     * cover a dot that its record has not seen, so every later change of the key builds on that version, until one is
     * durable. Reads do not see it. A restart creates a new actor, whose contexts do not cover it.
     */
    private final Map<Key, FailedWrite> failedWrites = new HashMap<>();

    /** @param oldest the lowest timestamp in the record that is not durable here */
    private record FailedWrite(KeyRecord record, long oldest) {}

    /** @param replaced receives a record and the one that durably replaced it */
    KeyChanges(
            ReplicaStorage copy,
            TimestampSource timestamps,
            LostDots lostDots,
            MemoryAccount failedWritesAccount,
            BiConsumer<RecordMeta, RecordMeta> replaced) {
        this.replaced = replaced;
        this.partition = copy.partition();
        this.store = copy.store();
        this.records = copy.records();
        this.tree = copy.tree();
        this.notifier = copy.notifier();
        this.timestamps = timestamps;
        this.lostDots = lostDots;
        this.failedWritesMemory = failedWritesAccount.newLease();
    }

    /**
     * Like {@link #change}, but checks the epoch first. Use it after any wait, because a store that has left the
     * partition must not append to it.
     */
    void checkEpochAndChange(Key key, Change change, EpochCheckedWrite write) {
        Refusal refusal = write.checkEpoch();
        if (refusal == null) {
            change(key, change, write);
        } else {
            write.refused(refusal);
        }
    }

    /** The caller has just checked the epoch. */
    void change(Key key, Change change, EpochCheckedWrite write) {
        if (write.isAbandoned()) {
            write.refused(Refusal.CANNOT_SAY);
            return;
        }
        PendingKey before = pending.get(key);
        if (before != null && before.loading) {
            before.whenLoaded(() -> change(key, change, write));
            return;
        }
        if (before != null) {
            KeyRecord newest = before.newest;
            RecordMeta meta = newest.meta();
            execute(key, before, meta, change.decide(meta, newest), change, write, null);
            return;
        }
        FailedWrite failed = failedWrites.get(key);
        switch (store.lookup(partition, key)) {
            case Lookup.Absent _ ->
                execute(
                        key,
                        null,
                        null,
                        failed == null ? change.decide(null, null) : onTopOf(failed, change),
                        change,
                        write,
                        null);
            case Lookup.Found found -> {
                RecordMeta meta = records.meta(found.meta());
                if (meta == null) {
                    write.refused(Refusal.RECOVERING);
                    return;
                }
                Decision decision = failed == null ? change.decide(meta, null) : onTopOf(failed, change);
                execute(key, null, meta, decision, change, write, found);
            }
            case Lookup.Unavailable _ -> write.refused(Refusal.RECOVERING);
        }
    }

    /**
     * The unwritten version is not durable here, so a change that it covers cannot be acknowledged until it is appended
     * again.
     */
    private static Decision onTopOf(FailedWrite owed, Change change) {
        KeyRecord record = owed.record();
        Decision decision = change.decide(record.meta(), record);
        return decision instanceof Decision.Covered
                ? new Decision.Append(record, RecordCodec.encode(record))
                : decision;
    }

    private void execute(
            Key key,
            @Nullable PendingKey before,
            @Nullable RecordMeta current,
            Decision decision,
            Change change,
            EpochCheckedWrite write,
            Lookup.@Nullable Found found) {
        switch (decision) {
            case Decision.Append append -> append(key, before, current, append, write);
            case Decision.Refuse refuse -> write.refused(refuse.why());
            case Decision.AwaitTimestamp await ->
                timestamps.whenReady(await.floor(), () -> checkEpochAndChange(key, change, write));
            case Decision.Covered _ -> {
                if (before == null) {
                    write.durable();
                } else {
                    before.last.addCoveredWrite(write);
                }
            }
            case Decision.NeedsValues _ -> {
                if (found == null) {
                    throw new IllegalStateException("the change requested values that are already loaded");
                }
                load(key, found, change, write);
            }
        }
    }

    private void append(
            Key key,
            @Nullable PendingKey before,
            @Nullable RecordMeta current,
            Decision.Append append,
            EpochCheckedWrite write) {
        PendingKey state = before == null ? new PendingKey(current) : before;
        RecordMeta meta = append.record().meta();
        PendingAppend ticket = new PendingAppend(write, meta, oldestNew(current, meta));
        KeyRecord previousNewest = state.newest;
        PendingAppend previousLast = state.last;
        state.newest = append.record();
        state.last = ticket;
        ticket.coordinatedHere = write.isCoordinatedHere();
        ticket.alreadyReported = write.isAlreadyReported();
        pending.put(key, state);
        // A synchronous refusal, such as a full queue, must leave the key unchanged.
        ticket.insideAppendCall = true;
        store.append(
                partition,
                key,
                RecordCodec.encode(meta),
                append.encoded(),
                meta.greatestHlc(),
                write.priority(),
                result -> {
                    switch (result) {
                        case AppendResult.Durable durable -> {
                            ticket.at = durable.at();
                            if (ticket.insideAppendCall) {
                                ticket.durableSynchronously = true;
                            } else {
                                complete(key, state, ticket, null);
                            }
                        }
                        case AppendResult.Refused refused -> {
                            if (ticket.insideAppendCall) {
                                state.newest = previousNewest;
                                state.last = previousLast;
                                ticket.refusedSynchronously = refused.why();
                            } else {
                                complete(key, state, ticket, refused.why());
                            }
                        }
                    }
                });
        ticket.insideAppendCall = false;
        if (ticket.refusedSynchronously != null) {
            if (before == null) {
                pending.remove(key);
            }
            write.refused(ticket.refusedSynchronously);
            return;
        }
        state.inFlight.add(ticket);
        write.versionAssigned(append.record(), append.encoded());
        if (ticket.durableSynchronously) {
            complete(key, state, ticket, null);
        }
    }

    /** Completes one append, durable or failed. Later appends of the key may still be pending. */
    private void complete(Key key, PendingKey state, PendingAppend ticket, @Nullable Refusal refusal) {
        state.inFlight.remove(ticket);
        state.hasFailedWrite |= refusal != null && ticket.coordinatedHere;
        if (state.last == ticket) {
            pending.remove(key);
            if (refusal == null) {
                release(failedWrites.remove(key));
            } else if (state.hasFailedWrite || failedWrites.containsKey(key)) {
                failedWritesMemory.charge(state.newest.meta().valueBytes());
                release(failedWrites.put(
                        key, new FailedWrite(state.newest, oldestNew(state.durable, state.newest.meta()))));
            }
        }
        if (refusal == null) {
            if (state.durable != null) {
                replaced.accept(state.durable, ticket.meta);
            }
            tree.replaced(key, state.durable, ticket.meta);
            if (!ticket.alreadyReported) {
                notifier.replaced(key, state.durable, ticket.meta, ticket.at);
            }
            lostDots.seen(key, ticket.meta.context());
            state.durable = ticket.meta;
        }
        ticket.complete(refusal);
    }

    private void release(@Nullable FailedWrite failed) {
        if (failed != null) {
            failedWritesMemory.charge(-failed.record().meta().valueBytes());
        }
    }

    /** The lowest timestamp among the siblings that are not in {@code before}. */
    private static long oldestNew(@Nullable RecordMeta before, RecordMeta after) {
        long oldest = Long.MAX_VALUE;
        for (SiblingMeta sibling : after.siblings()) {
            if (before == null || !before.hasWrite(sibling)) {
                oldest = Math.min(oldest, sibling.dot().hlc());
            }
        }
        return oldest;
    }

    private void load(Key key, Lookup.Found found, Change change, EpochCheckedWrite write) {
        PendingKey state = new PendingKey(null);
        state.loading = true;
        pending.put(key, state);
        store.read(partition, key, found.at(), result -> {
            pending.remove(key);
            switch (result) {
                case RecordStore.ReadResult.Bytes bytes -> {
                    KeyRecord full = records.record(key, bytes.record());
                    if (full == null) {
                        write.refused(Refusal.CANNOT_SAY);
                    } else {
                        RecordMeta meta = full.meta();
                        execute(key, null, meta, change.decide(meta, full), change, write, null);
                    }
                }
                case RecordStore.ReadResult.Gone _ -> change(key, change, write);
                case RecordStore.ReadResult.Corrupt _ -> {
                    records.corrupt(key);
                    write.refused(Refusal.CANNOT_SAY);
                }
                case RecordStore.ReadResult.Overloaded _ -> write.refused(Refusal.OVERLOADED);
            }
            state.blocked.forEach(Runnable::run);
        });
    }

    // --- pending writes

    /** Runs the read once the key's currently newest version is durable. */
    void whenDurable(Key key, Runnable read) {
        PendingKey state = pending.get(key);
        if (state == null || state.loading) {
            read.run();
        } else {
            state.last.await(read);
        }
    }

    /** Like {@link #whenDurable}, but waits only if the key is being fenced or stored as Raft-owned. */
    void whenOwnershipIsDurable(Key key, Runnable read) {
        PendingKey state = pending.get(key);
        if (state == null || state.loading || state.newest.ownership() == KeyOwnership.LEADERLESS) {
            read.run();
        } else {
            state.last.await(read);
        }
    }

    boolean isPending(Key key) {
        return pending.containsKey(key);
    }

    /** Whether a key of the range has a pending record that is not leaderless. */
    boolean hasPendingOwnership(KeyRange range) {
        return pending.entrySet().stream()
                .filter(each -> range.contains(each.getKey()))
                .flatMap(each -> each.getValue().inFlight.stream())
                .anyMatch(append -> append.meta.ownership() != KeyOwnership.LEADERLESS);
    }

    int pendingKeys() {
        return pending.size();
    }

    /** The lowest timestamp whose write is in flight or has failed; {@code Long.MAX_VALUE} for none. */
    long oldestPending() {
        long oldest = failedWrites.values().stream()
                .mapToLong(FailedWrite::oldest)
                .min()
                .orElse(Long.MAX_VALUE);
        for (PendingKey state : pending.values()) {
            for (PendingAppend ticket : state.inFlight) {
                oldest = Math.min(oldest, ticket.oldest);
            }
        }
        return oldest;
    }

    /** Whether a failed write of this key could still be tracked. */
    boolean canTrackFailedWrite(Key key) {
        return failedWrites.size() < MAX_FAILED_WRITES || failedWrites.containsKey(key);
    }

    /** Called when the partition is emptied. Repair restores any such version that another replica has. */
    void clearFailedWrites() {
        failedWrites.clear();
        failedWritesMemory.resize(0);
    }
}
