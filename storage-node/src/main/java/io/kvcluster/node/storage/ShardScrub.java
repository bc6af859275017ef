package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.RecordStore.ReadResult;
import io.kvcluster.node.storage.RecordStore.Scan;
import io.kvcluster.node.storage.index.IndexRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Scrubs one slice: reads the records of an index page in log order. Confined to the shard's loop. */
final class ShardScrub {
    private final Shard shard;
    private final Shard.Dependencies deps;
    private final int partition;
    private final Consumer<Scrub.Result> done;
    private final List<IndexRow> intact = new ArrayList<>();
    private final List<Key> corrupt = new ArrayList<>();
    private Optional<Key> next = Optional.empty();

    ShardScrub(Shard shard, Shard.Dependencies deps, int partition, Consumer<Scrub.Result> done) {
        this.shard = shard;
        this.deps = deps;
        this.partition = partition;
        this.done = done;
    }

    private record Read(IndexRow row, ReadResult result) {}

    void run(Optional<Key> after, int limit) {
        switch (shard.scan(partition, KeyRange.ALL, after, limit)) {
            case Scan.Unavailable(String why) -> done.accept(new Scrub.Result.Unavailable(why));
            case Scan.Page(List<IndexRow> rows, boolean last) -> {
                List<IndexRow> slice = new ArrayList<>();
                int bytes = 0;
                for (IndexRow row : rows) {
                    if (bytes >= Scrub.SLICE_BYTES) {
                        break;
                    }
                    slice.add(row);
                    bytes += row.at().length();
                }
                boolean partitionDone = last && slice.size() == rows.size();
                next = partitionDone
                        ? Optional.empty()
                        : Optional.of(slice.getLast().key());
                read(slice);
            }
        }
    }

    private void read(List<IndexRow> rows) {
        if (rows.isEmpty()) {
            done.accept(new Scrub.Slice(intact, corrupt, next));
            return;
        }
        List<IndexRow> inLogOrder = new ArrayList<>(rows);
        inLogOrder.sort(Comparator.<IndexRow>comparingInt(row -> row.at().segment())
                .thenComparingInt(row -> row.at().offset()));
        boolean accepted = deps.readers().offer(() -> {
            List<Read> reads = new ArrayList<>();
            for (IndexRow row : inLogOrder) {
                reads.add(new Read(row, deps.reader().verify(partition, row)));
            }
            shard.loop().post(() -> evaluate(reads));
        });
        if (!accepted) {
            done.accept(new Scrub.Result.Unavailable("the disk read queue is full"));
        }
    }

    private void evaluate(List<Read> reads) {
        List<IndexRow> moved = new ArrayList<>();
        for (Read read : reads) {
            IndexRow row = read.row;
            switch (read.result) {
                case ReadResult.Bytes(byte[] record) -> intact.add(row);
                case ReadResult.Corrupt(String why) -> {
                    if (shard.reportIfCurrentRecordCorrupt(partition, row.key(), row.at())) {
                        corrupt.add(row.key());
                    }
                }
                case ReadResult.Gone(), ReadResult.Overloaded() -> {
                    if (shard.lookupUnlessClosing(partition, row.key()) instanceof Lookup.Found now) {
                        moved.add(new IndexRow(row.key(), now.meta(), now.at(), now.lsn()));
                    }
                }
            }
        }
        read(moved);
    }
}
