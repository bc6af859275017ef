package io.kvcluster.node.seams;

import io.kvcluster.raft.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** An archive in a directory, which several nodes may share. */
public final class DirectoryArchive implements Archive {
    private static final String TEMPORARY = ".tmp";

    private final Path root;

    /** @param root must exist, so that a volume that is not mounted causes an error */
    public DirectoryArchive(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        Path file = resolve(name);
        Path folder = Objects.requireNonNull(file.getParent());
        createFolder(folder);
        Path temporary = folder.resolve(file.getFileName() + "." + UUID.randomUUID() + TEMPORARY);
        try {
            Files.write(temporary, content);
            force(temporary);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
        force(folder);
    }

    private void createFolder(Path folder) throws IOException {
        if (!folder.equals(root) && !Files.isDirectory(folder)) {
            Path parent = Objects.requireNonNull(folder.getParent());
            createFolder(parent);
            Files.createDirectories(folder);
            force(parent);
        }
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        try (FileChannel channel = FileChannel.open(resolve(name))) {
            return Channels.newInputStream(channel.position(offset)).readNBytes(length);
        }
    }

    @Override
    public List<Entry> list(String folder, String after) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (String file : children(resolve(folder), Files::isRegularFile)) {
            String name = folder + "/" + file;
            if (!name.endsWith(TEMPORARY) && name.compareTo(after) > 0) {
                try {
                    entries.add(new Entry(name, Files.size(resolve(name))));
                } catch (NoSuchFileException _) {
                    // It was deleted during the listing.
                }
            }
        }
        return entries;
    }

    @Override
    public List<String> folders() throws IOException {
        checkRoot();
        return children(root, Files::isDirectory);
    }

    private static List<String> children(Path folder, Predicate<Path> kind) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(kind)
                    .map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException absent) {
            return List.of();
        } catch (UncheckedIOException failed) {
            throw new IOException("cannot list " + folder, failed);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Path file = resolve(name);
        if (Files.deleteIfExists(file)) {
            force(Objects.requireNonNull(file.getParent()));
        }
    }

    /** Names can come from the archive's own objects, so they are checked. */
    private Path resolve(String name) throws IOException {
        Path path = root.resolve(name).normalize();
        if (!path.startsWith(root) || path.equals(root)) {
            throw new IOException("the object name '" + name + "' is outside the archive");
        }
        checkRoot();
        return path;
    }

    private void checkRoot() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("the archive directory " + root + " does not exist");
        }
    }
}
