package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.index.IndexEntry;
import io.kvcluster.node.storage.log.Copies;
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
    private final Copies copies;
    private final List<StoredEntry> unknown = new ArrayList<>();

    private ShardRewrite(Shard shard, BiConsumer<List<StoredEntry>, Copies.Result> done) {
        this.shard = shard;
        this.copies = shard.copies(result -> {
            shard.ended();
            done.accept(unknown, result);
        });
    }

    /** @param done receives the unindexed records once all relocated records are durable */
    static void run(Shard shard, List<StoredEntry> records, BiConsumer<List<StoredEntry>, Copies.Result> done) {
        ShardRewrite slice = new ShardRewrite(shard, done);
        shard.begun();
        for (StoredEntry record : records) {
            if (!slice.copies.failed()) {
                slice.look(record);
            }
        }
        slice.copies.end();
    }

    private void look(StoredEntry record) {
        Key key = RecordPayload.key(record);
        switch (shard.known(record.partition(), key)) {
            case Lookup.CannotSay(String reason) -> copies.fail(reason);
            case Lookup.Absent() -> unknown.add(record);
            case Lookup.Found found -> {
                if (found.at().equals(record.at())) {
                    copies.add(
                            record,
                            at -> shard.switched(
                                    record.partition(),
                                    key,
                                    record.at(),
                                    new IndexEntry(record.lsn(), at, RecordPayload.meta(record))));
                } else if (found.lsn() < record.lsn()) {
                    copies.fail("the index holds an older record than the log: LSN " + found.lsn() + " in the index, "
                            + record.lsn() + " in the log" + record.lsn());
                }
            }
        }
    }
}
