package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.SpacePriority;
import java.util.Optional;
import java.util.function.Consumer;

/** A {@link RecordStore} that forwards every call to another one. Subclasses override the calls that they change. */
public class ForwardingRecordStore implements RecordStore {
    private final RecordStore records;

    public ForwardingRecordStore(RecordStore records) {
        this.records = records;
    }

    @Override
    public Lookup lookup(int partition, Key key) {
        return records.lookup(partition, key);
    }

    @Override
    public void reportIndexDamage(int partition, RuntimeException how) {
        records.reportIndexDamage(partition, how);
    }

    @Override
    public void read(int partition, Key key, Location at, Consumer<ReadResult> done) {
        records.read(partition, key, at, done);
    }

    @Override
    public void append(
            int partition,
            Key key,
            byte[] meta,
            byte[] record,
            long hlc,
            SpacePriority priority,
            Consumer<AppendResult> done) {
        records.append(partition, key, meta, record, hlc, priority, done);
    }

    @Override
    public void markWritesDiscarded() {
        records.markWritesDiscarded();
    }

    @Override
    public void dropPartition(int partition, Consumer<AppendResult> done) {
        records.dropPartition(partition, done);
    }

    @Override
    public boolean removeFromIndex(int partition, Key key, Location at) {
        return records.removeFromIndex(partition, key, at);
    }

    @Override
    public long repairedUpTo(int partition) {
        return records.repairedUpTo(partition);
    }

    @Override
    public void raiseRepairedUpTo(int partition, long hlc, Loop caller, Runnable durable) {
        records.raiseRepairedUpTo(partition, hlc, caller, durable);
    }

    @Override
    public long lastCopyEpoch(int partition) {
        return records.lastCopyEpoch(partition);
    }

    @Override
    public void beginCopy(int partition, long move, Loop caller, Runnable durable) {
        records.beginCopy(partition, move, caller, durable);
    }

    @Override
    public Scan scan(int partition, KeyRange range, Optional<Key> after, int limit) {
        return records.scan(partition, range, after, limit);
    }

    @Override
    public long keyCount(int partition) {
        return records.keyCount(partition);
    }

    @Override
    public boolean isSuspect(int partition) {
        return records.isSuspect(partition);
    }

    @Override
    public boolean isDamaged(int partition) {
        return records.isDamaged(partition);
    }

    @Override
    public void markSuspect(int partition, Loop caller, Runnable durable) {
        records.markSuspect(partition, caller, durable);
    }

    @Override
    public void clearSuspect(int partition, Loop caller, Runnable durable) {
        records.clearSuspect(partition, caller, durable);
    }

    @Override
    public void reserveHlc(long upTo, Loop caller, Runnable durable) {
        records.reserveHlc(upTo, caller, durable);
    }

    @Override
    public long hlcFloor() {
        return records.hlcFloor();
    }
}
