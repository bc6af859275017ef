package io.kvcluster.client.cli;

import io.kvcluster.client.records.LineException;
import io.kvcluster.client.records.ReadOptions;
import io.kvcluster.client.records.RecordSource;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The input of an import. A regular file is read twice, the first time to validate it. A pipe can be read only once.
 */
final class ImportInput implements Closeable {
    private final String name;
    private final String file;
    private final boolean copied;

    private ImportInput(String name, String file, boolean copied) {
        this.name = name;
        this.file = file;
        this.copied = copied;
    }

    /** @param twice whether the input must be readable twice; a pipe is then copied to a temporary file */
    static ImportInput of(String file, boolean twice) throws IOException {
        String name = file.equals("-") ? "standard input" : file;
        if (!twice || isFile(file)) {
            return new ImportInput(name, file, false);
        }
        Path copy = Files.createTempFile("kv-import-", ".input");
        try (InputStream in = Input.open(file)) {
            Files.copy(in, copy, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            Files.deleteIfExists(copy);
            throw new IOException(
                    "--resume must read " + name + " twice, but failed to copy it to " + copy + ": " + e.getMessage(),
                    e);
        }
        return new ImportInput(name, copy.toString(), true);
    }

    /** Returns whether the input can be read more than once. */
    boolean isFile() {
        return isFile(file);
    }

    private static boolean isFile(String file) {
        return !file.equals("-") && Files.isRegularFile(Path.of(file));
    }

    Input open() throws IOException {
        return Input.open(file);
    }

    RecordSource records(Input in, ReadOptions options) throws IOException {
        return RecordSource.open(in, name, options);
    }

    /** Adds the input's name and the number of stored records to a read error. */
    IOException problem(IOException e, String stored) {
        return new IOException((e instanceof LineException ? name + " " : "") + e.getMessage() + "\n" + stored, e);
    }

    @Override
    public void close() throws IOException {
        if (copied) {
            Files.deleteIfExists(Path.of(file));
        }
    }
}
