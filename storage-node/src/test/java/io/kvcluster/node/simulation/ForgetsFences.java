package io.kvcluster.node.simulation;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.storage.ForwardingRecordStore;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A planted fault: fences are lost when the process restarts. */
final class ForgetsFences extends ForwardingRecordStore {
    private final Set<Key> written = new HashSet<>();

    ForgetsFences(RecordStore records) {
        super(records);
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
        super.append(partition, key, meta, record, hlc, priority, result -> {
            if (result instanceof AppendResult.Durable) {
                written.add(key);
            }
            done.accept(result);
        });
    }

    @Override
    public Lookup lookup(int partition, Key key) {
        Lookup held = super.lookup(partition, key);
        return held instanceof Lookup.Found(byte[] meta, Location at, long lsn)
                ? new Lookup.Found(meta(key, meta), at, lsn)
                : held;
    }

    @Override
    public Scan scan(int partition, KeyRange range, Optional<Key> after, int limit) {
        Scan held = super.scan(partition, range, after, limit);
        return held instanceof Scan.Page page
                ? new Scan.Page(
                        page.rows().stream()
                                .map(row -> new IndexRow(row.key(), meta(row.key(), row.meta()), row.at(), row.lsn()))
                                .toList(),
                        page.last())
                : held;
    }

    @Override
    public void read(int partition, Key key, Location at, Consumer<ReadResult> done) {
        super.read(
                partition,
                key,
                at,
                held -> done.accept(
                        held instanceof ReadResult.Bytes(byte[] bytes)
                                ? new ReadResult.Bytes(record(key, bytes))
                                : held));
    }

    private byte[] meta(Key key, byte[] held) {
        RecordMeta meta = RecordCodec.decodeMeta(held);
        return isForgotten(key, meta)
                ? RecordCodec.encode(new RecordMeta(KeyOwnership.LEADERLESS, meta.siblings(), meta.context()))
                : held;
    }

    private byte[] record(Key key, byte[] held) {
        KeyRecord record = RecordCodec.decode(held);
        return isForgotten(key, record.meta())
                ? RecordCodec.encode(record.withOwnership(KeyOwnership.LEADERLESS))
                : held;
    }

    private boolean isForgotten(Key key, RecordMeta meta) {
        return meta.ownership() == KeyOwnership.FENCED && !written.contains(key);
    }
}
