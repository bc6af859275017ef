package io.kvcluster.e2e.testbed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Gives the nodes of local mode equal shares of the CPU, as Kubernetes does for pods with equal requests. Otherwise, the
 * kernel shares the CPU among threads, and the clients' many threads starve a node that has one event loop.
 *
 * <p>Each node starts its own session, which Linux schedules as one autogroup. This needs no privileges.
 */
final class CpuShares {
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    private CpuShares() {}

    /** Returns the program that starts nodes. With {@code e2e.local.equalCpuShares=true}, it is a new script in this directory. */
    static Path java(Path directory) throws IOException {
        if (!Settings.text("local.equalCpuShares").orElse("false").equals("true")) {
            return JAVA;
        }
        Path script = Files.createDirectories(directory).resolve("java").toAbsolutePath();
        Files.writeString(script, "#!/bin/sh\nexec setsid '" + JAVA + "' \"$@\"\n");
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
