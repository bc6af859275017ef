package io.kvcluster.node.backup;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.proto.backup.ArchiveProblem;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/** Searches one cluster's log for recovery points. If the cluster may have had transactions, they are those of one cut. All methods block. */
public final class PointSearch {
    /** How much later than its end a round can be sealed, besides the recovery point objective. Clocks differ. */
    private static final long SKEW_MILLIS = 2 * Limits.MAX_CLOCK_OFFSET_MILLIS;

    private final ClusterArchive cluster;
    private final Predicate<Chunk> selected;
    private boolean allowsPartial;
    private int partitions;

    public PointSearch(Archive archive, String clusterId) {
        this(new ClusterArchive(archive, clusterId), _ -> true);
    }

    PointSearch(ClusterArchive cluster, Predicate<Chunk> selected) {
        this.cluster = cluster;
        this.selected = selected;
    }

    /** Selects each partition's own rounds, which can have a part of a transaction. */
    public PointSearch allowingPartialTransactions() {
        allowsPartial = true;
        return this;
    }

    /**
     * Returns each partition's last recovery point that ended at or before the given time.
     *
     * <p><b>Must</b>: a time is refused if a point began more than the recovery point objective earlier. Otherwise, the user would silently get older data.
     *
     * @param nowMillis the current time
     */
    public List<RecoveryPoint> at(long millis, long nowMillis) throws IOException {
        long horizon = cluster.horizonMillis();
        long rpo = rpoNear(millis);
        boolean awaitsUpload =
                Math.abs(nowMillis - millis) < rpo / 2 + SKEW_MILLIS && !isComplete(firstRestorableFrom(millis));
        if (awaitsUpload) {
            throw new PlanRefusedException(
                    ArchiveProblem.Kind.NOT_READY,
                    "waiting until the nodes have archived the changes up to " + text(millis));
        }
        Map<Integer, RecoveryPoint> points = restorableUntil(millis, millis - rpo, rpo);
        if (millis >= horizon && isComplete(points)) {
            return List.copyOf(points.values());
        }
        throw noPointAt(millis, horizon, millis >= horizon && isComplete(lastUntil(millis, millis - rpo, rpo)));
    }

    /** Returns each partition's newest recovery point, or empty if one of them began before the given time. */
    public Optional<List<RecoveryPoint>> newest(long notBeforeMillis) throws IOException {
        return newest(notBeforeMillis, Long.MAX_VALUE / 2);
    }

    /** Reads no log object that was sealed after {@code untilMillis}. */
    Optional<List<RecoveryPoint>> newest(long notBeforeMillis, long untilMillis) throws IOException {
        Map<Integer, RecoveryPoint> points = restorableUntil(untilMillis, notBeforeMillis, 0);
        return isComplete(points) ? Optional.of(List.copyOf(points.values())) : Optional.empty();
    }

    /** Returns the first time at which every partition has a recovery point that began at the given time or later. */
    OptionalLong firstUsableFrom(long millis) throws IOException {
        for (long from = millis; ; ) {
            Map<Integer, RecoveryPoint> points = firstRestorableFrom(from);
            if (!isComplete(points)) {
                return OptionalLong.empty();
            }
            long end = latestEnd(points.values());
            long rpo = rpoNear(end);
            if (earliestBegin(points) >= end - rpo) {
                return OptionalLong.of(end);
            }
            from = end - rpo;
        }
    }

    private OptionalLong lastUsableUntil(long millis, long horizon) throws IOException {
        for (long until = millis; until >= horizon; ) {
            Map<Integer, RecoveryPoint> points = restorableUntil(until, horizon, rpoNear(until));
            if (!isComplete(points)) {
                break;
            }
            long end = latestEnd(points.values());
            long rpo = rpoNear(end);
            if (earliestBegin(points) >= end - rpo) {
                return OptionalLong.of(end);
            }
            until = earliestBegin(points) + rpo;
        }
        return OptionalLong.empty();
    }

