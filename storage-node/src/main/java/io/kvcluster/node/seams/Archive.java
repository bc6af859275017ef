package io.kvcluster.node.seams;

import java.io.IOException;
import java.util.List;

/**
 * The object store that holds backups. Names consist of segments separated by slashes. All methods block and are
 * thread-safe.
 */
public interface Archive {
    /** Stores the object atomically and durably. A name is used again only to repeat a failed call with the same content. */
    void put(String name, byte[] content) throws IOException;

    /**
     * Returns a range of the object, which is shorter if the object ends earlier.
     *
     * @throws java.nio.file.NoSuchFileException if the object does not exist
     */
    byte[] get(String name, long offset, int length) throws IOException;

    /** Returns the names of the objects directly in the folder that sort after the given name, in ascending order. */
    List<String> list(String folder, String after) throws IOException;
}
