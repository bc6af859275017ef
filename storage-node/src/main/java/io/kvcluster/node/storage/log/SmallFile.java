package io.kvcluster.node.storage.log;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Reads and writes small metadata files that hold one JSON object.
 *
 * <p>A write replaces the file atomically: temporary file, fsync, rename, fsync of the directory. The last line holds
 * the CRC32C of the JSON. Unknown fields are ignored, so a change that older software must not ignore needs a higher
 * {@code formatVersion}.
 */
public final class SmallFile {
    /** The current format version, also assumed for files without {@code formatVersion}. */
    public static final int FORMAT = 1;

    private static final int MAX_BYTES = 16 << 20;
    private static final int CRC_LINE = 10;
    private static final int RESERVE_MARGIN_BYTES = 512;
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private SmallFile() {}

    public static void write(Disk disk, String name, Object value) throws IOException {
        byte[] json = JSON.writeValueAsBytes(value);
        ByteBuffer bytes = ByteBuffer.allocate(json.length + CRC_LINE);
        bytes.put(json).put(crcLine(json)).flip();
        String temporary = temporary(name);
        disk.delete(temporary);
        try (DiskFile file = disk.create(temporary, bytes.remaining())) {
            file.write(bytes, 0);
            file.force();
        }
        disk.rename(temporary, name);
        disk.syncDirectory(directoryOf(name));
    }

    /** Sets aside the space for the next {@link #write}, whose value may be twice as large as this one. */
    static void reserve(Disk disk, String name, Object value) throws IOException {
        if (!disk.exists(temporary(name))) {
            disk.create(temporary(name), 2L * JSON.writeValueAsBytes(value).length + RESERVE_MARGIN_BYTES)
                    .close();
        }
    }

    private static String temporary(String name) {
        return name + ".tmp";
    }

    /**
     * Returns the file's contents, or empty if it does not exist.
     *
     * @throws StoreException if the file is damaged or its format version is too new
     */
    public static <T> Optional<T> read(Disk disk, String name, Class<T> type) throws IOException, StoreException {
        return read(disk, name, type, FORMAT);
    }

    /** Like {@link #read(Disk, String, Class)}, for a file that has format versions up to {@code maxFormat}. */
    public static <T> Optional<T> read(Disk disk, String name, Class<T> type, int maxFormat)
            throws IOException, StoreException {
        if (!disk.exists(name)) {
            return Optional.empty();
        }
        ByteBuffer bytes;
        try (DiskFile file = disk.open(name)) {
            if (file.length() > MAX_BYTES || file.length() < CRC_LINE) {
                throw damaged(name, file.length() + " bytes");
            }
            bytes = ByteBuffer.allocate((int) file.length());
            file.read(bytes, 0);
        }
        byte[] json = new byte[bytes.capacity() - CRC_LINE];
        byte[] crc = new byte[CRC_LINE];
        bytes.get(0, json).get(json.length, crc);
        if (!Arrays.equals(crc, crcLine(json))) {
            throw damaged(name, "checksum mismatch");
        }
        JsonNode tree = JSON.readTree(json);
        int format = tree.path("formatVersion").asInt(FORMAT);
        if (format > maxFormat) {
            throw StoreException.newerFormat(name, format, maxFormat);
        }
        return Optional.of(JSON.treeToValue(tree, type));
    }

    public static void delete(Disk disk, String name) throws IOException {
        if (disk.exists(name)) {
            disk.delete(name);
            disk.syncDirectory(directoryOf(name));
        }
    }

    private static String directoryOf(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('/')));
    }

    private static byte[] crcLine(byte[] json) {
        CRC32C crc = new CRC32C();
        crc.update(json);
        return String.format(Locale.ROOT, "\n%08x\n", crc.getValue()).getBytes(StandardCharsets.US_ASCII);
    }

    private static StoreException damaged(String name, String how) {
        return new StoreException(StoreException.Kind.DAMAGED, name + " is damaged: " + how);
    }
}
