package io.kvcluster.node.backup;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Archive;
import io.kvcluster.node.version.KeyRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.function.BiConsumer;

/**
 * The framing of every archive object: a magic number, the format, the header's length, a JSON header, a SHA-256 of all
 * that, and the body. The header has the checksums of the body's sections, so each can be read and verified alone.
 */
final class ObjectFormat {
    private static final int MAGIC = 0x4b564152; // KVAR
    private static final int FORMAT = 1;
    private static final int PREFIX_BYTES = 3 * Integer.BYTES;
    private static final int CHECKSUM_BYTES = 32;
    private static final int MAX_HEADER_BYTES = 64 << 20;

    /** Most headers need only one request. */
    private static final int FIRST_READ_BYTES = 32 << 10;

    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private ObjectFormat() {}

    /** Builds one object. */
    static final class Writer {
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();

        Section add(RecordBuffer records) throws IOException {
            byte[] deflated = records.deflate();
            Section section = new Section(
                    body.size(),
                    deflated.length,
                    deflated.length == 0
                            ? ""
                            : Hashing.sha256().hashBytes(deflated).toString());
            body.writeBytes(deflated);
            return section;
        }

        byte[] finish(Record header) throws IOException {
            byte[] json = JSON.writeValueAsBytes(header);
            ByteBuffer object = ByteBuffer.allocate(PREFIX_BYTES + json.length + CHECKSUM_BYTES + body.size());
            object.putInt(MAGIC).putInt(FORMAT).putInt(json.length).put(json);
            return object.put(checksum(object.array(), object.position()))
                    .put(body.toByteArray())
                    .array();
        }
    }

    /** An object whose header was verified. */
    record Opened<T>(Archive archive, String name, T header, int bodyOffset) {
        /** Verifies the whole section, and then passes its first {@code limit} records to the consumer. */
        void read(Section section, int limit, BiConsumer<Key, KeyRecord> consumer) throws IOException {
            if (section.length() > 0) {
                byte[] deflated = get(archive, name, bodyOffset + section.offset(), section.length());
                if (!Hashing.sha256().hashBytes(deflated).toString().equals(section.sha256())) {
                    throw new DamagedArchiveException(name, "has records with a wrong checksum");
                }
                RecordBuffer.inflate(name, deflated, limit, consumer);
            }
        }
    }

    static <T extends Record> Opened<T> open(Archive archive, String name, Class<T> type) throws IOException {
        byte[] start = get(archive, name, 0, FIRST_READ_BYTES);
        ByteBuffer prefix = ByteBuffer.wrap(start);
        if (start.length < PREFIX_BYTES || prefix.getInt() != MAGIC) {
            throw new DamagedArchiveException(name, "has no valid header");
        }
        int format = prefix.getInt();
        int length = prefix.getInt();
        if (length < 0 || length > MAX_HEADER_BYTES) {
            throw new DamagedArchiveException(name, "has no valid header");
        }
        int end = PREFIX_BYTES + length;
        int bodyOffset = end + CHECKSUM_BYTES;
        byte[] head = start.length >= bodyOffset ? start : get(archive, name, 0, bodyOffset);
        if (head.length < bodyOffset
                || !Arrays.equals(checksum(head, end), Arrays.copyOfRange(head, end, bodyOffset))) {
            throw new DamagedArchiveException(name, "has a header with a wrong checksum");
        }
        if (format != FORMAT) {
            throw new DamagedArchiveException(
                    name, "has format " + format + ", but this release reads only format " + FORMAT);
        }
        return new Opened<>(archive, name, JSON.readValue(head, PREFIX_BYTES, length, type), bodyOffset);
    }

    private static byte[] checksum(byte[] bytes, int length) {
        return Hashing.sha256().hashBytes(bytes, 0, length).asBytes();
    }

    private static byte[] get(Archive archive, String name, long offset, int length) throws IOException {
        try {
            return archive.get(name, offset, length);
        } catch (NoSuchFileException _) {
            throw new DamagedArchiveException(name, "is missing");
        }
    }
}
