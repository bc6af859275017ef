package io.kvcluster.client.cli.common;

import io.kvcluster.security.Credentials;
import io.kvcluster.security.MountedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/** Writes a credentials directory that only its owner can read. */
public record CredentialDirectory(Path path) {
    private static final List<String> IDENTITY = List.of(Credentials.TOKEN, Credentials.CERTIFICATE, Credentials.KEY);

    /** Replaces each file atomically, because running clients reload the directory. Other files remain. */
    public void write(Map<String, String> files) throws IOException {
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw new IOException(path + " is not a directory");
        }
        if (!Files.isDirectory(path)) {
            Files.createDirectories(
                    path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        for (Map.Entry<String, String> file : files.entrySet()) {
            Path next = Files.createTempFile(
                    path,
                    ".",
                    ".new",
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            try {
                Files.writeString(next, file.getValue());
                Files.move(next, path.resolve(file.getKey()), StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(next);
            }
        }
    }

    /**
     * Writes files that include an identity, and removes the previous identity.
     *
     * @param force whether a different identity, which may have no other copy, may be overwritten
     */
    public void writeWithIdentity(Map<String, String> files, boolean force) throws IOException {
        if (!force && Files.isDirectory(path)) {
            for (Map.Entry<String, String> old :
                    MountedFiles.read(path, IDENTITY).entrySet()) {
                if (!old.getValue()
                        .strip()
                        .equals(files.getOrDefault(old.getKey(), "").strip())) {
                    throw new IOException(path.resolve(old.getKey())
                            + " has other credentials; choose another --directory, or add --force to replace them");
                }
            }
        }
        write(files);
        for (String name : IDENTITY) {
            if (!files.containsKey(name)) {
                Files.deleteIfExists(path.resolve(name));
            }
        }
    }
}
