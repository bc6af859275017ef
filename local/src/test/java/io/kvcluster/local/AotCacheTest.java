package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AotCacheTest {
    @TempDir
    Path folder;

    @Test
    void isStaleWhenAnyProgramFileIsNewer() throws IOException {
        Path cache = folder.resolve("cache");
        Path program = file("program.jar", 1_000);
        Path library = file("library.jar", 1_000);
        assertThat(AotCache.isFresh(cache, List.of(program, library))).isFalse();
        file("cache", 2_000);
        assertThat(AotCache.isFresh(cache, List.of(program, library))).isTrue();
        file("library.jar", 3_000);
        assertThat(AotCache.isFresh(cache, List.of(program, library))).isFalse();
    }

    @Test
    void failedTrainingRunLeavesNoFiles() throws IOException {
        Path cache = folder.resolve("cache");
        assertThat(AotCache.create(cache, (java, data) -> {
                    List<String> command = new ArrayList<>(java);
                    command.addAll(List.of("-cp", folder.toString(), "no.such.Main"));
                    return AotCache.awaitSuccess(new ProcessBuilder(command).start());
                }))
                .isFalse();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void anInterruptKillsTheTrainingRunAndLeavesNoFiles() throws IOException {
        Process training = new ProcessBuilder("cat").start();
        assertThat(AotCache.create(folder.resolve("cache"), (_, _) -> {
                    Thread.currentThread().interrupt();
                    return AotCache.awaitSuccess(training);
                }))
                .isFalse();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(training.isAlive()).isFalse();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void isStaleIfTheProgramWasRebuiltDuringTheTrainingRun() throws IOException {
        Path cache = folder.resolve("cache");
        long later = Files.getLastModifiedTime(folder).toMillis() + 3_600_000;
        assertThat(AotCache.create(cache, (_, directory) -> {
                    Path written = Files.createFile(directory.resolve("cache"));
                    Files.setLastModifiedTime(written, FileTime.fromMillis(later + 1_000));
                    return true;
                }))
                .isTrue();
        assertThat(AotCache.isFresh(cache, List.of(file("program.jar", later)))).isFalse();
    }

    private Path file(String name, long modifiedMillis) throws IOException {
        Path file = folder.resolve(name);
        Files.writeString(file, "x");
        return Files.setLastModifiedTime(file, FileTime.fromMillis(modifiedMillis));
    }
}
