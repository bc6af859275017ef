package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.MemoryArchive;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The committed archive of format 1, and its contents. Every later release must restore it, so never write it again. {@link #main} writes
 * the sample of a new format.
 */
final class SampleArchive {
    static final String BACKUP = "sample";
    static final long TTL_MILLIS = Duration.ofDays(30).toMillis();
    private static final int FILLERS = 40;

    static final Map<String, String> AT_BACKUP = contents(Map.of(
            "kept",
            "in a snapshot",
            "overwritten",
            "in the log",
            "owned",
            "written again",
            "expiring",
            "for 30 days",
            "deleted-later",
            "in the backup"));
    static final Map<String, String> LATEST = contents(Map.of(
            "kept",
            "in a snapshot",
            "overwritten",
            "after the backup",
            "owned",
            "written again",
            "expiring",
            "for 30 days"));
    static final List<String> KEYS = Stream.concat(AT_BACKUP.keySet().stream(), Stream.of("deleted", "expired"))
            .toList();

    private SampleArchive() {}

    private static Map<String, String> contents(Map<String, String> named) {
        Map<String, String> all = new TreeMap<>(named);
        IntStream.range(0, FILLERS).forEach(i -> all.put("filler-" + i, "value " + i));
        return all;
    }

    static MemoryArchive load() {
        return load("/archive-format-1.zip");
    }

    static MemoryArchive load(String resource) {
        MemoryArchive archive = new MemoryArchive();
        try (ZipInputStream zip =
                new ZipInputStream(Objects.requireNonNull(SampleArchive.class.getResourceAsStream(resource)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                archive.put(entry.getName(), zip.readAllBytes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return archive;
    }

    /** Writes a sample in the current format to the given file. */
    public static void main(String[] args) throws IOException {
        BackupScript backup = new BackupScript(Duration.ofDays(1));
        WatchScript cluster = backup.cluster;
        SimMachine node = cluster.replicas.getFirst();
        IntStream.range(0, FILLERS).forEach(i -> cluster.put(Key.of("filler-" + i), "value " + i));
        Stream.of("kept", "overwritten", "deleted").forEach(key -> cluster.put(Key.of(key), "in a snapshot"));
        backup.restartWithEmptyArchive();

        cluster.put(Key.of("overwritten"), "in the log");
        cluster.put(Key.of("deleted-later"), "in the backup");
        cluster.delete(Key.of("deleted"));
        cluster.putWithTtl(Key.of("expiring"), "for 30 days", TTL_MILLIS, ConsistencyLevel.QUORUM);
        cluster.putWithTtl(Key.of("expired"), "for a minute", 60_000, ConsistencyLevel.QUORUM);
        cluster.put(node, Key.of("owned"), "by Raft", ConsistencyLevel.STRONG);
        cluster.runForMillis(300);
        StrongScript.applied(cluster.script.delete(node, Key.of("owned"), ConsistencyLevel.STRONG));
        cluster.runForMillis(300);
        cluster.put(node, Key.of("owned"), "written again", ConsistencyLevel.STRONG);
        assertThat(backup.complete(BACKUP, 0).hasCompleted()).isTrue();

        cluster.put(Key.of("overwritten"), "after the backup");
        cluster.delete(Key.of("deleted-later"));
        cluster.runForMillis(1_000);
        zip(backup.archive.objects(), Path.of(args[0]));
    }

    private static void zip(Map<String, byte[]> objects, Path file) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            for (Map.Entry<String, byte[]> object : objects.entrySet()) {
                zip.putNextEntry(new ZipEntry(object.getKey()));
                zip.write(object.getValue());
            }
        }
    }
}