    private PlanRefusedException noPointAt(long millis, long horizon, boolean hasPartialPoint) throws IOException {
        OptionalLong before = lastUsableUntil(millis, horizon);
        OptionalLong after = firstUsableFrom(Math.max(millis, horizon));
        String problem;
        if (before.isPresent() && after.isPresent()) {
            problem = "the cluster archived " + (hasPartialPoint ? "no whole state" : "nothing") + " at that time; use "
                    + text(before.getAsLong()) + " or " + text(after.getAsLong()) + ", the nearest usable times";
        } else if (before.isPresent()) {
            problem = "it is after the recovery window; use " + text(before.getAsLong())
                    + " or earlier, or omit the time to restore the latest data";
        } else if (after.isPresent()) {
            problem = "it is before the recovery window; use " + text(after.getAsLong())
                    + " or later, or restore a named backup";
        } else {
            problem =
                    "the recovery window is empty; restore a named backup, or wait until the source cluster is Recoverable";
        }
        return new PlanRefusedException(
                ArchiveProblem.Kind.NO_RECOVERY_POINT,
                "there is no recovery point for " + text(millis) + ": " + problem
                        + (hasPartialPoint
                                ? "; or set allowPartialTransactions, which can restore a part of a transaction"
                                : ""));
    }

    /** Returns the recovery point objective of the first log object from the given time on, or else of the last; 0 if there is none. */
    private long rpoNear(long millis) throws IOException {
        List<Chunk.Header> nearest = new ArrayList<>();
        cluster.logsFrom(millis, log -> !nearest.add(cluster.log(log.name())));
        if (nearest.isEmpty()) {
            cluster.logsUntil(millis, log -> !nearest.add(cluster.log(log.name())));
        }
        return nearest.isEmpty() ? 0 : nearest.getFirst().rpoMillis();
    }

    private boolean needsCut(Map<Integer, RecoveryPoint> rounds) {
        return !allowsPartial && rounds.values().stream().anyMatch(RecoveryPoint::mayBePartial);
    }

    /** Like {@link #lastUntil}, but the points never have a part of a transaction unless that is allowed. */
    public Map<Integer, RecoveryPoint> restorableUntil(long millis, long notBeforeMillis, long rpoMillis)
            throws IOException {
        Map<Integer, RecoveryPoint> rounds = lastUntil(millis, notBeforeMillis, rpoMillis);
        if (!needsCut(rounds)) {
            return rounds;
        }
        // A cluster that has lost all volumes starts without Raft, so its rounds can be newer than the last cut.
        long end = latestEnd(rounds.values());
        long recentMillis = Math.max(notBeforeMillis, end - rpoNear(end));
        Predicate<RecoveryPoint> whole = point -> !point.mayBePartial();
        Map<Integer, RecoveryPoint> recent = lastUntil(millis, recentMillis, rpoMillis, whole);
        Map<Integer, RecoveryPoint> cut =
                lastCutUntil(millis, isComplete(recent) ? earliestBegin(recent) : notBeforeMillis, rpoMillis);
        return cut.isEmpty() ? lastUntil(millis, notBeforeMillis, rpoMillis, whole) : cut;
    }

    /** The last time that is a cut of every partition; empty if there is none. */
    private Map<Integer, RecoveryPoint> lastCutUntil(long millis, long notBeforeMillis, long rpoMillis)
            throws IOException {
        TreeMap<Long, Map<Integer, RecoveryPoint>> byTime = new TreeMap<>();
        // A time can be closed up to one objective later, and its chunk is sealed within another.
        cluster.logsUntil(millis + 2 * rpoMillis, log -> {
            // A cut is earlier than its object, so later times get no more points.
            long sealedMillis = ArchiveLayout.millisOf(log.name());
            byTime.tailMap(sealedMillis).values().removeIf(points -> !isComplete(points));
            if (sealedMillis < notBeforeMillis || !byTime.tailMap(sealedMillis).isEmpty()) {
                return false;
            }
            addCuts(log.name(), byTime, cut -> cut.beginMillis() >= notBeforeMillis && cut.endMillis() <= millis);
            return true;
        });
        return byTime.reversed().values().stream()
                .filter(this::isComplete)
                .findFirst()
                .orElse(Map.of());
    }

