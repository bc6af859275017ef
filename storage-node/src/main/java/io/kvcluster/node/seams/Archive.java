package io.kvcluster.node.seams;

import java.io.IOException;
import java.util.List;

/**
 * The object store that holds backups. Names consist of segments separated by slashes. All methods block and are
 * thread-safe. They throw {@link ArchiveDeniedException} if access is refused.
 */
public interface Archive {
    /** An object with its full name. */
    record Entry(String name, long bytes) {}

    /** Stores the object atomically and durably. A name is used again only to repeat a failed call with the same content. */
    void put(String name, byte[] content) throws IOException;

    /**
     * Returns a range of the object, which is shorter if the object ends earlier.
     *
     * @throws java.nio.file.NoSuchFileException if the object does not exist
     */
    byte[] get(String name, long offset, int length) throws IOException;

    /** Returns the objects directly in the folder whose names sort after the given one, in ascending order. */
    List<Entry> list(String folder, String after) throws IOException;

    /** Returns the full names of the folders directly in the parent, in ascending order. The top level is "". */
    List<String> folders(String parent) throws IOException;

    /** Succeeds if the object does not exist. */
    void delete(String name) throws IOException;
}
