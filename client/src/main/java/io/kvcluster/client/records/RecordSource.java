package io.kvcluster.client.records;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/** Records in the order of the input, read as they are asked for. One thread. */
public interface RecordSource extends Closeable {
    /** @throws IOException when the input cannot be read, or naming the line that breaks its format */
    Optional<Entry> next() throws IOException;

    /** Where the record that was given last begins, from 1. */
    long line();

    /** The detected format in words; known after the first record was read. */
    String form();

    /** Signs that the input read so far is incomplete or was misunderstood, as sentences. */
    default List<String> warnings() {
        return List.of();
    }

    /**
     * @param name of the file, for messages
     * @throws IOException when it is in no form that is read here, saying how to bring it into one
     */
    static RecordSource open(InputStream in, String name, ReadOptions options) throws IOException {
        BufferedInputStream plain = Unpacked.of(in, name);
        if (options.format() == InputFormat.DEBIAN_PACKAGES
                || (options.format() == InputFormat.AUTO && DebianPackages.begins(plain))) {
            return new DebianPackages(plain);
        }
        InputText text = InputText.decode(plain, options.encoding());
        return switch (options.format()) {
            case CSV -> new CsvRecords(text, name, options);
            case AUTO -> text.beginsAsJson() ? new JsonRecords(text, options) : new CsvRecords(text, name, options);
            case JSON, JSON_LINES, CONSUL, ETCD, REDIS, DEBIAN_PACKAGES -> new JsonRecords(text, options);
        };
    }
}
