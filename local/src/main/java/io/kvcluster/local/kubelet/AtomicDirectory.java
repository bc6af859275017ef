package io.kvcluster.local.kubelet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Replaces all files of a directory at once, with the layout of the Kubernetes kubelet. Each file is a symbolic link
 * into {@code ..data}, which links to the directory of the current version. Only the owner can read a version.
 */
public final class AtomicDirectory {
    private static final String DATA = "..data";

    private AtomicDirectory() {}

    /** @param files the content by relative path */
    public static void write(Path directory, Map<String, byte[]> files) throws IOException {
        Path data = Files.createDirectories(directory).resolve(DATA);
        if (!contains(data, files)) {
            Path version = Files.createTempDirectory(directory, "..version-");
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                Path path = version.resolve(file.getKey());
                Files.createDirectories(Objects.requireNonNull(path.getParent()));
                Files.write(path, file.getValue());
            }
            link(data, directory.relativize(version));
        }
        Set<Path> current = new HashSet<>(Set.of(data, directory.resolve(Files.readSymbolicLink(data))));
        for (String file : files.keySet()) {
            Path name = Path.of(file).getName(0);
            Path visible = directory.resolve(name);
            current.add(visible);
            if (!Files.isSymbolicLink(visible)) {
                link(visible, Path.of(DATA).resolve(name));
            }
        }
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path stale : entries.filter(entry -> !current.contains(entry)).toList()) {
                delete(stale);
            }
        }
    }

    /** Deletes a file or a directory tree if it exists. Does not follow links. */
    public static void delete(Path root) throws IOException {
        if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }

    private static boolean contains(Path data, Map<String, byte[]> files) throws IOException {
        if (!Files.isDirectory(data)) {
            return false;
        }
        Path version = data.toRealPath();
        try (Stream<Path> all = Files.walk(version)) {
            List<Path> present = all.filter(Files::isRegularFile).toList();
            for (Path file : present) {
                if (!Arrays.equals(
                        Files.readAllBytes(file),
                        files.get(version.relativize(file).toString()))) {
                    return false;
                }
            }
            return present.size() == files.size();
        }
    }

    private static void link(Path link, Path target) throws IOException {
        Path fresh = link.resolveSibling("..link");
        Files.deleteIfExists(fresh);
        Files.move(Files.createSymbolicLink(fresh, target), link, StandardCopyOption.ATOMIC_MOVE);
    }
}
