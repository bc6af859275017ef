package io.kvcluster.client.cli.undo;

import com.google.protobuf.ByteString;
import io.kvcluster.proto.archive.ArchivedRecord;
import io.kvcluster.proto.kv.Sibling;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;

/**
 * The newest archived record of each key. The values are in a temporary file that has no name, so that nothing remains if the process is
 * killed. One thread adds the records; afterwards, any thread may read.
 */
final class EarlierState implements Closeable {
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    private record Stored(ByteString order, long offset, int length) {}

    private final NavigableMap<ByteString, Stored> index =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final FileChannel file;
    private long indexBytes;

    EarlierState() throws IOException {
        file = FileChannel.open(
                Files.createTempFile("kv-undo", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    void add(ArchivedRecord record) throws IOException {
        Stored known = index.get(record.getKey());
        if (known != null
                && ByteString.unsignedLexicographicalComparator().compare(known.order(), record.getOrder()) >= 0) {
            return;
        }
        indexBytes += known == null ? ENTRY_OVERHEAD_BYTES + record.getKey().size() : 0;
        if (indexBytes > Runtime.getRuntime().maxMemory() / 2) {
            throw new IOException(
                    "the prefix has more than " + index.size()
                            + " keys, which exceeds the memory of kv. Select longer prefixes, one at a time, or set KV_JAVA_OPTIONS=-Xmx8g");
        }
        ByteBuffer bytes = ByteBuffer.wrap(record.toByteArray());
        index.put(record.getKey(), new Stored(record.getOrder(), file.position(), bytes.remaining()));
        try {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException e) {
            throw new IOException(
                    "cannot write a temporary file in " + System.getProperty("java.io.tmpdir") + ": " + e.getMessage()
                            + ". Free space, or set KV_JAVA_OPTIONS=-Djava.io.tmpdir=DIR",
                    e);
        }
    }

    void clear() throws IOException {
        index.clear();
        indexBytes = 0;
        file.truncate(0);
    }

    /** In byte order, including deleted keys. */
    NavigableSet<ByteString> keys() {
        return index.navigableKeySet();
    }

    /** Newest first, including deletes and expired values. Empty for an unknown key. */
    List<Sibling> siblings(ByteString key) throws IOException {
        Stored stored = index.get(key);
        if (stored == null) {
            return List.of();
        }
        ByteBuffer bytes = ByteBuffer.allocate(stored.length());
        while (bytes.hasRemaining()) {
            if (file.read(bytes, stored.offset() + bytes.position()) < 0) {
                throw new IOException("the temporary file is incomplete");
            }
        }
        return ArchivedRecord.parseFrom(bytes.flip()).getSiblingsList();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
