package io.kvcluster.node.backup;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.ring.Ring;
import java.util.concurrent.TimeUnit;

/** Takes one snapshot of a partition from the initial list of a feed. */
final class SnapshotWriter implements RecordFeed.Listener {
    private static final long THROTTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Receives the result. After a failure, the uploaded parts belong to no snapshot. */
    interface Listener {
        /** The manifest is queued for upload. */
        void onSnapshot(String name, Snapshot snapshot, RecordFeed.Position position);

        void onSnapshotFailed();
    }

    private final ArchiverContext context;
    private final int partition;
    private final String name;
    private final String preceding;
    private final String previous;
    private final String conflictResolution;
    private final Listener listener;
    private final long startedNanos;
    private final RecordFeed feed;
    private RecordBuffer records = new RecordBuffer();
    private int parts;
    private long bytes;
    private long newestMillis;
    private boolean throttled;

    /** The parameters are those of {@link Snapshot}. */
    SnapshotWriter(
            ArchiverContext context, Ring ring, int partition, String preceding, String previous, Listener listener) {
        this.context = context;
        this.partition = partition;
        this.name = new ArchiveLayout(ring.clusterId())
                .snapshot(partition, context.millis(), context.random().nextLong());
        this.preceding = preceding;
        this.previous = previous;
        this.conflictResolution = ring.defaults().getConflictResolution();
        this.listener = listener;
        this.startedNanos = context.node().clock().nanos();
        this.feed = context.feeds().open(ring, partition, "", this);
    }

    @Override
    public boolean isReady() {
        double seconds = (context.node().clock().nanos() - startedNanos) / 1e9;
        if (!throttled && bytes > seconds * context.settings().snapshotBytesPerSecond()) {
            throttled = true;
            context.feeds().loop().schedule(THROTTLE_NANOS, () -> {
                throttled = false;
                resume();
            });
        }
        return !throttled && context.queue().hasRoom();
    }

    void resume() {
        feed.resume();
    }

    @Override
    public void onRecord(Key key, KeyRecord record) {
        long added = records.add(key, record);
        context.queue().reserve(added);
        bytes += added;
        newestMillis = Math.max(newestMillis, Hlc.millis(record.greatestHlc()));
        if (records.bytes() >= context.settings().objectBytes()) {
            sealPart();
        }
    }

    private void sealPart() {
        RecordBuffer sealed = records;
        String part = ArchiveLayout.part(name, parts++);
        records = new RecordBuffer();
        context.queue().add(archive -> {
            ObjectFormat.Writer object = new ObjectFormat.Writer();
            archive.put(part, object.finish(object.add(sealed)));
            return () -> {
                context.queue().release(sealed.bytes());
                resume();
            };
        });
    }

    @Override
    public void onRoundCompleted() {
        if (records.records() > 0) {
            sealPart();
        }
        Snapshot snapshot = new Snapshot(
                partition,
                preceding,
                previous,
                Math.max(context.millis(), newestMillis),
                conflictResolution,
                parts,
                bytes);
        context.queue().add(archive -> {
            archive.put(name, new ObjectFormat.Writer().finish(snapshot));
            return () -> {};
        });
        RecordFeed.Position position = feed.position();
        cancel();
        listener.onSnapshot(name, snapshot, position);
    }

    @Override
    public void onFailure(boolean historyLost) {
        cancel();
        listener.onSnapshotFailed();
    }

    void cancel() {
        feed.close();
        context.queue().release(records.bytes());
        records = new RecordBuffer();
    }
}