    private Map<Integer, RecoveryPoint> firstRestorableFrom(long millis) throws IOException {
        Map<Integer, RecoveryPoint> rounds = firstFrom(millis);
        return needsCut(rounds) ? firstCutFrom(millis) : rounds;
    }

    private Map<Integer, RecoveryPoint> firstCutFrom(long millis) throws IOException {
        TreeMap<Long, Map<Integer, RecoveryPoint>> byTime = new TreeMap<>();
        cluster.logsFrom(millis, log -> {
            byTime.headMap(ArchiveLayout.millisOf(log.name())
                            - 2 * cluster.log(log.name()).rpoMillis())
                    .clear();
            addCuts(log.name(), byTime, cut -> cut.beginMillis() >= millis);
            return byTime.values().stream().noneMatch(this::isComplete);
        });
        return byTime.values().stream().filter(this::isComplete).findFirst().orElse(Map.of());
    }

    private void addCuts(String log, Map<Long, Map<Integer, RecoveryPoint>> byTime, Predicate<RecoveryPoint> wanted)
            throws IOException {
        pointsIn(log, RecoveryPoint::ofCuts).stream()
                .filter(wanted)
                .forEach(cut -> byTime.computeIfAbsent(cut.endMillis(), _ -> new TreeMap<>())
                        .put(cut.partition(), cut));
    }

    /**
     * Returns, by partition, the last round that lies between the two times. Partitions without one are omitted.
     *
     * @param rpoMillis a round is sealed within this time
     */
    public Map<Integer, RecoveryPoint> lastUntil(long millis, long notBeforeMillis, long rpoMillis) throws IOException {
        return lastUntil(millis, notBeforeMillis, rpoMillis, _ -> true);
    }

    private Map<Integer, RecoveryPoint> lastUntil(
            long millis, long notBeforeMillis, long rpoMillis, Predicate<RecoveryPoint> wanted) throws IOException {
        Map<Integer, RecoveryPoint> points = new TreeMap<>();
        cluster.logsUntil(millis + rpoMillis, log -> {
            // A round began before its object was sealed.
            if (ArchiveLayout.millisOf(log.name()) < (isComplete(points) ? earliestBegin(points) : notBeforeMillis)) {
                return false;
            }
            for (RecoveryPoint point : pointsIn(log.name(), RecoveryPoint::of)) {
                if (point.beginMillis() >= notBeforeMillis && point.endMillis() <= millis && wanted.test(point)) {
                    points.merge(
                            point.partition(),
                            point,
                            BinaryOperator.maxBy(Comparator.comparingLong(RecoveryPoint::beginMillis)));
                }
            }
            return true;
        });
        return points;
    }

    /** Returns, by partition, the first point that began at the given time or later. */
    private Map<Integer, RecoveryPoint> firstFrom(long millis) throws IOException {
        Map<Integer, RecoveryPoint> points = new TreeMap<>();
        cluster.logsFrom(millis, log -> {
            pointsIn(log.name(), RecoveryPoint::of).stream()
                    .filter(point -> point.beginMillis() >= millis)
                    .forEach(point -> points.putIfAbsent(point.partition(), point));
            return !isComplete(points);
        });
        return points;
    }

    private List<RecoveryPoint> pointsIn(String log, BiFunction<String, Chunk, List<RecoveryPoint>> kind)
            throws IOException {
        Chunk.Header header = cluster.log(log);
        partitions = header.partitions();
        return header.chunks().stream()
                .filter(selected)
                .flatMap(chunk -> kind.apply(log, chunk).stream())
                .toList();
    }

    private boolean isComplete(Map<Integer, RecoveryPoint> points) {
        return !points.isEmpty() && points.size() == partitions;
    }

    private static long earliestBegin(Map<Integer, RecoveryPoint> points) {
        return points.values().stream()
                .mapToLong(RecoveryPoint::beginMillis)
                .min()
                .orElseThrow();
    }

    static long latestEnd(Collection<RecoveryPoint> points) {
        return points.stream().mapToLong(RecoveryPoint::endMillis).max().orElseThrow();
    }

    private static String text(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
