package io.kvcluster.node.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import com.google.common.primitives.Ints;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Truncating a mapped file raises SIGBUS like an unreadable sector. That can crash a JVM, so a child process does it. */
class UnreadableRunTest {
    private static final int ROWS = 5_000;
    private static final int WARM_UP_CALLS = 50_000;
    private static final int READABLE_BYTES = 4_096;

    @Test
    @Tag("tier2")
    void everyAccessFailsWithTheNameOfTheFile(@TempDir Path directory) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:-CreateCoredumpOnCrash",
                        "-Xbatch",
                        "-cp",
                        System.getProperty("java.class.path"),
                        UnreadableRunTest.class.getName())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(child.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            child.destroyForcibly();
        }
        for (String access : List.of("open", "filter", "merge", "scan", "prefix", "lookup")) {
            assertThat(Files.readString(output)).contains(access + ": index/1.sst is damaged or unreadable");
        }
        assertThat(child.exitValue()).isZero();
    }

    public static void main(String[] args) throws Exception {
        Files.createDirectories(Path.of(RunDirectory.NAME));
        Disk disk = new FileDisk(Path.of("").toAbsolutePath());
        RunDirectory directory = new RunDirectory(disk, new Environment.Worker() {
            @Override
            public boolean offer(Runnable task) {
                return false;
            }

            @Override
            public void close() {}
        });
        RunWriter writer = new RunWriter(
                directory,
                () -> IntStream.range(0, ROWS)
                        .mapToObj(i -> new Row(Ints.toByteArray(i), new byte[30]))
                        .iterator(),
                false);
        assertThat(writer.step()).isFalse();
        Run run = writer.result().orElseThrow();
        byte[] key = Ints.toByteArray(ROWS / 2);
        byte[] absent = Ints.toByteArray(ROWS);
        Callable<Boolean> compiledLookup = () -> run.get(absent, Row.hash(absent)) != null;
        for (int i = 0; i < WARM_UP_CALLS; i++) {
            compiledLookup.call();
        }
        try (Disk.DiskFile file = disk.open(run.file().name())) {
            Disk.Mapping mapping = file.map();
            file.truncate(READABLE_BYTES);
            printFailure(
                    "open", () -> directory.verify(run.file().name(), run.file().length(), mapping));
            file.truncate(0);
            printFailure("filter", compiledLookup);
        }
        printFailure("merge", () -> Iterators.size(run.verifiedRows()));
        printFailure("scan", () -> Iterators.size(run.from(key, new byte[0])));
        printFailure("prefix", () -> Iterators.size(run.from(key, key)));
        printFailure("lookup", () -> run.get(key, Row.hash(key)) != null);
    }

    private static void printFailure(String access, Callable<?> task) {
        try {
            System.out.println(access + " returned " + task.call());
        } catch (Exception failure) {
            System.out.println(access + ": " + failure.getMessage());
        }
    }
}
