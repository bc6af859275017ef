package io.kvcluster.node.transaction;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.proto.txn.TxnWrite;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the writes of a committed transaction whose lock a forced recovery may have lost. A key that has the write, or a
 * later one, is left alone. Confined to the partition's loop.
 */
final class FinishWithoutLock extends KeyedStep {
    private static final Logger LOG = LoggerFactory.getLogger(FinishWithoutLock.class);

    private final Map<Key, TxnWrite> writes;
    private final long version;

    /** A promotion gives these a tombstone, which must not count as a later write. */
    private final Set<Key> absent = new HashSet<>();

    FinishWithoutLock(LeaderTerm term, StepRequest request, Map<Key, TxnWrite> writes) {
        super(term, request, writes.keySet());
        this.writes = writes;
        this.version = request.step.getFinish().getVersion();
    }

    @Override
    void run() {
        Map<Key, Boolean> older = new LinkedHashMap<>();
        for (Key key : writes.keySet()) {
            RecordMeta meta = term.log.latestMeta(key);
            if (meta == null) {
                refused(LeaderRefusal.CANNOT_SAY);
                return;
            }
            // Below the watermark, an absent key may have been written, deleted and collected.
            boolean isAbsent = meta.siblings().isEmpty();
            if (meta.greatestHlc() < version
                    && (!isAbsent || version > term.log.stateMachine().repairedUpTo())) {
                older.put(key, false);
                if (isAbsent) {
                    absent.add(key);
                }
            }
        }
        if (older.isEmpty()) {
            confirm(done());
        } else {
            KeyLoad load = new KeyLoad(term, this, older);
            load.promote(() -> write(older.keySet(), load));
        }
    }

    /** The writes get a new version, because markers and repair may have passed the old one. */
    private void write(Set<Key> keys, KeyLoad load) {
        term.log
                .nextDot(Math.max(version, load.greatestHlc()), () -> write(keys, load))
                .ifPresent(dot -> {
                    Map<Key, KeyRecord> records = new LinkedHashMap<>();
                    writes.forEach((key, write) -> {
                        if (keys.contains(key) && lacksWrite(key, load.meta(key))) {
                            records.put(key, LeaderTerm.record(load.meta(key), dot, write));
                        }
                    });
                    if (records.isEmpty()) {
                        confirm(done());
                        return;
                    }
                    LOG.warn(
                            "Partition {}: a forced recovery lost the lock of the transaction with version {}; applying {} of its {} writes now",
                            term.partition,
                            Long.toUnsignedString(version),
                            records.size(),
                            writes.size());
                    propose(records, done());
                });
    }

    private boolean lacksWrite(Key key, RecordMeta promoted) {
        return promoted.greatestHlc() < version || (absent.contains(key) && promoted.isDeletedAt(0));
    }

    private static TxnStepResult.Builder done() {
        return TxnStepResult.newBuilder().setStatus(TxnStepResult.Status.DONE);
    }
}
