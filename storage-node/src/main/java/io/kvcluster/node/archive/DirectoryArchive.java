package io.kvcluster.node.archive;

import io.kvcluster.node.seams.Archive;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An archive in a directory, which several nodes may share. New files and folders get the permissions of the archive's
 * directory, so that nodes with different user IDs can use them.
 */
public final class DirectoryArchive implements Archive {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryArchive.class);
    private static final String TEMPORARY = ".tmp";

    /** An older temporary file belongs to a node that was killed. Deleting it too early only fails one put. */
    private static final Duration TEMPORARY_LIFETIME = Duration.ofHours(1);

    private static final String MODE = "unix:mode";
    private static final int FOLDER_BITS = 0b010_111_111_111; // setgid and rwxrwxrwx
    private static final int FILE_BITS = 0b100_100_100; // r--r--r--

    private final Path root;

    /** The folders that were searched for temporary files within TEMPORARY_LIFETIME, with the time. */
    private final Map<Path, Instant> swept = new ConcurrentHashMap<>();

    /** @param root must exist when it is used, so that a volume that is not mounted causes an error */
    public DirectoryArchive(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        Path file = resolve(name);
        Path folder = Objects.requireNonNull(file.getParent());
        try {
            try {
                write(folder, file, content);
            } catch (NoSuchFileException _) {
                // A delete removed the folder while it was empty.
                write(folder, file, content);
            }
        } catch (IOException failure) {
            throw explain("write", file, failure);
        }
        sweep(folder);
    }

    private void write(Path folder, Path file, byte[] content) throws IOException {
        prepare(folder);
        Path temporary = folder.resolve(file.getFileName() + "." + UUID.randomUUID() + TEMPORARY);
        try {
            Files.write(temporary, content);
            share(temporary, FILE_BITS);
            force(temporary);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
        force(folder);
    }

    /** The first put repeats this for existing folders, in case their creator was killed before it had finished. */
    private void prepare(Path folder) throws IOException {
        if (folder.equals(root) || (swept.containsKey(folder) && Files.isDirectory(folder))) {
            return;
        }
        Path parent = Objects.requireNonNull(folder.getParent());
        prepare(parent);
        try {
            if (!Files.isDirectory(folder)) {
                Files.createDirectory(folder);
            }
        } catch (FileAlreadyExistsException _) {
            // Another node was faster.
        }
        share(folder, FOLDER_BITS);
        force(parent);
    }

    /** Adds the given bits of the root's mode, which the process's umask may have removed. */
    private void share(Path path, int bits) {
        try {
            int mode = (int) Files.getAttribute(path, MODE);
            int shared = mode | ((int) Files.getAttribute(root, MODE) & bits);
            if (shared != mode) {
                Files.setAttribute(path, MODE, shared);
            }
        } catch (IOException | UnsupportedOperationException failure) {
            LOG.debug(
                    "Cannot change the mode of {}, which has another owner or a fixed mode: {}",
                    path,
                    failure.toString());
        }
    }

    /** Deletes abandoned temporary files from a folder that has just changed. Its time is used, because a file server has its own clock. */
    private void sweep(Path folder) {
        try {
            Instant now = Files.getLastModifiedTime(folder).toInstant();
            Instant stale = now.minus(TEMPORARY_LIFETIME);
            if (swept.getOrDefault(folder, Instant.MIN).isAfter(stale)) {
                return;
            }
            swept.values().removeIf(stale::isAfter);
            swept.put(folder, now);
            for (var file : children(folder, name -> name.endsWith(TEMPORARY)).entrySet()) {
                if (file.getValue().lastModifiedTime().toInstant().isBefore(stale)) {
                    Files.deleteIfExists(folder.resolve(file.getKey()));
                }
            }
        } catch (NoSuchFileException _) {
            // Another node removed the folder.
        } catch (IOException failure) {
            LOG.warn("Cannot delete abandoned temporary files in {}: {}", folder, failure.toString());
        }
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        Path file = resolve(name);
        try (FileChannel channel = FileChannel.open(file)) {
            return Channels.newInputStream(channel.position(offset)).readNBytes(length);
        } catch (NoSuchFileException absent) {
            checkRoot();
            throw absent;
        } catch (IOException failure) {
            throw explain("read", file, failure);
        }
    }

    @Override
    public List<Entry> list(String folder, String after) throws IOException {
        List<Entry> entries = new ArrayList<>();
        visibleChildren(resolve(folder), file -> (folder + "/" + file).compareTo(after) > 0)
                .forEach((file, attributes) -> {
                    if (attributes.isRegularFile()) {
                        entries.add(new Entry(folder + "/" + file, attributes.size()));
                    }
                });
        return entries;
    }

    @Override
    public List<String> folders(String parent) throws IOException {
        return visibleChildren(parent.isEmpty() ? root : resolve(parent), name -> !name.equals("lost+found"))
                .entrySet()
                .stream()
                .filter(child -> child.getValue().isDirectory())
                .map(child -> parent.isEmpty() ? child.getKey() : parent + "/" + child.getKey())
                .toList();
    }

    /** Names with a leading dot belong to the file server, such as .nfs0001 and .snapshot. */
    private SortedMap<String, BasicFileAttributes> visibleChildren(Path folder, Predicate<String> wanted)
            throws IOException {
        try {
            return children(folder, wanted.and(name -> !name.startsWith(".") && !name.endsWith(TEMPORARY)));
        } catch (NoSuchFileException absent) {
            checkRoot();
            return new TreeMap<>();
        } catch (IOException failure) {
            throw explain("list", folder, failure);
        }
    }

    /** <b>Must</b>: a file that cannot be examined fails the listing. Retention relies on complete listings. */
    private static SortedMap<String, BasicFileAttributes> children(Path folder, Predicate<String> wanted)
            throws IOException {
        SortedMap<String, BasicFileAttributes> children = new TreeMap<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(folder, file -> wanted.test(String.valueOf(file.getFileName())))) {
            for (Path file : files) {
                try {
                    children.put(
                            String.valueOf(file.getFileName()), Files.readAttributes(file, BasicFileAttributes.class));
                } catch (NoSuchFileException _) {
                    // It was deleted during the listing.
                }
            }
        } catch (DirectoryIteratorException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
        return children;
    }

    @Override
    public void delete(String name) throws IOException {
        Path file = resolve(name);
        Path folder = Objects.requireNonNull(file.getParent());
        try {
            Files.delete(file);
            force(folder);
        } catch (NoSuchFileException absent) {
            checkRoot();
        } catch (IOException failure) {
            throw explain("delete", file, failure);
        }
        sweep(folder);
        removeIfEmpty(folder);
    }

    /** As on S3, a folder exists only while it contains an object. */
    private void removeIfEmpty(Path folder) {
        try {
            for (Path each = folder;
                    !each.equals(root) && Files.isDirectory(each);
                    each = Objects.requireNonNull(each.getParent())) {
                Files.delete(each);
            }
        } catch (IOException _) {
            // The folder is not empty, or another node removed it.
        }
    }

    /** Names can come from the archive's own objects, so they are checked. */
    private Path resolve(String name) throws IOException {
        try {
            Path path = root.resolve(name).normalize();
            if (!path.startsWith(root) || path.equals(root)) {
                throw new IOException("the object name '" + name + "' is outside the archive");
            }
            return path;
        } catch (InvalidPathException invalid) {
            throw new IOException("the object name '" + name + "' is not a valid file name", invalid);
        }
    }

    private IOException explain(String verb, Path path, IOException failure) throws IOException {
        checkRoot();
        return DirectoryFailure.explain(verb, path, failure);
    }

    private void checkRoot() throws IOException {
        String problem;
        try {
            if (Files.readAttributes(root, BasicFileAttributes.class).isDirectory()) {
                return;
            }
            problem = "is not a directory";
        } catch (NoSuchFileException absent) {
            problem = "does not exist";
        } catch (IOException failure) {
            throw DirectoryFailure.explain("open", root, failure);
        }
        throw new IOException(
                "the archive directory " + root + " " + problem + ". Check that the volume is mounted there");
    }
}
