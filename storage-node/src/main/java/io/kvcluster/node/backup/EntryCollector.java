package io.kvcluster.node.backup;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.AppliedEntries;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Passes the Raft entries that the local replica applies to a chain. Feed rounds skip versions, and could not keep
 * transactions whole. It collects on the partition's loop, and calls its receiver on the archiver's.
 *
 * <p><b>Must</b>: the chain gets each key's last version in each round interval and each that a delete replaces, or else a gap. Writes never wait.
 */
final class EntryCollector implements AppliedEntries {
    private static final int RECORD_OVERHEAD_BYTES = 400;

    private final AppliedEntries receiver;
    private final Loop archiverLoop;
    private final ByteBudget budget;
    private final long maxBytes;
    private final BackupSettings settings;

    private Map<Key, KeyRecord> collected = new LinkedHashMap<>();
    private long bytes;

    /** Records are dropped until the next marker. */
    private boolean overflowed;

    /** @param budget shared by all collectors, with the limit {@link BackupSettings#objectBytes} */
    EntryCollector(AppliedEntries receiver, Loop archiverLoop, ByteBudget budget, BackupSettings settings) {
        this.receiver = receiver;
        this.archiverLoop = archiverLoop;
        this.budget = budget;
        this.maxBytes = 2 * settings.objectBytes();
        this.settings = settings;
    }

    @Override
    public void onRecord(Key key, KeyRecord record) {
        if (overflowed || budget.used() > maxBytes) {
            overflowed = true;
            flush();
            return;
        }
        KeyRecord earlier = collected.get(key);
        if (earlier != null
                && (record.valueBytes() == 0
                        || settings.intervalOf(earlier.greatestHlc()) != settings.intervalOf(record.greatestHlc()))) {
            flush();
        }
        KeyRecord replaced = collected.put(key, record.withOwnership(KeyOwnership.LEADERLESS));
        long added = replaced == null
                ? RECORD_OVERHEAD_BYTES + key.bytes().length + record.valueBytes()
                : record.valueBytes() - replaced.valueBytes();
        bytes += added;
        budget.forceReserve(added);
        if (!budget.hasRoom()) {
            flush();
        }
    }

    @Override
    public void onClosed(long hlc) {
        if (overflowed) {
            onGap();
        } else {
            flush();
            archiverLoop.post(() -> receiver.onClosed(hlc));
        }
    }

    @Override
    public void onGap() {
        overflowed = false;
        flush();
        archiverLoop.post(receiver::onGap);
    }

    private void flush() {
        if (collected.isEmpty()) {
            return;
        }
        Map<Key, KeyRecord> batch = collected;
        long batchBytes = bytes;
        collected = new LinkedHashMap<>();
        bytes = 0;
        archiverLoop.post(() -> {
            batch.forEach(receiver::onRecord);
            budget.release(batchBytes);
        });
    }
}
