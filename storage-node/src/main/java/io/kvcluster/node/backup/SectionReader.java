package io.kvcluster.node.backup;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.coordinator.RecordImporter;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/** Decodes the records of a verified section a few at a time, because decoded records take much more memory. */
final class SectionReader {
    private static final int RECORDS_PER_READ = 1_000;
    private static final int BYTES_PER_READ = 256 << 10;
    private static final int BUFFER_BYTES = 32 << 10;

    private final String object;
    private final byte[] deflated;
    private int recordsLeft;
    private @Nullable InputStream in;
    private @Nullable String damage;

    /** @param limit how many records to read at most */
    SectionReader(String object, byte[] deflated, int limit) {
        this.object = object;
        this.deflated = deflated;
        this.recordsLeft = deflated.length == 0 ? 0 : limit;
    }

    /** Passes the next records to the consumer, and returns false after the last. After a failure, every call fails. */
    boolean read(Consumer<RecordImporter.Item> consumer) throws DamagedArchiveException {
        if (damage == null) {
            try {
                return readSome(consumer);
            } catch (IOException | MalformedMessageException invalid) {
                damage = "has an invalid record: " + invalid.getMessage();
            }
        }
        throw new DamagedArchiveException(object, damage);
    }

    private boolean readSome(Consumer<RecordImporter.Item> consumer) throws IOException, MalformedMessageException {
        if (in == null) {
            in = new BufferedInputStream(new InflaterInputStream(new ByteArrayInputStream(deflated)), BUFFER_BYTES);
        }
        for (int count = 0, bytes = 0; recordsLeft > 0 && count < RECORDS_PER_READ && bytes < BYTES_PER_READ; count++) {
            byte[] key = field(in);
            if (key.length == 0) {
                recordsLeft = 0;
            } else {
                byte[] encoded = field(in);
                consumer.accept(new RecordImporter.Item(
                        PeerValueDecoder.key(UnsafeByteOperations.unsafeWrap(key)),
                        PeerValueDecoder.record(encoded),
                        encoded));
                bytes += key.length + encoded.length;
                recordsLeft--;
            }
        }
        if (recordsLeft == 0) {
            in.close();
        }
        return recordsLeft > 0;
    }

    /** Empty at the end of the section. */
    private static byte[] field(InputStream in) throws IOException {
        byte[] prefix = in.readNBytes(Integer.BYTES);
        if (prefix.length == 0) {
            return prefix;
        }
        int length = prefix.length == Integer.BYTES ? ByteBuffer.wrap(prefix).getInt() : 0;
        byte[] field = in.readNBytes(Math.max(0, length));
        if (length <= 0 || field.length < length) {
            throw new EOFException("a field is empty or incomplete");
        }
        return field;
    }
}
