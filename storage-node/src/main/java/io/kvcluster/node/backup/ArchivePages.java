package io.kvcluster.node.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.coordinator.RecordImporter;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.proto.archive.ArchivePage;
import io.kvcluster.proto.archive.ArchivedRecord;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.backup.ArchiveProblem;
import io.kvcluster.proto.kv.ValueType;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads the archived records of a key or a prefix, page by page. Hashes and sets keep their stored form. All methods block. */
final class ArchivePages implements PlanWalk.Visitor {
    private static final int PAGE_BYTES = 256 << 10;
    private static final int RECORD_OVERHEAD_BYTES = 100;
    private static final int DOT_BYTES = 2 * Long.BYTES + Integer.BYTES;

    private final Archive archive;
    private final Ring ring;
    private final ReadArchiveRequest request;
    private final ConflictPolicy policy;
    private final PlanWalk walk;
    private final ArchivePage.Builder page = ArchivePage.newBuilder();
    private long pageBytes;

    /** @throws PlanRefusedException if the archive has no recovery point for the time, or no such backup */
    ArchivePages(Archive archive, Ring ring, ReadArchiveRequest request, long nowMillis, long intervalMillis)
            throws IOException {
        this.archive = archive;
        this.ring = ring;
        this.request = request;
        RestorePlan unchanged = request.getBackup().isEmpty() ? planOfNextCut(nowMillis, intervalMillis) : null;
        RestorePlan plan = unchanged != null
                ? unchanged
                : plan(
                        request.getBackup().isEmpty()
                                ? search().at(request.getTimeMillis(), nowMillis)
                                : RestorePlanner.pointsOfBackup(
                                        new ClusterArchive(archive, ring.clusterId()), request.getBackup(), ""));
        this.policy = ConflictPolicy.named(plan.conflictResolution());
        this.walk = PlanWalk.records(archive, plan.parts());
        page.setCompleteUntilMillis(plan.completeUntilMillis())
                .setTimeMillis(
                        unchanged != null
                                ? request.getTimeMillis()
                                : plan.newestPoint().endMillis())
                .setExact(plan.isExact())
                .setTotalBytes(plan.bytes());
    }

    private PointSearch search() {
        return new PointSearch(archive, ring.clusterId());
    }

    private RestorePlan plan(List<RecoveryPoint> points) throws IOException {
        int partition = ring.partitionOf(request.getKey().toByteArray());
        return RestorePlan.of(
                archive,
                ring.clusterId(),
                points.stream()
                        .filter(point -> request.getPrefix() || point.partition() == partition)
                        .toList());
    }

    /**
     * For a time between two cuts, returns the later cut if none of the keys has changed by then, and otherwise null. A key
     * that has changed may have had a state at that time which the archive lacks.
     */
    private @Nullable RestorePlan planOfNextCut(long nowMillis, long intervalMillis) throws IOException {
        long millis = request.getTimeMillis();
        long next = Math.ceilDiv(millis, intervalMillis) * intervalMillis;
        if (next == millis) {
            return null;
        }
        List<RecoveryPoint> points;
        try {
            points = search().at(next, nowMillis);
        } catch (PlanRefusedException refused) {
            if (ArchiveProblems.of(refused).getKind() == ArchiveProblem.Kind.NOT_READY) {
                throw refused;
            }
            return null;
        }
        // The base snapshot ends before the point begins, so any later change is in the log.
        if (!points.stream()
                .allMatch(point -> point.exact() && point.endMillis() == next && point.beginMillis() <= millis)) {
            return null;
        }
        RestorePlan plan = plan(points);
        boolean[] changed = {false};
        PlanWalk.records(archive, plan.parts()).visitLogsSince(millis, new PlanWalk.Visitor() {
            @Override
            public void onRecord(RecordImporter.Item item) {
                changed[0] |= Hlc.millis(item.record().greatestHlc()) > millis && isWanted(item);
            }
        });
        return changed[0] ? null : plan;
    }

    private boolean isWanted(RecordImporter.Item item) {
        ByteString key = UnsafeByteOperations.unsafeWrap(item.key().bytes());
        return request.getPrefix() ? key.startsWith(request.getKey()) : key.equals(request.getKey());
    }

    /** @param due ends the page early, so that the client sees progress even if no key matches */
    ArchivePage next(BooleanSupplier due) throws IOException {
        page.clearRecords();
        pageBytes = 0;
        do {
            walk.step(this);
        } while (!walk.isFinished() && pageBytes < PAGE_BYTES && !due.getAsBoolean());
        return page.setLast(walk.isFinished()).build();
    }

    @Override
    public void onSection(int partition, int bytes) {
        page.setReadBytes(page.getReadBytes() + bytes);
    }

    @Override
    public void onRecord(RecordImporter.Item item) {
        if (isWanted(item)) {
            ByteString key = UnsafeByteOperations.unsafeWrap(item.key().bytes());
            page.addRecords(encode(key, policy.view(item.record())));
            pageBytes += RECORD_OVERHEAD_BYTES + key.size() + item.encoded().length;
        }
    }

    /** A write only adds a dot, or replaces dots by a higher one. So the later record has the higher list of dots. */
    private static ArchivedRecord encode(ByteString key, KeyRecord record) {
        ArchivedRecord.Builder encoded = ArchivedRecord.newBuilder().setKey(key);
        ByteBuffer order = ByteBuffer.allocate(DOT_BYTES * record.siblings().size());
        for (Sibling sibling : record.siblings()) {
            order.putLong(sibling.dot().hlc())
                    .putLong(sibling.dot().actor().storeId())
                    .putInt(sibling.dot().actor().incarnation());
            encoded.addSiblingsBuilder()
                    .setValue(UnsafeByteOperations.unsafeWrap(sibling.value()))
                    .setVersion(sibling.dot().hlc())
                    .setDeleted(sibling.tombstone())
                    .setExpiresAtMillis(sibling.expiryMillis())
                    .setValueType(
                            ValueType.valueOf("VALUE_TYPE_" + sibling.type().name()));
        }
        return encoded.setOrder(ByteString.copyFrom(order.flip())).build();
    }
}
