package io.kvcluster.node.archive;

import io.kvcluster.node.seams.ArchiveDeniedException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;

/** Turns a file system error of a {@link DirectoryArchive} into one that names the cause and the remedy. */
final class DirectoryFailure {
    private DirectoryFailure() {}

    /** Java reports most errors only as the text of the operating system. An unknown text is passed on. */
    static IOException explain(String verb, Path path, IOException failure) {
        String reason = Objects.requireNonNullElse(
                failure instanceof FileSystemException onFile ? onFile.getReason() : failure.getMessage(),
                failure.getClass().getSimpleName());
        String start = "cannot " + verb + " " + path + ": ";
        if (failure instanceof AccessDeniedException
                || reason.contains("Permission denied")
                || reason.contains("Operation not permitted")) {
            return new ArchiveDeniedException(
                    start + "permission denied. Give the pod's user or fsGroup access to the volume", failure);
        }
        if (reason.contains("Read-only file system")) {
            return new ArchiveDeniedException(
                    start + "the volume is read-only. Mount or export it with write access", failure);
        }
        if (reason.contains("No space left") || reason.contains("uota exceeded")) {
            return new IOException(
                    start
                            + "the volume is full. Expand it; a shorter spec.backup.retention frees only objects older than 48 hours",
                    failure);
        }
        return new IOException(start + reason + ". Check the volume", failure);
    }
}
