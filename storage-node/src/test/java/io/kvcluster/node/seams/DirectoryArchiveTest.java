package io.kvcluster.node.seams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryArchiveTest {
    private static final byte[] CONTENT = {1, 2, 3};

    @TempDir
    private Path root;

    @Test
    void storesListsAndReadsRanges() throws IOException {
        Archive archive = new DirectoryArchive(root);
        for (String name : List.of("c/log/2", "c/log/1", "c/log/3", "c/log/folder/4")) {
            archive.put(name, CONTENT);
        }
        Files.write(root.resolve("c/log/5.interrupted.tmp"), CONTENT);

        assertThat(archive.list("c/log", "c/log/1"))
                .extracting(Archive.Entry::name)
                .containsExactly("c/log/2", "c/log/3");
        assertThat(archive.list("other", "")).isEmpty();
        assertThat(archive.get("c/log/1", 1, 1)).containsExactly(2);
        assertThat(archive.get("c/log/1", 1, 100)).containsExactly(2, 3);
        assertThatThrownBy(() -> archive.get("c/log/9", 0, 1)).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void aMissingDirectoryIsAnErrorAndNotAnEmptyArchive() {
        Archive archive = new DirectoryArchive(root.resolve("unmounted"));

        assertThatThrownBy(() -> archive.list("c/log", "")).hasMessageContaining("does not exist");
        assertThatThrownBy(() -> archive.put("c/log/1", CONTENT)).hasMessageContaining("does not exist");
    }

    @Test
    void aNameCannotLeaveTheDirectory() throws IOException {
        Archive archive = new DirectoryArchive(Files.createDirectory(root.resolve("archive")));

        assertThatThrownBy(() -> archive.put("../outside", CONTENT)).hasMessageContaining("outside the archive");
        assertThat(root.resolve("outside")).doesNotExist();
    }
}
