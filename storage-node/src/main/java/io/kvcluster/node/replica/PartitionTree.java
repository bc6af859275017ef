package io.kvcluster.node.replica;

import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.RecordStore.Scan;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.RecordMeta;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A partition's Merkle tree, built incrementally from the index and then updated on every write. During the build, only
 * changes to keys that the scan has passed are applied; the scan picks up the rest.
 */
final class PartitionTree {
    /** The disk space of a receipt or a claim besides its value. */
    private static final int RECEIPT_OVERHEAD_BYTES = 200;

    private final int partition;
    private final int leaves;
    private MerkleTree tree;
    private @Nullable Key lastScanned;
    private boolean ready;
    private long tombstones;
    /** Raft-owned keys that can eventually be released. */
    private long releasable;

    private long deleted;

    /** Keys of clients with a version that has an expiry. */
    private long expiring;

    private long firstExpiryMillis = Long.MAX_VALUE;
    private long deletions;

    private final AtomicLong internal = new AtomicLong();
    private final AtomicLong receiptBytes = new AtomicLong();
    /** Keys that are being promoted. */
    private final Set<Key> fenced = new LinkedHashSet<>();

    /** @param leaves must be the same on every store of the cluster */
    PartitionTree(int partition, int leaves) {
        this.partition = partition;
        this.leaves = leaves;
        this.tree = new MerkleTree(2);
    }

    boolean ready() {
        return ready;
    }

    boolean isBuilding() {
        return !ready && lastScanned != null;
    }

    MerkleTree tree() {
        return tree;
    }

    /** The number of leaderless keys whose versions are all tombstones or have an expiry; 0 until the tree is built. */
    long tombstones() {
        return ready ? tombstones : 0;
    }

    /** Like {@link #tombstones}, for Raft-owned keys. */
    long releasable() {
        return ready ? releasable : 0;
    }

    /** The number of times since startup that a key was deleted or given an expiry. */
    long deletions() {
        return deletions;
    }

    /** True until the tree is built. */
    boolean mayHaveExpiringKeys() {
        return !ready || expiring > 0;
    }

    private static boolean isDeletedOrExpiring(@Nullable RecordMeta meta) {
        return meta != null && (Collectable.mayBecomeCollectable(meta) || Collectable.mayBeReleased(meta));
    }

    /** The number of internal records among the keys that the build has reached. Thread-safe. */
    long internal() {
        return internal.get();
    }

    /** Likewise, the disk space of the receipts and claims that are not deleted. Thread-safe. */
    long receiptBytes() {
        return receiptBytes.get();
    }

    /** The keys that have only tombstones. */
    long deleted() {
        return ready ? deleted : 0;
    }

    private void count(Key key, @Nullable RecordMeta meta, int by) {
        if (meta != null) {
            boolean isInternal = InternalKeys.includes(key);
            if (isInternal) {
                internal.addAndGet(by);
                if (meta.valueBytes() > 0 && InternalKeys.ALL_RECEIPTS.contains(key)) {
                    receiptBytes.addAndGet(by * (RECEIPT_OVERHEAD_BYTES + (long) meta.valueBytes()));
                }
            }
            tombstones += Collectable.mayBecomeCollectable(meta) ? by : 0;
            deleted += Collectable.isTombstone(meta) ? by : 0;
            releasable += Collectable.mayBeReleased(meta) ? by : 0;
            expiring += !isInternal && meta.firstExpiryFrom(1) != 0 ? by : 0;
            if (by > 0) {
                noteExpiry(ExpiredValues.firstExpiry(meta));
            }
        }
    }

    /** No value that still has its bytes expires earlier. Valid once the tree is built, except during a scan of {@link ExpiredValues}. */
    long firstExpiryMillis() {
        return firstExpiryMillis;
    }

    void noteExpiry(long millis) {
        firstExpiryMillis = Math.min(firstExpiryMillis, millis);
    }

    /** The caller must scan all keys and note their expiries again. */
    void forgetExpiries() {
        firstExpiryMillis = Long.MAX_VALUE;
    }

    List<Key> fenced() {
        return fenced.isEmpty() ? List.of() : List.copyOf(fenced);
    }

    private void trackFence(Key key, @Nullable RecordMeta now) {
        if (now != null && now.ownership() == KeyOwnership.FENCED) {
            fenced.add(key);
        } else if (!fenced.isEmpty()) {
            fenced.remove(key);
        }
    }

    /** Discards the tree after a bulk change to the partition. */
    void reset() {
        ready = false;
        lastScanned = null;
        resetCounts();
        fenced.clear();
        tree = new MerkleTree(2);
    }

    private void resetCounts() {
        tombstones = 0;
        releasable = 0;
        deleted = 0;
        expiring = 0;
        internal.set(0);
        receiptBytes.set(0);
    }

    /** Adds up to {@code rows} keys from the store. Returns true when the tree is complete. */
    boolean build(RecordStore store, StoredRecords records, int rows) {
        if (ready) {
            return true;
        }
        if (lastScanned == null) {
            tree = new MerkleTree(leaves);
            resetCounts();
        }
        switch (store.scan(partition, Optional.ofNullable(lastScanned), rows)) {
            case Scan.Unavailable _ -> reset();
            case Scan.Page page -> {
                for (IndexRow row : page.rows()) {
                    RecordMeta meta = records.meta(row.meta());
                    if (meta == null) {
                        reset();
                        return false;
                    }
                    tree.replace(row.key().bytes(), 0, meta.digest());
                    count(row.key(), meta, 1);
                    trackFence(row.key(), meta);
                    lastScanned = row.key();
                }
                ready = page.last();
            }
        }
        return ready;
    }

    /** Records a change of the key's durable record. Null stands for an absent key. */
    void replaced(Key key, @Nullable RecordMeta before, @Nullable RecordMeta after) {
        trackFence(key, after);
        deletions += isDeletedOrExpiring(after) && !isDeletedOrExpiring(before) ? 1 : 0;
        if (!ready && (lastScanned == null || key.compareTo(lastScanned) > 0)) {
            return;
        }
        tree.replace(key.bytes(), before == null ? 0 : before.digest(), after == null ? 0 : after.digest());
        count(key, after, 1);
        count(key, before, -1);
    }
}
