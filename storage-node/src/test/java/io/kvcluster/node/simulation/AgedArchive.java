package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.backup.Archiver;
import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.backup.BackupSettings;
import io.kvcluster.node.backup.Retention;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.link.LinkSettings;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.proto.backup.ArchiveStatus;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.RetentionReport;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * Lets three simulated nodes archive for days, for {@code make bench-archive-age}. Their wall clocks skip the time between two log objects,
 * so the archive has as many objects as a real one, with fewer recovery points in each.
 */
final class AgedArchive implements BackupEvents {
    private static final int PARTITIONS = 64;
    private static final int KEYS = 100_000;
    private static final int WRITES_IN_FLIGHT = 200;
    private static final Duration RPO = Duration.ofSeconds(30);
    private static final Duration SEAL_INTERVAL = RPO.dividedBy(3);
    private static final Duration ROUND = Duration.ofMillis(20);
    private static final Duration WRITE_INTERVAL = Duration.ofMinutes(15);
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration WINDOW = Duration.ofDays(7);

    private final MemoryArchive archive = new MemoryArchive();
    private final Properties contents = new Properties();
    private final Random random = new Random(1);
    private final BitSet completedRounds = new BitSet();
    private final MoveScript script;

    private AgedArchive() {
        SimRun run = new SimRun(1, false);
        run.sizeFactor = 32;
        run.startMillis = System.currentTimeMillis() - 2 * DAY.toMillis();
        BackupSettings settings = new BackupSettings(RPO, ROUND, 12 << 20, 20 << 20, DAY, 16 << 20, DAY);
        script = LinkScript.start(
                NodeSetup.DEFAULT
                        .with(new Archiver.Target(archive, "bench", settings, this))
                        .at(new Site(new SimWan(run, LinkSettings.DEFAULT), "aged").withPartitions(PARTITIONS)),
                3);
        script.cluster.machines.forEach(machine -> machine.disk.capacity(1L << 30));
    }

    /** Writes the archives for the restore benchmark to the given directory. Without an argument, measures retention. */
    public static void main(String[] args) throws IOException {
        if (args.length == 0) {
            new AgedArchive().measureRetention();
        } else {
            new AgedArchive().export(Files.createDirectories(Path.of(args[0])));
        }
    }

    private void measureRetention() throws IOException {
        System.out.println("| day | objects | GET requests | deleted objects |\n|---|---|---|---|");
        awaitSnapshots();
        for (int day = 1; day <= WINDOW.toDays() + 3; day++) {
            age(DAY);
            int objects = archive.objects().size();
            long before = archive.gets();
            RetentionReport report = new Retention(
                            archive,
                            script.ring().clusterId(),
                            PARTITIONS,
                            WINDOW,
                            LinkScript.first(script).clock.wallMillis())
                    .run(List.of(), () -> false);
            assertThat(report.getDeferred()).isEmpty();
            System.out.printf(
                    "| %d | %,d | %,d | %,d |%n", day, objects, archive.gets() - before, report.getDeletedObjects());
        }
    }

    private void export(Path directory) throws IOException {

        for (int first = 0; first < KEYS; first += WRITES_IN_FLIGHT) {
            write(IntStream.range(first, first + WRITES_IN_FLIGHT));
        }
        script.cluster.machines.forEach(SimMachine::kill);
        archive.objects().clear();

        LinkScript.restart(script);
        awaitSnapshots();
        save(directory, "fresh");

        long snapshots = snapshotObjects();
        for (long left = DAY.dividedBy(WRITE_INTERVAL) - 2; left > 0; left--) {
            age(WRITE_INTERVAL);
            // A heartbeat that is in flight while the clocks skip looks like clock skew, which the next ones correct.
            script.cluster.world.runForMillis(1_000);
            write(random.ints(0, KEYS).distinct().limit(WRITES_IN_FLIGHT));
        }
        // The chains are longest just before a shortcut.
        long most = 0;
        Map<String, byte[]> longest = Map.of();
        for (int seal = 0; seal < 32; seal++) {
            age(SEAL_INTERVAL);
            long requests = planningRequests();
            if (requests > most) {
                most = requests;
                longest = Map.copyOf(archive.objects());
            }
        }
        archive.objects().keySet().retainAll(longest.keySet());
        assertThat(snapshotObjects()).as("no snapshot was renewed").isEqualTo(snapshots);
        save(directory, "day-old");
    }

    private long snapshotObjects() {
        return archive.objects().keySet().stream()
                .filter(name -> !name.contains("/log/"))
                .count();
    }

    private long planningRequests() throws IOException {
        long before = archive.gets();
        RestoreScript.plan(
                archive,
                PlanRestoreRequest.newBuilder().setClusterId(script.ring().clusterId()));
        return archive.gets() - before;
    }

    private void save(Path directory, String name) throws IOException {
        SampleArchive.zip(archive.objects(), directory.resolve(name + ".zip"));
        try (Writer out = Files.newBufferedWriter(directory.resolve(name + ".properties"))) {
            contents.store(out, null);
        }
        System.out.printf(
                "The %s archive has %,d objects, and planning reads %,d.%n",
                name, archive.objects().size(), planningRequests());
    }

    private void awaitSnapshots() {
        script.await(
                "every partition is archived",
                () -> StatusCheck.reports(script)
                                .mapToInt(ArchiveStatus::getCurrentCount)
                                .sum()
                        == PARTITIONS);
    }

    private void write(IntStream numbers) {
        List<AtomicReference<Outcome>> outcomes = numbers.mapToObj(number -> {
                    byte[] bytes = new byte[64];
                    random.nextBytes(bytes);
                    String key = "order/" + number;
                    String value = HexFormat.of().formatHex(bytes);
                    contents.setProperty(key, value);
                    return script.putAsync(script.cluster.anyMachine(), Key.of(key), value, ConsistencyLevel.ALL);
                })
                .toList();
        script.await("the writes end", () -> outcomes.stream().allMatch(outcome -> outcome.get() != null));
        outcomes.forEach(outcome -> StrongScript.applied(outcome.get()));
    }

    @Override
    public void roundCompleted(int partition, long endMillis) {
        completedRounds.set(partition);
    }

    private void age(Duration time) {
        for (long left = time.dividedBy(SEAL_INTERVAL); left > 0; left--) {
            long next = LinkScript.first(script).clock.wallMillis() + SEAL_INTERVAL.toMillis();

            completedRounds.clear();
            script.await("every partition completes a round", () -> completedRounds.cardinality() == PARTITIONS);
            for (SimMachine machine : script.cluster.machines) {
                StrongScript.core(machine).backups().archiver().orElseThrow().flush(() -> {});
                machine.clock.offsetMillis(machine.clock.offsetMillis() + next - machine.clock.wallMillis());
            }
        }
        assertThat(script.cluster.violation()).isEmpty();
    }
}
