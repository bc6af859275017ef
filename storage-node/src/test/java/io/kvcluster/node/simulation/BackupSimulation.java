package io.kvcluster.node.simulation;

import io.kvcluster.history.Action;
import io.kvcluster.node.backup.Archiver;
import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.backup.BackupSettings;
import io.kvcluster.node.backup.PointSearch;
import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the plans of {@link FeedSimulation} with archiving and an archive that fails. Recovery points at random times enter the
 * history as reads that last from the beginning to the end of their round, and {@link CutCheck} compares them across keys. {@link RestoreSimulation} restores one of those times into another cluster.
 */
final class BackupSimulation implements SimExtension, BackupEvents {
    private static final long MILLIS = 1_000_000;
    private static final Duration RPO = Duration.ofMillis(900);
    private static final int SAMPLED_TIMES = 8;
    private static final long CATCH_UP_SECONDS = 40;

    private record Moment(int partition, long millis) {}

    private final MemoryArchive archive = new MemoryArchive();
    private final NodeSetup setup;
    private final Map<Moment, Long> beginNanos = new HashMap<>();
    private final Map<Moment, Long> endNanos = new HashMap<>();
    private final RandomGenerator random;
    private SimCluster cluster;
    private Clients clients;

    private boolean finishing;
    private long reads;

    private BackupSimulation(long seed) {
        random = new SplittableRandom(seed * 37 + 11);
        BackupSettings settings = new BackupSettings(
                RPO,
                Duration.ofMillis(100),
                random.nextBoolean() ? 12_000 + random.nextInt(20_000) : 1 << 20,
                random.nextBoolean() ? 200_000 : 20 << 20,
                Duration.ofHours(1),
                random.nextInt(5_000),
                Duration.ofSeconds(random.nextBoolean() ? 2 : 3_600),
                Duration.ofSeconds(random.nextInt(3) == 0 ? 2 : 3_600));
        FeedSettings feed = new FeedSettings(
                random.nextBoolean() ? 300 + random.nextInt(1_500) : 1 << 20,
                8 << 20,
                random.nextBoolean() ? 1 + random.nextInt(600) : 64 << 10,
                1_000,
                Duration.ofSeconds(1),
                Duration.ofSeconds(4),
                Duration.ofMillis(500));
        setup = NodeSetup.DEFAULT.with(feed).with(new Archiver.Target(archive, "test", settings, this));
    }

    static Simulation.Result run(long seed, boolean traced) {
        return FeedSimulation.runWith(new BackupSimulation(seed), seed, traced).withReplay("KIND=BACKUP");
    }

    @Override
    public NodeSetup setup() {
        return setup;
    }

    @Override
    public void start(SimCluster started, Clients load) {
        cluster = started;
        clients = load;
        archive.loseResponsesIf(() -> isFaulty() && random.nextInt(20) == 0);
        switchArchive(true);
    }

    /** The nodes may archive before the clients start. */
    private long nanos() {
        return cluster == null ? 0 : cluster.world.nanos();
    }

    private boolean isFaulty() {
        return !finishing && cluster.isUnderLoad();
    }

    private void switchArchive(boolean available) {
        archive.setAvailable(available || !isFaulty());
        if (isFaulty()) {
            cluster.world.at(random.nextInt(available ? 6_000 : 3_000) * MILLIS, () -> switchArchive(!available));
        }
    }

    @Override
    public void roundStarted(int partition, long beginMillis) {
        beginNanos.putIfAbsent(new Moment(partition, beginMillis), nanos());
    }

    @Override
    public void roundCompleted(int partition, long endMillis) {
        endNanos.put(new Moment(partition, endMillis), nanos());
    }

    @Override
    public void historyLost(int partition) {
        cluster.reached(Mark.ARCHIVE_CHAIN_ENDED);
        cluster.trace.log("archive", () -> "partition " + partition + " starts a new chain");
    }

    @Override
    public void finish(List<SimMachine> serving, Function<List<SimOperation>, Optional<String>> checks) {

        finishing = true;
        archive.setAvailable(true);
        Ring ring = Objects.requireNonNull(serving.getFirst().ring());
        long loadEndNanos = clients.operations.stream()
                .mapToLong(operation -> operation.completed)
                .max()
                .orElse(0);
        awaitArchiveEqualsStore(ring, serving);
        IntSupplier left = clients.overwrite(serving);
        cluster.await("every key was written again", () -> left.getAsInt() == 0, clients::lastFailure);
        awaitArchiveEqualsStore(ring, serving);
        List<SimOperation> history = new ArrayList<>(clients.operations);
        OptionalLong restorable = OptionalLong.empty();
        for (int i = 0; i < SAMPLED_TIMES; i++) {
            long millis = SimClock.START_MILLIS + random.nextLong(loadEndNanos / MILLIS + 1);
            Collection<RecoveryPoint> whole = findWhole(ring, millis);
            if (whole.size() == ring.partitions()) {
                restorable = OptionalLong.of(millis);
                checkCut(whole);
            }
            for (RecoveryPoint point : Stream.concat(find(ring, millis, RPO).values().stream(), whole.stream())
                    .distinct()
                    .toList()) {
                cluster.reached(Mark.ARCHIVE_RESTORED_TO_A_TIME);
                restore(ring, point).stream()
                        .filter(read -> KeyKind.of(read.key).isLinearizable())
                        .forEach(history::add);
            }
        }
        history.sort(Comparator.comparingLong(operation -> operation.invoked));
        if (cluster.violation().isEmpty()) {
            checks.apply(history)
                    .ifPresent(problem -> cluster.reportViolation("with recovery points as reads: " + problem));
        }
        if (cluster.violation().isEmpty() && restorable.isPresent()) {
            try {
                new RestoreSimulation(archive, random, cluster)
                        .run(restorable.getAsLong(), findWhole(ring, restorable.getAsLong()));
            } catch (IOException | AssertionError failure) {
                cluster.reportViolation("in the restored cluster:", failure);
            }
        }
    }

