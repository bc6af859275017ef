package io.kvcluster.client.records;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/** Streams records in input order. Not thread-safe. */
public interface RecordSource extends Closeable {
    /**
     * Returns the next record, or empty at the end of the input.
     *
     * @throws IOException if the input cannot be read or a record is invalid
     */
    Optional<Entry> next() throws IOException;

    /** Returns the line on which the last returned record starts, counting from 1. */
    long line();

    /** Describes the detected format. Complete only after the first record has been read. */
    String form();

    /** Returns warnings that the input read so far may be incomplete or misinterpreted. */
    default List<String> warnings() {
        return List.of();
    }

    /**
     * @param name the file name, for error messages
     * @throws IOException if the format is not supported
     */
    static RecordSource open(InputStream in, String name, ReadOptions options) throws IOException {
        BufferedInputStream plain = InputBytes.decompressed(in, name);
        if (options.format() == InputFormat.DEBIAN_PACKAGES
                || (options.format() == InputFormat.AUTO && DebianPackages.matches(plain))) {
            return new DebianPackages(plain);
        }
        BufferedReader text = InputText.decode(plain, options.encoding());
        return switch (options.format()) {
            case CSV -> new CsvRecords(text, name, options);
            case AUTO ->
                JsonRecords.matches(text) ? new JsonRecords(text, options) : new CsvRecords(text, name, options);
            case JSON, CONSUL, ETCD, REDIS, DEBIAN_PACKAGES -> new JsonRecords(text, options);
        };
    }
}
