package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One partition's copy as repair uses it: its tree and keys, what it promised and up to where it is repaired, its damage, and its end.
 * On the partition's loop.
 */
public final class RepairSide {
    /** A loop with so many tasks waiting wants a millisecond more of pause. */
    private static final int TASKS_PER_PAUSE_MILLI = 16;

    private static final int MAX_PAUSE_MILLIS = 1_000;

    /**
     * A key as it is listed for an exchange.
     *
     * @param greatest stamp that it names: of two that differ the greater is likely the newer
     * @param deletedLast the newest version is a tombstone or expires: a replica that settles the siblings by time is left with nothing
     * @param bytes of the whole record
     */
    public record Entry(Key key, long digest, long greatest, boolean deletedLast, int bytes) {}

    /** Nodes of one level of the tree; not to be changed. */
    public record Nodes(int level, BitSet at) {}

    /** A page of keys. */
    public sealed interface Listing {
        /** @param upTo every key up to and including this one was looked at; empty: all to the end */
        record Page(List<Entry> entries, Optional<Key> upTo) implements Listing {
            public Page {
                entries = List.copyOf(entries);
            }
        }

        record CannotSay() implements Listing {}
    }

    /**
     * A slice of a collection.
     *
     * @param keys that were forgotten
     * @param upTo where to go on; empty at the end
     */
    public record Collected(int keys, Optional<Key> upTo) {}

    private final StoredCopy copy;
    private final PartitionGate gate;
    private final StampSource stamps;
    private final Promises promises;
    private final CopyLife life;
    private final KeyChanges changes;
    private final KeyScans scans;
    private final DurableReads reads;
    private final RepairWrites writes;
    private final GroupSide group;

    RepairSide(
            StoredCopy copy,
            PartitionGate gate,
            StampSource stamps,
            Promises promises,
            CopyLife life,
            KeyChanges changes,
            DurableReads reads,
            RepairWrites writes,
            GroupSide group) {
        this.copy = copy;
        this.gate = gate;
        this.stamps = stamps;
        this.promises = promises;
        this.life = life;
        this.changes = changes;
        this.scans = new KeyScans(copy, changes);
        this.reads = reads;
        this.writes = writes;
        this.group = group;
    }

    public int partition() {
        return copy.partition();
    }

    public Loop loop() {
        return copy.loop();
    }

    /** Null: the sender's ring will do. */
    public @Nullable Refusal judge(long epoch) {
        return gate.judge(epoch);
    }

    /** What this side wants between two questions of repair traffic: clients' work comes first. */
    public int pauseMillis() {
        return Math.min(MAX_PAUSE_MILLIS, copy.loop().depth() / TASKS_PER_PAUSE_MILLI);
    }

    // --- the tree and the keys

    /** Adds up to {@code rows} keys more. True when the tree holds all; until then the partition cannot exchange. */
    public boolean growTree(int rows) {
        return copy.tree().grow(copy.store(), copy.records(), rows);
    }

    /** It has begun, and the store could tell so far. */
    public boolean treeGrowing() {
        return copy.tree().growing();
    }

    public boolean treeReady() {
        return copy.tree().ready();
    }

    /** Only when it is ready. */
    public MerkleTree tree() {
        return copy.tree().tree();
    }

    /** Builds the tree anew: the index may not be what it was built from. */
    public void resetTree() {
        copy.tree().reset();
    }

    /** Keys that are held, tombstones included. */
    public long keys() {
        return copy.store().keys(partition());
    }

    /** Keys that a collection may find: tombstones, and versions that expire. */
    public long tombstones() {
        return copy.tree().tombstones();
    }

    /** As {@link #tombstones}, including the keys that a Raft group has to release first. */
    public long allTombstones() {
        return copy.tree().tombstones() + copy.tree().releasable();
    }

    /** Nothing of the partition is held or on its way to the disk; false also while the index cannot tell. */
    public boolean isEmpty() {
        return scans.isEmpty();
    }

    /** The digest of what is durably held, from the index; 0 for nothing. */
    public long digest(Key key) {
        RecordMeta meta = copy.store().lookup(partition(), key) instanceof Lookup.Found found
                ? copy.records().meta(found.meta())
                : null;
        return meta == null ? 0 : meta.digest();
    }

    /**
     * The keys below some nodes of one level of the tree, in key order.
     *
     * @param rows to look at, at most
     * @param bytes that the entries may take on the wire, about
     * @param collectedUpTo tombstones that this stamp covers whole are left out
     */
    public Listing list(Optional<Key> after, Nodes nodes, int rows, int bytes, long collectedUpTo) {
        return scans.list(after, nodes, rows, bytes, collectedUpTo);
    }

