package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.MalformedRecordException;
import io.kvcluster.node.version.RecordMeta;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads durable records from one partition's replica. Callers have already checked the epoch and waited for pending
 * writes.
 */
final class DurableReads {
    private static final Logger LOG = LoggerFactory.getLogger(DurableReads.class);

    private final ReplicaStorage storage;
    private final int partition;
    private final RecordStore store;
    private final TimestampSource timestamps;
    private final StoredRecords records;
    private final LargeReads largeReads;
    /** The replica was initialized since startup and has not served a read yet. */
    private boolean awaitsFirstRead;

    DurableReads(ReplicaStorage copy, TimestampSource timestamps, LargeReads largeReads) {
        this.storage = copy;
        this.partition = copy.partition();
        this.store = copy.store();
        this.timestamps = timestamps;
        this.records = copy.records();
        this.largeReads = largeReads;
    }

    /** Logs the first read from a new replica, so that the log shows that it served none before it was complete. */
    void onCopyStarted() {
        awaitsFirstRead = true;
    }

    private boolean isSuspect() {
        if (store.isSuspect(partition)) {
            return true;
        }
        if (awaitsFirstRead) {
            awaitsFirstRead = false;
            LOG.info("Partition {}: first answer from the copy of epoch {}", partition, store.lastCopyEpoch(partition));
        }
        return false;
    }

    void queryVersion(Key key, Consumer<@Nullable Dot> response, Consumer<Refusal> refused) {
        if (isSuspect()) {
            refused.accept(Refusal.CANNOT_SAY);
            return;
        }
        switch (store.lookup(partition, key)) {
            case Lookup.Found found -> {
                RecordMeta meta = records.meta(found.meta());
                if (meta == null) {
                    refused.accept(Refusal.RECOVERING);
                } else if (!OwnershipRules.isLeaderless(meta)) {
                    refused.accept(Refusal.OWNED);
                } else {
                    response.accept(meta.greatest().orElse(null));
                }
            }
            case Lookup.Absent _ -> response.accept(null);
            case Lookup.Unavailable _ -> refused.accept(Refusal.RECOVERING);
        }
    }

    /** @param known the digest of a record that the caller already has; 0 for none */
    void read(Key key, int fullLimit, long known, ReadListener listener) {
        if (isSuspect()) {
            listener.refused(Refusal.CANNOT_SAY);
        } else {
            lookupAndRead(key, fullLimit, known, () -> read(key, fullLimit, known, listener), listener);
        }
    }

    /** Returns a committed Raft record that is not stored yet. */
    void returnCommitted(RecordView decided, int fullLimit, ReadListener listener) {
        RecordMeta meta = decided.meta();
        byte[] encoded = decided.encoded();
        if (isSuspect() || meta == null) {
            listener.refused(Refusal.CANNOT_SAY);
        } else {
            boolean fits = encoded != null && encoded.length <= fullLimit;
            afterExpiryIsDurable(meta, () -> listener.onRecord(fits ? decided : new RecordView(meta, null)));
        }
    }

    void readEvenIfSuspect(Key key, ReadListener listener) {
        lookupAndRead(key, Integer.MAX_VALUE, 0, () -> readEvenIfSuspect(key, listener), listener);
    }

    /** @param retry runs if the record was replaced or compacted between the index lookup and the read */
    private void lookupAndRead(Key key, int fullLimit, long known, Runnable retry, ReadListener listener) {
        switch (store.lookup(partition, key)) {
            case Lookup.Absent _ -> listener.onRecord(RecordView.ABSENT);
            case Lookup.Unavailable _ -> listener.refused(Refusal.RECOVERING);
            case Lookup.Found found -> {
                RecordMeta meta = records.meta(found.meta());
                if (meta == null) {
                    listener.refused(Refusal.RECOVERING);
                    return;
                }
                if (found.at().length() > fullLimit || (known != 0 && meta.digest() == known)) {
                    afterExpiryIsDurable(meta, () -> listener.onRecord(new RecordView(meta, null)));
                    return;
                }
                long bytes = found.at().length();
                largeReads.start(
                        bytes,
                        () -> store.read(partition, key, found.at(), result -> {
                            deliver(result, meta, key, retry, listener);
                            largeReads.ended(bytes);
                        }));
            }
        }
    }

    private void deliver(
            RecordStore.ReadResult result, RecordMeta meta, Key key, Runnable retry, ReadListener listener) {
        switch (result) {
            case RecordStore.ReadResult.Bytes bytes ->
                afterExpiryIsDurable(meta, () -> listener.onRecord(new RecordView(meta, bytes.record())));
            case RecordStore.ReadResult.Gone _ -> retry.run();
            case RecordStore.ReadResult.Corrupt _ -> {
                records.corrupt(key);
                listener.refused(Refusal.CANNOT_SAY);
            }
            case RecordStore.ReadResult.Overloaded _ -> listener.refused(Refusal.OVERLOADED);
        }
    }

    ListedKeys keys(Optional<Key> after, int limit) {
        if (isSuspect()) {
            return new ListedKeys.Refused(Refusal.CANNOT_SAY);
        }
        return switch (storage.scanForClients(KeyRange.ALL, after, limit)) {
            case RecordStore.Scan.Unavailable _ -> new ListedKeys.Refused(Refusal.RECOVERING);
            case RecordStore.Scan.Page page -> ListedKeys.of(page);
        };
    }

    FoundKeys find(KeyRange range, Optional<Key> after, int limit) {
        if (isSuspect()) {
            return new FoundKeys.Refused(Refusal.CANNOT_SAY);
        }
        return switch (storage.scanForClients(range, after, limit)) {
            case RecordStore.Scan.Unavailable _ -> new FoundKeys.Refused(Refusal.RECOVERING);
            case RecordStore.Scan.Page page -> found(page);
        };
    }

    private FoundKeys found(RecordStore.Scan.Page page) {
        try {
            return FoundKeys.of(page, Hlc.millis(timestamps.now()));
        } catch (MalformedRecordException damaged) {
            store.reportIndexDamage(partition, damaged);
            return new FoundKeys.Refused(Refusal.RECOVERING);
        }
    }

    /** Runs {@code then} once this store's HLC is durably past every expiry in the record that has been reached. */
    void afterExpiryIsDurable(RecordMeta meta, Runnable then) {
        long expired = meta.expiredBy(Hlc.millis(timestamps.now()));
        if (expired == 0) {
            then.run();
        } else {
            timestamps.whenPast(Hlc.of(expired, 0), then);
        }
    }
}
