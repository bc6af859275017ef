package io.kvcluster.node.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.ArchiveContract;
import io.kvcluster.node.seams.ArchiveDeniedException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryArchiveTest extends ArchiveContract {
    private Path root;
    private Archive archive;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        root = Files.createDirectory(directory.resolve("archive"));
        archive = new DirectoryArchive(root);
    }

    @Override
    protected Archive archive() {
        return archive;
    }

    @Test
    void aMissingDirectoryIsAnErrorAndNotAnEmptyArchive() throws IOException {
        Files.delete(root);

        assertThat(everyRequest(archive))
                .allSatisfy(request -> assertThatThrownBy(request)
                        .isExactlyInstanceOf(IOException.class)
                        .hasMessageContainingAll(root + " does not exist", "mounted"));
        assertThat(root).doesNotExist();
    }

    @Test
    void aNameCannotLeaveTheDirectory() {
        assertThatThrownBy(() -> archive.put("../outside", CONTENT)).hasMessageContaining("outside the archive");
        assertThatThrownBy(() -> archive.get("c/\0", 0, 1)).isExactlyInstanceOf(IOException.class);
        assertThat(root.resolveSibling("outside")).doesNotExist();
    }

    @Test
    void filesOfTheFileSystemAndUnfinishedObjectsAreNotListed() throws IOException {
        archive.put("c/log/1", CONTENT);
        Files.createDirectory(root.resolve("lost+found"));
        Files.createDirectory(root.resolve(".snapshot"));
        Files.write(root.resolve("c/log/.nfs0001"), CONTENT);
        Files.write(root.resolve("c/log/2.interrupted.tmp"), CONTENT);

        assertThat(archive.folders("")).containsExactly("c");
        assertThat(archive.list("c/log", "")).containsExactly(new Archive.Entry("c/log/1", 3));
    }

    @Test
    void aFileThatCannotBeExaminedFailsTheListing() throws IOException {
        archive.put("c/log/1", CONTENT);
        Files.createSymbolicLink(root.resolve("c/log/2"), root.resolve("c/log/2"));

        assertThatThrownBy(() -> archive.list("c/log", "")).hasMessageStartingWith("cannot list");
    }

    @Test
    void onlyAbandonedTemporaryFilesAreDeleted() throws IOException {
        Path log = Files.createDirectories(root.resolve("c/log"));
        FileTime old = FileTime.from(Instant.now().minus(Duration.ofHours(2)));
        Path abandoned = Files.setLastModifiedTime(Files.write(log.resolve("1.killed.tmp"), CONTENT), old);
        Path object = Files.setLastModifiedTime(Files.write(log.resolve("2"), CONTENT), old);
        Path inProgress = Files.write(log.resolve("3.running.tmp"), CONTENT);

        archive.put("c/log/4", CONTENT);

        assertThat(abandoned).doesNotExist();
        assertThat(object).exists();
        assertThat(inProgress).exists();
    }

    @Test
    void anAbandonedTemporaryFileDoesNotKeepItsFolder() throws IOException {
        Path hour = Files.createDirectories(root.resolve("c/log/1"));
        Files.write(hour.resolve("object"), CONTENT);
        Files.setLastModifiedTime(Files.write(hour.resolve("killed.tmp"), CONTENT), FileTime.fromMillis(0));

        archive.delete("c/log/1/object");

        assertThat(root).isEmptyDirectory();
    }

    @Test
    void foldersGetThePermissionsOfTheArchiveDespiteTheUmask() throws IOException {
        Files.setAttribute(Files.createDirectory(root.resolve("c")), "unix:mode", Integer.parseInt("700", 8));
        Files.setAttribute(root, "unix:mode", Integer.parseInt("2777", 8));

        archive.put("c/log/1", CONTENT);

        assertThat(Stream.of("c", "c/log"))
                .allSatisfy(folder -> assertThat(
                                Integer.toOctalString((int) Files.getAttribute(root.resolve(folder), "unix:mode")))
                        .endsWith("2777"));
    }

    @Test
    void fileSystemErrorsNameTheirRemedy() {
        assertThat(explain(new AccessDeniedException("x")))
                .isInstanceOf(ArchiveDeniedException.class)
                .hasMessageContaining("fsGroup");
        assertThat(explain(new FileSystemException("x", null, "Read-only file system")))
                .isInstanceOf(ArchiveDeniedException.class)
                .hasMessageContaining("read-only");
        assertThat(explain(new IOException("No space left on device")))
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContaining("is full");
        assertThat(explain(new NoSuchFileException("x"))).isExactlyInstanceOf(IOException.class);
        assertThat(explain(new IOException("Stale file handle")))
                .hasMessage("cannot write /backup/x: Stale file handle. Check the volume");
    }

    private static Throwable explain(IOException failure) {
        return DirectoryFailure.explain("write", Path.of("/backup/x"), failure);
    }
}
