package io.kvcluster.client.cli.undo;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;

/**
 * Remembers the time that a relative {@code --time} meant, until the undo has finished. Otherwise a repetition of the command would
 * choose a later time, which may be after the mistake.
 */
record InterruptedUndo(Path file) {
    private static final Duration MAX_AGE = Duration.ofHours(1);

    static InterruptedUndo of(String clusterId, ByteString key, boolean prefix) {
        String state = System.getenv().getOrDefault("XDG_STATE_HOME", "");
        Path directory = state.isEmpty() ? Path.of(System.getProperty("user.home"), ".local", "state") : Path.of(state);
        String name = Hashing.murmur3_128()
                .newHasher()
                .putString(clusterId, StandardCharsets.UTF_8)
                .putBoolean(prefix)
                .putBytes(key.toByteArray())
                .hash()
                .toString();
        return new InterruptedUndo(directory.resolve("kvcluster").resolve("undo-" + name));
    }

    /**
     * Returns the time of an unfinished undo with the same option.
     *
     * @throws IOException once, if that undo is so old that the user may mean a new one
     */
    Optional<Instant> timeOf(String option, Instant now) throws IOException {
        List<String> lines = Files.isRegularFile(file) ? Files.readAllLines(file) : List.of();
        if (lines.size() != 2 || !lines.getFirst().equals(option)) {
            return Optional.empty();
        }
        if (Files.getLastModifiedTime(file).toInstant().isBefore(now.minus(MAX_AGE))) {
            Files.delete(file);
            throw new IOException(
                    "the same undo was started more than an hour ago and did not finish. To finish it, use --time "
                            + lines.getLast() + ". To start a new one, repeat this command");
        }
        try {
            return Optional.of(Instant.parse(lines.getLast()));
        } catch (DateTimeParseException _) {
            return Optional.empty(); // The command was killed while it wrote the file, before it changed a key.
        }
    }

    /** Returns false if the file cannot be written, as in a container with a read-only file system. */
    boolean tryBegin(String option, Instant time) {
        try {
            Files.createDirectories(file.resolveSibling(""));
            Files.write(file, List.of(option, time.toString()));
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    void finish() throws IOException {
        if (Files.exists(file)) { // On a read-only file system, deleting even a missing file fails.
            Files.deleteIfExists(file);
        }
    }
}
