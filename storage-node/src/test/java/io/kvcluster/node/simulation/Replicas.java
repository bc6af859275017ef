package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.seams.SimLoop;
import io.kvcluster.node.storage.RecordStore.Scan;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.SiblingMeta;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Inspects the contents of all replicas between simulation steps. */
final class Replicas {
    private static final int MANY = 10_000;

    private final SimCluster cluster;

    Replicas(SimCluster cluster) {
        this.cluster = cluster;
    }

    private List<SimMachine> serving() {
        return cluster.serving().stream().filter(machine -> !machine.removed).toList();
    }

    private boolean allUp() {
        return serving().stream().allMatch(machine -> machine.core() != null);
    }

    /** Counts the stored hints whose target machine can serve. */
    long hints() {
        if (!allUp()) {
            return Long.MAX_VALUE;
        }
        long hints = 0;
        for (SimMachine machine : serving()) {
            var report = core(machine).store().hints().report();
            if (!report.recovered()) {
                return Long.MAX_VALUE;
            }
            for (SimMachine target : serving()) {
                var kept = report.targets().get(core(target).store().identity().storeId());
                hints += kept == null ? 0 : kept.hints();
            }
        }
        return hints;
    }

    /** Describes the first suspect replica, if any. */
    Optional<String> firstSuspect() {
        if (!allUp()) {
            return Optional.of("a machine is not up");
        }
        for (int p = 0; p < SimCluster.PARTITIONS; p++) {
            for (SimMachine machine : holders(p)) {
                if (replica(machine, p).repair().suspect()) {
                    return Optional.of("partition " + p + " of " + machine.name + ", its tree is "
                            + (replica(machine, p).repair().isTreeReady() ? "ready" : "not ready")
                            + "; exchanges under way there: "
                            + core(machine).repair().report().running());
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Describes the first difference between two replicas of a partition, comparing Merkle trees and index contents.
     */
    Optional<String> difference() {
        if (!allUp()) {
            return Optional.of("a machine is not up");
        }
        for (int p = 0; p < SimCluster.PARTITIONS; p++) {
            List<SimMachine> holders = holders(p);
            for (SimMachine machine : holders) {
                if (!replica(machine, p).repair().isTreeReady()) {
                    return Optional.of("partition " + p + ": " + machine.name + " has no tree yet");
                }
            }
            for (int i = 1; i < holders.size(); i++) {
                Optional<String> difference = difference(p, holders.getFirst(), holders.get(i));
                if (difference.isPresent()) {
                    return difference;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> difference(int partition, SimMachine one, SimMachine other) {
        TreeMap<Key, RecordMeta> left = contents(one, partition);
        TreeMap<Key, RecordMeta> right = contents(other, partition);
        boolean collected =
                removeCollected(left, right, other, partition) | removeCollected(right, left, one, partition);
        boolean roots = collected
                || replica(one, partition).repair().tree().root()
                        == replica(other, partition).repair().tree().root();
        if (roots && left.equals(right)) {
            return Optional.empty();
        }
        TreeMap<Key, RecordMeta> all = new TreeMap<>(left);
        all.putAll(right);
        String where = all.keySet().stream()
                .filter(key -> !Objects.equals(left.get(key), right.get(key)))
                .map(key -> key + ": " + left.get(key) + " and " + right.get(key))
                .findFirst()
                .orElse("the tree's root alone");
        return Optional.of("partition " + partition + ": " + one.name + " and " + other.name + " differ in " + where);
    }

    /**
     * Collection stops while a machine is absent, so one replica may keep a tombstone that another has already
     * collected. Removes such tombstones from the comparison, and returns whether there were any.
     */
    private boolean removeCollected(
            TreeMap<Key, RecordMeta> held, TreeMap<Key, RecordMeta> there, SimMachine other, int partition) {
        long watermark = replica(other, partition).repair().repairedUpTo();
        return cluster.serving().size() < cluster.machines.size()
                && held.entrySet()
                        .removeIf(entry -> !there.containsKey(entry.getKey())
                                && isGone(entry.getValue())
                                && entry.getValue().context().greatestHlc() <= watermark);
    }

    private static boolean isGone(RecordMeta meta) {
        return meta.ownership() != KeyOwnership.FENCED
                && meta.siblings().stream().allMatch(sibling -> sibling.tombstone() || sibling.expiryMillis() > 0);
    }

    private TreeMap<Key, RecordMeta> contents(SimMachine machine, int partition) {
        TreeMap<Key, RecordMeta> contents = new TreeMap<>();
        rows(machine, partition).forEach(row -> contents.put(row.key(), RecordCodec.decodeMeta(row.meta())));
        return contents;
    }

    private List<IndexRow> rows(SimMachine machine, int partition) {
        NodeCore core = core(machine);
        SimLoop loop = (SimLoop) core.loops().get(partition % core.loops().size());
        return loop.inspect(() -> core.store().scan(partition, Optional.empty(), MANY)) instanceof Scan.Page page
                ? page.rows()
                : List.of();
    }

    /** Describes the first key for which a replica holds only tombstones or expiring values. */
    Optional<String> tombstone() {
        if (!allUp()) {
            return Optional.of("a machine is not up");
        }
        for (int p = 0; p < SimCluster.PARTITIONS; p++) {
            for (SimMachine machine : holders(p)) {
                for (IndexRow row : rows(machine, p)) {
                    // A receipt outlasts every run.
                    if (isGone(RecordCodec.decodeMeta(row.meta())) && !InternalKeys.includes(row.key())) {
                        return Optional.of(row.key() + " on " + machine.name + ": " + RecordCodec.decodeMeta(row.meta())
                                + ", repaired up to "
                                + replica(machine, p).repair().repairedUpTo());
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the values that do not expire before the given time, as the first replica of each partition holds them. */
    Map<Key, List<SiblingMeta>> values(long untilMillis) {
        Map<Key, List<SiblingMeta>> values = new TreeMap<>();
        for (int p = 0; p < SimCluster.PARTITIONS; p++) {
            contents(holders(p).getFirst(), p)
                    .forEach((key, meta) -> values.put(
                            key,
                            meta.siblings().stream()
                                    .filter(sibling -> !sibling.tombstone()
                                            && (sibling.expiryMillis() == 0 || sibling.expiryMillis() > untilMillis))
                                    .toList()));
        }
        values.values().removeIf(List::isEmpty);
        values.keySet().removeIf(InternalKeys::includes);
        return values;
    }

    void repairNow() {
        if (allUp()) {
            serving().forEach(machine -> core(machine).repair().repairNow(_ -> true, false));
        }
    }

    private List<SimMachine> holders(int partition) {
        List<SimMachine> serving = serving();
        Ring ring = Objects.requireNonNull(core(serving.getFirst()).keeper().current());
        List<String> stores =
                ring.replicas(partition).stream().map(Member::getStoreId).toList();
        return serving.stream()
                .filter(machine ->
                        stores.contains(core(machine).store().identity().storeIdText()))
                .toList();
    }

    private PartitionReplica replica(SimMachine machine, int partition) {
        return core(machine).replicas().get(partition);
    }

    private static NodeCore core(SimMachine machine) {
        return Objects.requireNonNull(machine.core(), machine.name);
    }

    /** Returns the newest version of each key on any running machine. */
    Map<Key, SiblingMeta> newest() {
        Map<Key, SiblingMeta> newest = new TreeMap<>();
        for (SimMachine machine : cluster.machines) {
            for (int p = 0; p < SimCluster.PARTITIONS && machine.core() != null; p++) {
                contents(machine, p).forEach((key, record) -> keepNewest(newest, key, record));
            }
        }
        newest.keySet().removeIf(InternalKeys::includes);
        return newest;
    }

    /** The internal records on all running machines. */
    Stream<Map.Entry<Key, RecordMeta>> internalRecords() {
        return serving().stream()
                .filter(machine -> machine.core() != null)
                .flatMap(machine -> IntStream.range(0, SimCluster.PARTITIONS)
                        .filter(p -> holders(p).contains(machine))
                        .boxed()
                        .flatMap(p -> contents(machine, p).entrySet().stream()))
                .filter(record -> InternalKeys.includes(record.getKey()));
    }

    Optional<String> occupiedSlot() {
        return internalRecords()
                .filter(record -> InternalKeys.ALL_SLOTS.contains(record.getKey())
                        && record.getValue().valueBytes() > 0)
                .findFirst()
                .map(Object::toString);
    }

    static void keepNewest(Map<Key, SiblingMeta> newest, Key key, RecordMeta record) {
        record.siblings()
                .forEach(sibling ->
                        newest.merge(key, sibling, BinaryOperator.maxBy(Comparator.comparing(SiblingMeta::dot))));
    }
}
