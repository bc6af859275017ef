package io.kvcluster.node.backup;

import io.kvcluster.node.coordinator.RecordImporter;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.version.Hlc;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Visits the objects of a plan: the log objects, newest first, and then the snapshots. Its memory does not depend on the number of objects.
 *
 * <p><b>Must</b>: for each partition, this reads the unbroken chain back to the start of the base snapshot, then that snapshot, and nothing
 * else. A value without its later tombstone would come back.
 */
public final class PlanWalk {
    /** Reading this much with the header saves requests for the sections of small objects. */
    private static final int READ_AHEAD_BYTES = 1 << 20;

    /** Receives the contents. */
    public interface Visitor {
        default void onObject(String name, long bytes) {}

        default void onSection(int partition, int bytes) {}

        /** The records of a key arrive in any order, and must be merged. */
        default void onRecord(RecordImporter.Item item) {}

        default void onPartitionEnd(int partition) {}
    }

    /** A chunk to read: its first {@code records} records, and then its ancestors up to but excluding {@code stop}. */
    private record Pending(int partition, int records, String stop) {}

    /** A verified section whose records are not all decoded yet. */
    private record Unread(
            int partition, int bytes, @Nullable SectionReader records) {}

    private final ArrayDeque<Unread> unread = new ArrayDeque<>();
    private final Archive archive;
    private final boolean withRecords;
    private final ArrayDeque<RestorePlan.Part> unstarted;
    private final TreeMap<String, List<Pending>> logs = new TreeMap<>();
    private final ArrayDeque<RestorePlan.Part> snapshots;
    private final Map<Integer, Long> cutMillis = new HashMap<>();
    private int nextPart;

    private PlanWalk(Archive archive, List<RestorePlan.Part> parts, boolean withRecords) {
        this.archive = archive;
        this.withRecords = withRecords;
        this.unstarted = new ArrayDeque<>(parts);
        this.snapshots = new ArrayDeque<>(parts);
        parts.stream()
                .map(RestorePlan.Part::point)
                .filter(RecoveryPoint::isCut)
                .forEach(cut -> cutMillis.put(cut.partition(), cut.endMillis()));
    }

    /** Reads and verifies the records. */
    public static PlanWalk records(Archive archive, List<RestorePlan.Part> parts) {
        return new PlanWalk(archive, parts, true);
    }

    /** Reads only the headers. */
    static PlanWalk headers(Archive archive, List<RestorePlan.Part> parts) {
        return new PlanWalk(archive, parts, false);
    }

    boolean isFinished() {
        return snapshots.isEmpty();
    }

    /** Runs all remaining steps. Blocks. */
    public void finish(Visitor visitor) throws IOException {
        while (!isFinished()) {
            step(visitor);
        }
    }

    /** Visits only the log objects that were sealed at this time or later. Blocks. */
    void visitLogsSince(long millis, Visitor visitor) throws IOException {
        while (!unread.isEmpty()
                || !unstarted.isEmpty()
                || (!logs.isEmpty() && ArchiveLayout.millisOf(logs.lastKey()) >= millis)) {
            step(visitor);
        }
    }

    /**
     * Reads the next object, or decodes its next records. Blocks. A failed step can be repeated.
     *
     * @throws DamagedArchiveException if the object is missing or corrupt
     */
    void step(Visitor visitor) throws IOException {
        if (!unread.isEmpty()) {
            Unread section = unread.getFirst();
            if (section.records() == null
                    || !section.records().read(item -> visit(section.partition(), item, visitor))) {
                visitor.onSection(section.partition(), section.bytes());
                unread.removeFirst();
            }
        } else if (!unstarted.isEmpty()) {
            RestorePlan.Part part = unstarted.getFirst();
            String stop = ObjectFormat.open(archive, part.snapshot(), Snapshot.class)
                    .header()
                    .preceding();
            follow(
                    part.point().logObject(),
                    new Pending(part.point().partition(), part.point().records(), stop));
            unstarted.removeFirst();
        } else if (!logs.isEmpty()) {
            readLog(logs.lastEntry().getKey(), logs.lastEntry().getValue(), visitor);
        } else {
            readSnapshot(snapshots.getFirst(), visitor);
        }
    }

    /** <b>Must</b>: a cut has no later record. Other partitions may lack the rest of its transaction. */
    private void visit(int partition, RecordImporter.Item item, Visitor visitor) {
        if (Hlc.millis(item.record().greatestHlc()) <= cutMillis.getOrDefault(partition, Long.MAX_VALUE)) {
            visitor.onRecord(item);
        }
    }

    private void follow(String log, Pending pending) {
        if (!log.equals(pending.stop())) {
            logs.computeIfAbsent(log, _ -> new ArrayList<>()).add(pending);
        }
    }

    private void readLog(String name, List<Pending> wanted, Visitor visitor) throws IOException {
        ObjectFormat.Opened<Chunk.Header> object = open(name, Chunk.Header.class);
        List<Unread> sections = new ArrayList<>();
        for (Pending pending : wanted) {
            Chunk chunk = object.header().chunk(name, pending.partition());
            if (chunk.parent().isEmpty() && !pending.stop().isEmpty()) {
                throw new DamagedArchiveException(name, "starts a chain that lacks " + pending.stop());
            }
            sections.add(read(object, pending.partition(), chunk.data(), pending.records()));
        }
        unread.addAll(sections);
        visitor.onObject(name, object.bodyOffset() + object.header().bodyBytes());
        logs.remove(name);
        for (Pending pending : wanted) {
            follow(
                    object.header().chunk(name, pending.partition()).parent(),
                    new Pending(pending.partition(), Integer.MAX_VALUE, pending.stop()));
        }
    }

    private void readSnapshot(RestorePlan.Part plan, Visitor visitor) throws IOException {
        ObjectFormat.Opened<Snapshot> manifest = ObjectFormat.open(archive, plan.snapshot(), Snapshot.class);
        if (nextPart < manifest.header().parts()) {
            ObjectFormat.Opened<Section> part = open(ArchiveLayout.part(plan.snapshot(), nextPart), Section.class);
            unread.add(read(part, plan.point().partition(), part.header(), Integer.MAX_VALUE));
            visitor.onObject(
                    part.name(), (long) part.bodyOffset() + part.header().length());
            nextPart++;
        } else {
            visitor.onObject(plan.snapshot(), manifest.bodyOffset());
            visitor.onPartitionEnd(plan.point().partition());
            snapshots.removeFirst();
            nextPart = 0;
        }
    }

    private <T extends Record> ObjectFormat.Opened<T> open(String name, Class<T> type) throws IOException {
        return withRecords
                ? ObjectFormat.open(archive, name, type, READ_AHEAD_BYTES)
                : ObjectFormat.open(archive, name, type);
    }

    private Unread read(ObjectFormat.Opened<?> object, int partition, Section section, int limit) throws IOException {
        return new Unread(partition, section.length(), withRecords ? object.section(section, limit) : null);
    }
}
