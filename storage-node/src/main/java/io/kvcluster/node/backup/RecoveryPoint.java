package io.kvcluster.node.backup;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.version.KeyRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;

/**
 * A state of one partition that the archive can restore. It contains every write that was acknowledged at quorum or above before
 * {@code beginMillis}, and nothing that was written after {@code endMillis}.
 *
 * @param logObject the object with the round's chunk
 * @param records how many of that chunk's records belong to the recovery point
 */
public record RecoveryPoint(int partition, String logObject, int records, long beginMillis, long endMillis) {
    /**
     * Finds the latest recovery point of each partition that ended at or before the given time. Blocks.
     *
     * <p><b>Must</b>: a point that began more than {@code rpo} earlier is omitted, because it would silently restore older data.
     *
     * @return by partition
     */
    public static Map<Integer, RecoveryPoint> find(Archive archive, String clusterId, long millis, Duration rpo)
            throws IOException {
        ArchiveLayout layout = new ArchiveLayout(clusterId);
        long earliest = millis - rpo.toMillis();
        Map<Integer, RecoveryPoint> points = new TreeMap<>();
        for (Archive.Entry entry : archive.list(layout.logFolder(), layout.logFrom(earliest))) {
            String name = entry.name();
            if (name.compareTo(layout.logFrom(millis + rpo.toMillis())) > 0) {
                break;
            }
            for (Chunk chunk : ObjectFormat.open(archive, name, Chunk.Header.class)
                    .header()
                    .chunks()) {
                for (Chunk.Round round : chunk.rounds()) {
                    if (round.beginMillis() >= earliest && round.endMillis() <= millis) {
                        RecoveryPoint point = new RecoveryPoint(
                                chunk.partition(), name, round.records(), round.beginMillis(), round.endMillis());
                        points.merge(
                                chunk.partition(),
                                point,
                                BinaryOperator.maxBy(Comparator.comparingLong(RecoveryPoint::beginMillis)));
                    }
                }
            }
        }
        return points;
    }

    /**
     * Reads and verifies the records, newest object first. The consumer must merge the records of each key. Blocks.
     *
     * <p><b>Must</b>: this reads a snapshot that ended before the round began, and the unbroken chain since that snapshot began. A
     * value without its later tombstone would come back.
     *
     * @throws DamagedArchiveException if an object is missing or corrupt; the records passed so far are incomplete
     */
    public void read(Archive archive, BiConsumer<Key, KeyRecord> consumer) throws IOException {
        String snapshotName = chunkOf(ObjectFormat.open(archive, logObject, Chunk.Header.class))
                .snapshot();
        Snapshot snapshot =
                ObjectFormat.open(archive, snapshotName, Snapshot.class).header();
        while (snapshot.endMillis() >= beginMillis && !snapshot.previous().isEmpty()) {
            snapshotName = snapshot.previous();
            snapshot = ObjectFormat.open(archive, snapshotName, Snapshot.class).header();
        }
        int limit = records;
        for (String name = logObject; !name.equals(snapshot.preceding()); limit = Integer.MAX_VALUE) {
            ObjectFormat.Opened<Chunk.Header> object = ObjectFormat.open(archive, name, Chunk.Header.class);
            Chunk chunk = chunkOf(object);
            object.read(chunk.data(), limit, consumer);
            name = chunk.parent();
        }
        for (int number = 0; number < snapshot.parts(); number++) {
            ObjectFormat.Opened<Section> part =
                    ObjectFormat.open(archive, ArchiveLayout.part(snapshotName, number), Section.class);
            part.read(part.header(), Integer.MAX_VALUE, consumer);
        }
    }

    private Chunk chunkOf(ObjectFormat.Opened<Chunk.Header> object) throws DamagedArchiveException {
        return object.header()
                .of(partition)
                .orElseThrow(
                        () -> new DamagedArchiveException(object.name(), "has no chunk of partition " + partition));
    }
}
