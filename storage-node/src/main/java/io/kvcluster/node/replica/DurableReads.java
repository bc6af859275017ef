package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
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

    private final int partition;
    private final RecordStore store;
    private final StampSource stamps;
    private final StoredRecords records;
    private final LargeReads largeReads;
    /** The replica was initialized since startup and has not served a read yet. */
    private boolean answersFirst;

    DurableReads(StoredCopy copy, StampSource stamps, LargeReads largeReads) {
        this.partition = copy.partition();
        this.store = copy.store();
        this.stamps = stamps;
        this.records = copy.records();
        this.largeReads = largeReads;
    }

    /** Logs the first read from a new replica, so that the log shows that it served none before it was complete. */
    void copyBegins() {
        answersFirst = true;
    }

    private boolean cannotSay() {
        if (store.suspect(partition)) {
            return true;
        }
        if (answersFirst) {
            answersFirst = false;
            LOG.info("Partition {}: first answer from the copy of epoch {}", partition, store.copyBegun(partition));
        }
        return false;
    }

    void question(Key key, Consumer<@Nullable Dot> answer, Consumer<Refusal> refused) {
        if (cannotSay()) {
            refused.accept(Refusal.CANNOT_SAY);
            return;
        }
        switch (store.lookup(partition, key)) {
            case Lookup.Found found -> {
                RecordMeta meta = records.meta(found.meta());
                if (meta == null) {
                    refused.accept(Refusal.RECOVERING);
                } else if (!Ownership.isOfQuorums(meta)) {
                    refused.accept(Refusal.OWNED);
                } else {
                    answer.accept(meta.greatest().orElse(null));
                }
            }
            case Lookup.Absent _ -> answer.accept(null);
            case Lookup.CannotSay _ -> refused.accept(Refusal.RECOVERING);
        }
    }

    /** @param known the digest of a record that the caller already has; 0 for none */
    void read(Key key, int fullLimit, long known, ReadListener listener) {
        if (cannotSay()) {
            listener.refused(Refusal.CANNOT_SAY);
        } else {
            found(key, fullLimit, known, () -> read(key, fullLimit, known, listener), listener);
        }
    }

    /** Returns a committed Raft record that is not stored yet. */
    void show(Held decided, int fullLimit, ReadListener listener) {
        RecordMeta meta = decided.meta();
        byte[] encoded = decided.encoded();
        if (cannotSay() || meta == null) {
            listener.refused(Refusal.CANNOT_SAY);
        } else {
            boolean fits = encoded != null && encoded.length <= fullLimit;
            pastExpiry(meta, () -> listener.held(fits ? decided : new Held(meta, null)));
        }
    }

    void readAnyway(Key key, ReadListener listener) {
        found(key, Integer.MAX_VALUE, 0, () -> readAnyway(key, listener), listener);
    }

    /** @param again runs if the record was replaced or compacted between the index lookup and the read */
    private void found(Key key, int fullLimit, long known, Runnable again, ReadListener listener) {
        switch (store.lookup(partition, key)) {
            case Lookup.Absent _ -> listener.held(Held.NOTHING);
            case Lookup.CannotSay _ -> listener.refused(Refusal.RECOVERING);
            case Lookup.Found found -> {
                RecordMeta meta = records.meta(found.meta());
                if (meta == null) {
                    listener.refused(Refusal.RECOVERING);
                    return;
                }
                if (found.at().length() > fullLimit || (known != 0 && meta.digest() == known)) {
                    pastExpiry(meta, () -> listener.held(new Held(meta, null)));
                    return;
                }
                long bytes = found.at().length();
                largeReads.start(
                        bytes,
                        () -> store.read(partition, key, found.at(), result -> {
                            tell(result, meta, key, again, listener);
                            largeReads.ended(bytes);
                        }));
            }
        }
    }

    private void tell(RecordStore.ReadResult result, RecordMeta meta, Key key, Runnable again, ReadListener listener) {
        switch (result) {
            case RecordStore.ReadResult.Bytes bytes ->
                pastExpiry(meta, () -> listener.held(new Held(meta, bytes.record())));
            case RecordStore.ReadResult.Gone _ -> again.run();
            case RecordStore.ReadResult.Corrupt _ -> {
                records.corrupt(key);
                listener.refused(Refusal.CANNOT_SAY);
            }
            case RecordStore.ReadResult.Overloaded _ -> listener.refused(Refusal.OVERLOADED);
        }
    }

    ListedKeys keys(Optional<Key> after, int limit) {
        if (cannotSay()) {
            return new ListedKeys.Refused(Refusal.CANNOT_SAY);
        }
        return switch (store.scan(partition, after, limit)) {
            case RecordStore.Scan.CannotSay _ -> new ListedKeys.Refused(Refusal.RECOVERING);
            case RecordStore.Scan.Page page -> ListedKeys.of(page);
        };
    }

    FoundKeys find(Optional<Key> after, int limit) {
        if (cannotSay()) {
            return new FoundKeys.Refused(Refusal.CANNOT_SAY);
        }
        return switch (store.scan(partition, after, limit)) {
            case RecordStore.Scan.CannotSay _ -> new FoundKeys.Refused(Refusal.RECOVERING);
            case RecordStore.Scan.Page page -> found(page);
        };
    }

    private FoundKeys found(RecordStore.Scan.Page page) {
        try {
            return FoundKeys.of(page, Hlc.millis(stamps.now()));
        } catch (MalformedRecordException damaged) {
            store.indexDamaged(partition, damaged);
            return new FoundKeys.Refused(Refusal.RECOVERING);
        }
    }

    /** Runs {@code then} once this store's HLC is durably past every expiry in the record that has been reached. */
    void pastExpiry(RecordMeta meta, Runnable then) {
        long expired = meta.expiredBy(Hlc.millis(stamps.now()));
        if (expired == 0) {
            then.run();
        } else {
            stamps.whenPast(Hlc.of(expired, 0), then);
        }
    }
}
