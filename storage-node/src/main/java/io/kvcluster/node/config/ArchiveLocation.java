package io.kvcluster.node.config;

import io.kvcluster.node.archive.DirectoryArchive;
import io.kvcluster.node.archive.s3.S3Archive;
import io.kvcluster.node.archive.s3.S3Bucket;
import io.kvcluster.node.seams.Archive;
import java.nio.file.Path;
import java.util.Optional;

/** The directory or bucket of an archive. */
public sealed interface ArchiveLocation {
    /** Does no I/O and never fails, so that an unavailable archive cannot keep a node from starting. */
    Archive open();

    record Directory(Path path) implements ArchiveLocation {
        @Override
        public Archive open() {
            return new DirectoryArchive(path);
        }
    }

    record S3(S3Bucket bucket) implements ArchiveLocation {
        @Override
        public Archive open() {
            return new S3Archive(bucket);
        }
    }

    /** Reads the variables whose names start with the group, such as KV_BACKUP. */
    static Optional<ArchiveLocation> read(Variables read, String group) {
        Path directory = read.path(group + "_DIR");
        Optional<S3Bucket> bucket = new S3Variables(read, group).bucket();
        if (directory != null && bucket.isPresent()) {
            read.reject(group + "_DIR", "it cannot be combined with " + group + "_S3_BUCKET");
        }
        return directory == null ? bucket.map(S3::new) : Optional.of(new Directory(directory));
    }
}