    /** All keys of a copy that this store is to give up, also without a tree. */
    public Listing listLeft(Optional<Key> after, int rows) {
        return scans.listAll(after, rows);
    }

    /** Forgets tombstones that the watermark covers, among up to {@code rows} keys. */
    public Collected collect(Optional<Key> after, int rows) {
        return scans.collect(after, rows, gate.keeps(OwnershipRule.NEVER_COLLECT));
    }

    // --- records

    /** What is durably held, also when the partition is suspect. */
    public void read(Key key, long epoch, ReadListener listener) {
        Refusal refusal = gate.judge(epoch);
        if (refusal == null) {
            readLeft(key, listener);
        } else {
            listener.refused(refusal);
        }
    }

    /** What a store that left the partition still holds, whatever the ring says. */
    public void readLeft(Key key, ReadListener listener) {
        changes.whenDurable(key, () -> reads.readAnyway(key, listener));
    }

    /** Merges what another replica holds. */
    public void merge(Key key, KeyRecord incoming, byte[] encoded, long epoch, WriteListener listener) {
        writes.merge(key, incoming, encoded, epoch, listener);
    }

    /** In a suspect partition: a replica that covers the key's versions with its watermark holds none of them, so they were deleted. */
    public void bury(Key key, long digest, long epoch, WriteListener listener) {
        writes.bury(key, digest, epoch, listener);
    }

    // --- damage

    /** Keys whose bytes on the disk were found to be bad. */
    public CorruptKeys corrupt() {
        return copy.corrupt();
    }

    /** What two replicas hold together. */
    public KeyRecord join(KeyRecord one, KeyRecord other) {
        return writes.join(one, other);
    }

    /**
     * Puts back a record whose bytes went bad.
     *
     * @param found what other replicas hold, {@linkplain #join merged}
     * @param lostUpTo what is not found at or below this stamp is held by no replica, and is given up; 0 while that is not known
     */
    public void restore(Key key, KeyRecord found, long lostUpTo, long epoch, RestoreListener listener) {
        writes.restore(key, found, lostUpTo, epoch, listener);
    }

    /** As {@link #restore}, in a copy that this store is to give up, whatever the ring says. */
    public void restoreLeft(Key key, KeyRecord found, long lostUpTo, RestoreListener listener) {
        writes.restoreLeft(key, found, lostUpTo, listener);
    }

    // --- the life of the copy

    public boolean suspect() {
        return copy.store().suspect(partition());
    }

    public void clearSuspicion(Runnable durable) {
        life.clearSuspicion(durable);
    }

    /** Makes the partition suspect, then forgets all that it holds. Once at a time: false, and nothing happens, while it is being emptied. */
    public boolean empty(Runnable done) {
        return life.empty(done);
    }

    /** The move for which this store last began to copy the partition; 0 for none. */
    public long copyBegun() {
        return copy.store().copyBegun(partition());
    }

    /** Begins to copy the partition for a move. @param done hears whether that is so; if not, it is to be tried again */
    public void beginCopy(long move, Consumer<Boolean> done) {
        reads.copyBegins();
        life.beginCopy(move, done);
    }

    /** Forgets what a store holds of a partition that it left. @param done as for {@link #beginCopy} */
    public void dropLeft(Consumer<Boolean> done) {
        life.dropLeft(done);
    }

    /** Names what this replica holds: another number after a restart, and after it lost or dropped records. */
    public long life() {
        return life.number();
    }

    /** It lost or dropped records: what it promised in exchanges under way does not hold. */
    public void newLife() {
        life.next();
    }

    // --- promises and the watermark

    /** Promises everything up to {@code wanted}, as far as it is durable. @param then hears how far, once no restart can take it back */
    public void promise(long wanted, LongConsumer then) {
        long oldest = Math.min(changes.oldestPending(), group.oldestAhead(wanted));
        promises.promise(wanted, oldest, then);
    }

    public long promised() {
        return promises.upTo();
    }

    /** The watermark, durable: every replica exchanged with every other one up to here. */
    public long repairedUpTo() {
        return copy.store().repairedUpTo(partition());
    }

    /** The caller knows that every pair of replicas exchanged up to it. */
    public void raiseRepairedUpTo(long hlc, Runnable durable) {
        copy.store().raiseRepairedUpTo(partition(), hlc, loop(), durable);
    }

    /** The time of this node's HLC. */
    public long now() {
        return stamps.now();
    }
}
