package io.kvcluster.node.seams;

import com.google.common.base.Throwables;
import io.netty.channel.epoll.Epoll;
import io.netty.handler.ssl.OpenSsl;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Loads the bundled native libraries, and explains why one cannot be loaded. All are extracted into Netty's directory. */
@SuppressWarnings("restricted")
public final class NativeLibraries {
    private static final String DIRECTORY_PROPERTY = "io.netty.native.workdir";

    /** Has a message for the user. It is an Error, so that a static initializer does not wrap it. */
    public static final class Unavailable extends LinkageError {
        private static final long serialVersionUID = 1;

        private Unavailable(String feature, Throwable cause) {
            super(explain(feature, cause), cause);
        }
    }

    private NativeLibraries() {}

    /** @throws Unavailable if BoringSSL cannot be loaded */
    public static void requireTls() {
        if (!OpenSsl.isAvailable()) {
            throw new Unavailable("TLS", OpenSsl.unavailabilityCause());
        }
    }

    /** Returns why a node on Linux has to use the JDK's slower sockets, if it has to. */
    public static Optional<String> epollProblem() {
        return Epoll.isAvailable() || !System.getProperty("os.name").equals("Linux")
                ? Optional.empty()
                : Optional.of(explain("epoll", Epoll.unavailabilityCause()));
    }

    /**
     * @param name without the suffix for the architecture
     * @param feature the library's purpose, for the error message
     * @throws Unavailable if the library cannot be loaded
     */
    public static SymbolLookup load(String name, String feature) {
        String architecture = System.getProperty("os.arch");
        String file = System.mapLibraryName(name
                + switch (architecture) {
                    case "amd64", "x86_64" -> "64";
                    case "aarch64" -> "arm64";
                    default -> "-" + architecture;
                });
        try (InputStream library = NativeLibraries.class.getResourceAsStream("/" + file)) {
            if (library == null) {
                throw new UnsatisfiedLinkError(file + " is not bundled");
            }
            Path copy = newFile(file);
            try {
                return open(Files.write(copy, library.readAllBytes()));
            } finally {
                Files.delete(copy);
            }
        } catch (IOException | IllegalArgumentException | UnsatisfiedLinkError failed) {
            throw new Unavailable(feature, failed);
        }
    }

    private static SymbolLookup open(Path library) {
        try {
            return SymbolLookup.libraryLookup(library, Arena.global());
        } catch (IllegalArgumentException withoutReason) {
            System.load(library.toString()); // Fails too, but with the dynamic linker's message.
            throw withoutReason;
        }
    }

    private static Path directory() {
        String chosen = System.getProperty(DIRECTORY_PROPERTY);
        return (chosen == null ? PlatformDependent.tmpdir().toPath() : Path.of(chosen)).toAbsolutePath();
    }

    private static Path newFile(String suffix) throws IOException {
        return Files.createTempFile(Files.createDirectories(directory()), "kvcluster-", suffix);
    }

    private static String explain(String feature, Throwable failure) {
        String start = "cannot load the native library for " + feature;
        Throwable cause = firstCause(failure);
        return directoryProblem(cause)
                .map(problem ->
                        "%s from %s: %s; add -D%s=DIRECTORY to JAVA_OPTS, with a writable directory that allows execution"
                                .formatted(start, directory(), problem, DIRECTORY_PROPERTY))
                .orElseGet(() -> "%s on %s %s: %s; use Linux on amd64 or arm64, with glibc and libstdc++"
                        .formatted(
                                start,
                                System.getProperty("os.name"),
                                System.getProperty("os.arch"),
                                cause.getMessage()));
    }

    /** Netty tries several file names, and attaches the failures as suppressed exceptions. The first is this platform's. */
    private static Throwable firstCause(Throwable failure) {
        boolean isList = failure instanceof IllegalArgumentException && failure.getSuppressed().length > 0;
        return Throwables.getRootCause(isList ? failure.getSuppressed()[0] : failure);
    }

    private static Optional<String> directoryProblem(Throwable cause) {
        Path directory = directory();
        try {
            Path probe = newFile(".probe");
            try {
                if (!probe.toFile().setExecutable(true) || !Files.isExecutable(probe)) {
                    return Optional.of("its file system does not allow execution (noexec)");
                }
            } finally {
                Files.delete(probe);
            }
        } catch (IOException failed) {
            return Optional.of(
                    Files.isDirectory(directory)
                            ? "it is not writable"
                            : "it is not a directory, and cannot be created");
        }
        // The small probe fits where a library does not.
        return String.valueOf(cause.getMessage()).contains("No space left")
                ? Optional.of("its file system is full")
                : Optional.empty();
    }
}
