package io.kvcluster.node.simulation;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.ForwardingRecordStore;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.SpacePriority;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** A planted fault: records are visible, and optionally acknowledged, before they are durable. */
final class EarlyRecords extends ForwardingRecordStore {
    private static final int NO_SEGMENT = Integer.MAX_VALUE;

    private record Place(int partition, Key key) {}

    private record PendingRecord(byte[] meta, byte[] record, Location at) {}

    private final Map<Place, PendingRecord> pending = new HashMap<>();
    private int appends;

    private final boolean acknowledges;

    /** @param acknowledges whether appends are also acknowledged before they are durable */
    EarlyRecords(RecordStore records, boolean acknowledges) {
        super(records);
        this.acknowledges = acknowledges;
    }

    @Override
    public Lookup lookup(int partition, Key key) {
        PendingRecord early = pending.get(new Place(partition, key));
        return early == null ? super.lookup(partition, key) : new Lookup.Found(early.meta(), early.at(), 0);
    }

    @Override
    public void read(int partition, Key key, Location at, Consumer<ReadResult> done) {
        PendingRecord early = pending.get(new Place(partition, key));
        if (early != null && early.at().equals(at)) {
            done.accept(new ReadResult.Bytes(early.record()));
        } else if (at.segment() == NO_SEGMENT) {
            done.accept(new ReadResult.Gone());
        } else {
            super.read(partition, key, at, done);
        }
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
        Place place = new Place(partition, key);
        PendingRecord early = new PendingRecord(meta, record, new Location(NO_SEGMENT, ++appends, record.length));
        pending.put(place, early);
        super.append(partition, key, meta, record, hlc, priority, result -> {
            pending.remove(place, early);
            if (!acknowledges) {
                done.accept(result);
            }
        });
        if (acknowledges) {
            done.accept(new AppendResult.Durable(0));
        }
    }
}
