package io.kvcluster.local.kubelet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.security.MountedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicDirectoryTest {
    @TempDir
    Path folder;

    @Test
    void replacesAllFilesAndRemovesThePreviousVersion() throws IOException {
        write(Map.of("key", "1", "gone", "1"));
        Path first = folder.resolve("..data").toRealPath();
        write(Map.of("key", "2", "nested/new", "2"));
        assertThat(folder.resolve("key")).isSymbolicLink().hasContent("2");
        assertThat(folder.resolve("nested/new")).hasContent("2");
        assertThat(Files.isSymbolicLink(folder.resolve("gone"))).isFalse();
        assertThat(first).doesNotExist();
        assertThat(MountedFiles.read(folder, List.of("key", "gone"))).isEqualTo(Map.of("key", "2"));
    }

    @Test
    void anInterruptedUpdateChangesNoFile() throws IOException {
        write(Map.of("a", "1", "b", "1"));
        assertThatThrownBy(() -> write(Map.of("a", "2", "b", "2", "b/conflict", "2")))
                .isInstanceOf(IOException.class);
        assertThat(folder.resolve("a")).hasContent("1");
        assertThat(folder.resolve("b")).hasContent("1");
    }

    @Test
    void unchangedFilesKeepTheirVersion() throws IOException {
        write(Map.of("key", "1"));
        Path first = folder.resolve("..data").toRealPath();
        write(Map.of("key", "1"));
        assertThat(folder.resolve("key").toRealPath()).isEqualTo(first.resolve("key"));
    }

    @Test
    void replacesThePlainFilesOfAnEarlierRelease() throws IOException {
        Files.writeString(folder.resolve("key"), "1");
        write(Map.of("key", "2"));
        assertThat(folder.resolve("key")).isSymbolicLink().hasContent("2");
    }

    private void write(Map<String, String> texts) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        texts.forEach((name, text) -> files.put(name, text.getBytes(UTF_8)));
        AtomicDirectory.write(folder, files);
    }
}