    private void checkCut(Collection<RecoveryPoint> points) {
        List<CutCheck.Write> writes = clients.operations.stream()
                .filter(each -> each.acknowledged() && each.isRegister())
                .map(each -> new CutCheck.Write(each.key, each.version(), each.invoked, each.completed))
                .toList();
        Set<String> collectable = clients.operations.stream()
                .filter(each -> each.isDelete() || each.ttlMillis != 0)
                .map(each -> each.key)
                .collect(Collectors.toSet());
        cluster.reached(Mark.ARCHIVE_CUT_CHECKED);
        CutCheck.violation(archive, points, writes, collectable).ifPresent(cluster::reportViolation);
    }

    private long latestMillis() {
        return endNanos.keySet().stream().mapToLong(Moment::millis).max().orElse(SimClock.START_MILLIS);
    }

    /** Compares repeatedly, because values keep expiring and weak writes keep spreading. */
    private void awaitArchiveEqualsStore(Ring ring, List<SimMachine> serving) {
        long until = cluster.world.nanos() + CATCH_UP_SECONDS * 1_000 * MILLIS;
        while (cluster.violation().isEmpty()) {
            List<SimOperation> stored = new ArrayList<>();
            IntSupplier left = clients.readAll(ConsistencyLevel.QUORUM, serving, stored::add);
            cluster.await("every key was read", () -> left.getAsInt() == 0, clients::lastFailure);
            cluster.world.runForMillis(RPO.toMillis());
            Optional<String> difference = difference(ring, stored);
            if (difference.isEmpty()) {
                return;
            }
            if (cluster.world.nanos() > until) {
                cluster.reportViolation(difference.get());
            }
        }
    }

    private Optional<String> difference(Ring ring, List<SimOperation> stored) {
        // The nodes' clocks may differ by more than the RPO.
        Map<Integer, RecoveryPoint> points = find(ring, latestMillis(), Duration.ofSeconds(5));
        if (points.size() < ring.partitions()) {
            return Optional.of("only partitions " + points.keySet() + " have a recent recovery point");
        }
        Map<String, SimOperation> restored = new HashMap<>();
        points.values().forEach(point -> restore(ring, point).forEach(read -> restored.put(read.key, read)));
        return stored.stream()
                .filter(read -> KeyKind.of(read.key) != KeyKind.SET
                        && !Objects.equals(
                                read.register(),
                                Objects.requireNonNull(restored.get(read.key)).register()))
                .findFirst()
                .map(read -> "the archive has "
                        + Objects.requireNonNull(restored.get(read.key)).names() + ", but " + read.describe());
    }

    /** The points that a restore uses by default. */
    private Collection<RecoveryPoint> findWhole(Ring ring, long millis) {
        try {
            return new PointSearch(archive, ring.clusterId())
                    .restorableUntil(millis, millis - RPO.toMillis(), RPO.toMillis())
                    .values();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Map<Integer, RecoveryPoint> find(Ring ring, long millis, Duration rpo) {
        try {
            return new PointSearch(archive, ring.clusterId())
                    .lastUntil(millis, millis - rpo.toMillis(), rpo.toMillis());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the newest restored version of each of the partition's keys, as a read. */
    private List<SimOperation> restore(Ring ring, RecoveryPoint point) {
        Map<String, Sibling> newest = new HashMap<>();
        try {
            BackupScript.read(archive, point, (key, record) -> {
                if (Hlc.millis(record.greatestHlc()) > point.endMillis()) {
                    cluster.reportViolation(point + " has a later version of " + key);
                }
                newest.merge(
                        key.toString(),
                        record.siblings().getFirst(),
                        BinaryOperator.maxBy(Comparator.comparing(Sibling::dot)));
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return clients.keys().stream()
                .filter(key -> ring.partitionOf(Key.of(key).bytes()) == point.partition())
                .map(key -> asRead(key, newest.get(key), point))
                .toList();
    }

    private SimOperation asRead(String key, @Nullable Sibling version, RecoveryPoint point) {
        SimOperation.Request request =
                new SimOperation.Request(key, Action.get(), ConsistencyLevel.QUORUM, new byte[0], 0);
        long invoked = Objects.requireNonNull(beginNanos.get(new Moment(point.partition(), point.beginMillis())));
        SimOperation read = new SimOperation(1_000_000 + ++reads, "restore/" + reads, request, invoked);
        // A cut ends at a time of the nodes' clocks, which may be at any real time.
        read.completed = point.isCut()
                ? nanos()
                : Objects.requireNonNull(endNanos.get(new Moment(point.partition(), point.endMillis())));
        read.outcome = new Outcome.Read(
                version == null || !version.isLive(point.endMillis())
                        ? List.of()
                        : List.of(new Outcome.Version(version.dot().hlc(), version.value(), false)),
                new byte[0],
                new Outcome.ServingInfo("", ConsistencyLevel.QUORUM, 0, 0));
        cluster.trace.log("archive", () -> point + ": " + read.describe());
        return read;
    }
}
