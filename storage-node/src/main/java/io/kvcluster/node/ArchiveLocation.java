package io.kvcluster.node;

import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.seams.DirectoryArchive;
import java.nio.file.Path;
import java.util.Optional;

/** The directory or bucket of an archive. */
sealed interface ArchiveLocation {
    /** Does no I/O and never fails, so that an unavailable archive cannot keep a node from starting. */
    Archive open();

    record Directory(Path path) implements ArchiveLocation {
        @Override
        public Archive open() {
            return new DirectoryArchive(path);
        }
    }

    /** @param group the common beginning of the variables' names */
    static Optional<ArchiveLocation> read(Variables read, String group) {
        return Optional.ofNullable(read.path(group + "_DIR")).map(Directory::new);
    }
}
