package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.index.IndexEntry;
import io.kvcluster.node.storage.log.Relocation;
import io.kvcluster.node.storage.log.StoredEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Compacts one slice of a segment on the loop that owns its partitions.
 *
 * <p>A record is live if the index points to its exact location. It is appended again, and once the copy is durable the
 * index is updated if it still points to the old location. Records whose keys are not indexed are returned to the
 * caller: each may be a collected tombstone or be shadowed by one.
 */
final class ShardRewrite {
    private final Shard shard;
    private final Relocation relocation;
    private final List<StoredEntry> unindexed = new ArrayList<>();

    private ShardRewrite(Shard shard, BiConsumer<List<StoredEntry>, Relocation.Result> done) {
        this.shard = shard;
        this.relocation = shard.newRelocation(result -> {
            shard.endOperation();
            done.accept(unindexed, result);
        });
    }

    /** @param done receives the unindexed records once all relocated records are durable */
    static void run(Shard shard, List<StoredEntry> records, BiConsumer<List<StoredEntry>, Relocation.Result> done) {
        ShardRewrite slice = new ShardRewrite(shard, done);
        shard.beginOperation();
        for (StoredEntry record : records) {
            if (!slice.relocation.hasFailed()) {
                slice.relocateIfLive(record);
            }
        }
        slice.relocation.finish();
    }

    private void relocateIfLive(StoredEntry record) {
        Key key = RecordPayload.key(record);
        switch (shard.lookupUnlessClosing(record.partition(), key)) {
            case Lookup.Unavailable(String reason) -> relocation.fail(reason);
            case Lookup.Absent() -> unindexed.add(record);
            case Lookup.Found found -> {
                if (found.at().equals(record.at()) && shard.index().isFull()) {
                    relocation.fail("the index cannot write its files fast enough");
                } else if (found.at().equals(record.at())) {
                    relocation.add(
                            record,
                            at -> shard.applyRelocation(
                                    record.partition(),
                                    key,
                                    record.at(),
                                    new IndexEntry(record.lsn(), at, RecordPayload.meta(record))));
                } else if (found.lsn() < record.lsn()) {
                    relocation.fail("the index holds an older record than the log: LSN " + found.lsn()
                            + " in the index, " + record.lsn() + " in the log");
                }
            }
        }
    }
}
