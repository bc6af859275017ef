package io.kvcluster.client;

import io.kvcluster.security.Credentials;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.MountedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the files of a credentials directory and detects changes. Not thread-safe. */
final class CredentialFiles {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialFiles.class);

    private final String place;
    private final Source source;
    private Map<String, String> files;
    private Credentials credentials;
    private String reportedProblem = "";

    interface Source {
        Map<String, String> read() throws IOException;
    }

    /** @throws IllegalArgumentException if the directory is unreadable or invalid */
    CredentialFiles(Path directory) {
        this(directory.toString(), () -> MountedFiles.read(directory, Credentials.FILES));
    }

    /** @param place names the source in messages */
    CredentialFiles(String place, Source source) {
        this.place = place;
        this.source = source;
        try {
            this.files = source.read();
            this.credentials = parse(files);
        } catch (IOException | InvalidSecurityFileException e) {
            throw new IllegalArgumentException(
                    "cannot use the credentials in " + place + ": " + e.getMessage()
                            + "; kubectl kv login writes a valid directory",
                    e);
        }
    }

    Credentials credentials() {
        return credentials;
    }

    /** Returns the new credentials if the files have changed and are valid. Logs each problem once. Blocks. */
    Optional<Credentials> readChange() {
        try {
            Map<String, String> read = source.read();
            boolean changed = !read.equals(files);
            if (changed) {
                Credentials next = parse(read);
                requireComplete(next);
                files = read;
                credentials = next;
            }
            reportedProblem = "";
            return changed ? Optional.of(credentials) : Optional.empty();
        } catch (IOException | InvalidSecurityFileException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(reportedProblem)) {
                reportedProblem = problem;
                LOG.warn("cannot reload the credentials in {}; the previous ones remain in use: {}", place, problem);
            }
            return Optional.empty();
        }
    }

    private static Credentials parse(Map<String, String> files) throws InvalidSecurityFileException {
        Credentials parsed = Credentials.parse(files);
        if (parsed.certificate().isPresent()) {
            parsed.certificate().get().requireValidAt(Credentials.CERTIFICATE, Instant.now());
        }
        return parsed;
    }

    /** A file that is deleted during its replacement must not make the client anonymous or trust public CAs. */
    private void requireComplete(Credentials next) throws InvalidSecurityFileException {
        if (next.trust().isEmpty() && !credentials.trust().isEmpty()) {
            throw new InvalidSecurityFileException(Credentials.CA, "is missing");
        }
        if (hasIdentity(credentials) && !hasIdentity(next)) {
            throw new InvalidSecurityFileException(
                    credentials.token().isPresent() ? Credentials.TOKEN : Credentials.CERTIFICATE, "is missing");
        }
    }

    private static boolean hasIdentity(Credentials credentials) {
        return credentials.token().isPresent() || credentials.certificate().isPresent();
    }
}
