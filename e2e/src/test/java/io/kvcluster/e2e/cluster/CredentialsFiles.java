package io.kvcluster.e2e.cluster;

import io.kvcluster.security.Credentials;
import io.kvcluster.security.InvalidSecurityFileException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/** Reads and writes the files of a credentials directory. */
public final class CredentialsFiles {
    private CredentialsFiles() {}

    public static Credentials parse(Map<String, String> files) {
        try {
            return Credentials.parse(files);
        } catch (InvalidSecurityFileException e) {
            throw new AssertionError("invalid credentials in the files " + files.keySet(), e);
        }
    }

    /** Replaces each file atomically, as the kubelet does, and returns the directory. */
    public static synchronized Path write(Credentials credentials, Path directory) {
        try {
            Files.createDirectories(directory);
            for (Map.Entry<String, String> file : credentials.files().entrySet()) {
                Path written = Files.writeString(directory.resolve(".new"), file.getValue());
                Files.move(written, directory.resolve(file.getKey()), StandardCopyOption.ATOMIC_MOVE);
            }
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException("failed to write credentials to " + directory, e);
        }
    }
}
