package io.kvcluster.node.seams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The behavior that every {@link Archive} has. */
public abstract class ArchiveContract {
    protected static final byte[] CONTENT = {1, 2, 3};

    /** Returns the same archive throughout a test. It is empty at first. */
    protected abstract Archive archive();

    @Test
    void readsRanges() throws IOException {
        archive().put("c/log/1", CONTENT);

        assertThat(archive().get("c/log/1", 0, 3)).containsExactly(1, 2, 3);
        assertThat(archive().get("c/log/1", 1, 1)).containsExactly(2);
        assertThat(archive().get("c/log/1", 1, 0)).isEmpty();
    }

    @Test
    void aRangeEndsWithTheObject() throws IOException {
        archive().put("c/log/1", CONTENT);
        archive().put("c/log/empty", new byte[0]);

        assertThat(archive().get("c/log/1", 1, Integer.MAX_VALUE)).containsExactly(2, 3);
        assertThat(archive().get("c/log/1", 3, 1)).isEmpty();
        assertThat(archive().get("c/log/1", 1L << 33, 1)).isEmpty();
        assertThat(archive().get("c/log/empty", 0, 1)).isEmpty();
    }

    @Test
    void storesAnObjectOfTheLargestSize() throws IOException {
        byte[] content = new byte[16 << 20];
        new Random(1).nextBytes(content);

        archive().put("c/snapshots/0/1.0", content);

        assertThat(Arrays.mismatch(archive().get("c/snapshots/0/1.0", 0, content.length), content))
                .isEqualTo(-1);
    }

    @Test
    void aMissingObjectCannotBeRead() throws IOException {
        archive().put("c/log/1", CONTENT);

        assertThatThrownBy(() -> archive().get("c/log/2", 0, 1)).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> archive().get("other/log/1", 0, 0)).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void aPutCanBeRepeated() throws IOException {
        archive().put("c/log/1", CONTENT);
        archive().put("c/log/1", CONTENT);

        assertThat(archive().list("c/log", "")).containsExactly(new Archive.Entry("c/log/1", 3));
    }

    @Test
    void listsTheObjectsOfOneFolderAfterAName() throws IOException {
        put(
                "c/log/3",
                "c/log/1",
                "c/log/2.0",
                "c/log/2",
                "c/log/2a/1",
                "c/log/2b/1",
                "c/log/2c/1",
                "c/log/2c0",
                "c/logs/1",
                "c/cluster");

        assertThat(names("c/log", "")).containsExactly("c/log/1", "c/log/2", "c/log/2.0", "c/log/2c0", "c/log/3");
        assertThat(names("c/log", "c/log/2")).containsExactly("c/log/2.0", "c/log/2c0", "c/log/3");
        assertThat(names("c/log", "c/log/25")).containsExactly("c/log/2c0", "c/log/3");
        assertThat(names("c/log", "a")).hasSize(5);
        assertThat(names("c/log", "c/log/3")).isEmpty();
        assertThat(names("c/log", "d")).isEmpty();
        assertThat(names("c", "")).containsExactly("c/cluster");
        assertThat(names("other", "")).isEmpty();
    }

    @Test
    void listsTheFoldersOfOneParent() throws IOException {
        assertThat(archive().folders("")).isEmpty();

        put("e/log/1", "a/log/1/x", "a/log/2/x", "a/log/2/y", "a/log/3", "d/cluster", "b/snapshots/0/1", "c/log/1");

        assertThat(archive().folders("")).containsExactly("a", "b", "c", "d", "e");
        assertThat(archive().folders("a/log")).containsExactly("a/log/1", "a/log/2");
        assertThat(archive().folders("other")).isEmpty();
    }

    @Test
    void aFolderDisappearsWithItsLastObject() throws IOException {
        put("c/log/1/x", "c/log/2/x", "d/log/1/x");

        archive().delete("c/log/1/x");
        archive().delete("d/log/1/x");
        assertThat(archive().folders("c/log")).containsExactly("c/log/2");
        assertThat(archive().folders("")).containsExactly("c");

        put("d/log/1/y");
        assertThat(names("d/log/1", "")).containsExactly("d/log/1/y");
    }

    @Test
    void aDeleteIsIdempotent() throws IOException {
        put("c/log/1", "c/log/2");

        archive().delete("c/log/1");
        archive().delete("c/log/1");
        archive().delete("other/log/1");

        assertThat(names("c/log", "")).containsExactly("c/log/2");
        assertThatThrownBy(() -> archive().get("c/log/1", 0, 1)).isInstanceOf(NoSuchFileException.class);
    }

    /** Returns one call of each method of the archive. */
    public static List<ThrowingCallable> everyRequest(Archive archive) {
        return List.of(
                () -> archive.put("c/log/1", CONTENT),
                () -> archive.get("c/log/1", 0, 1),
                () -> archive.list("c/log", ""),
                () -> archive.folders(""),
                () -> archive.delete("c/log/1"));
    }

    private void put(String... names) throws IOException {
        for (String name : names) {
            archive().put(name, CONTENT);
        }
    }

    private List<String> names(String folder, String after) throws IOException {
        return archive().list(folder, after).stream().map(Archive.Entry::name).toList();
    }
}
