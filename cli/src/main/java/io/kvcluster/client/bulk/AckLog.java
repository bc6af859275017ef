package io.kvcluster.client.bulk;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.records.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Logs the outcomes of an import as they arrive. FILE has one line per acknowledged write, and FILE.unknown has one
 * line per write whose outcome remained unknown. Each line is a single write call, so only the last line can be
 * incomplete after a kill. Thread-safe.
 */
public final class AckLog implements Closeable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final FileChannel acknowledged;
    private final FileChannel unknown;

    private AckLog(FileChannel acknowledged, FileChannel unknown) {
        this.acknowledged = acknowledged;
        this.unknown = unknown;
    }

    /**
     * @param resume whether to append to the log of an earlier import
     * @throws FileAlreadyExistsException if the file exists and {@code resume} is false
     */
    public static AckLog open(Path file, boolean resume) throws IOException {
        if (!resume && Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        if (resume && Files.exists(file)) {
            AckFile.truncatePartialLine(file);
        }
        FileChannel acknowledged = append(file);
        try {
            return new AckLog(acknowledged, append(unknownOf(file)));
        } catch (IOException e) {
            acknowledged.close();
            throw e;
        }
    }

    static Path unknownOf(Path file) {
        return file.resolveSibling(file.getFileName() + ".unknown");
    }

    /** @param now the current time in epoch milliseconds, from which the expiry is computed */
    void acknowledged(Entry entry, long version, long now) throws IOException {
        ObjectNode json = JSON.createObjectNode();
        KeyText.write(json, entry.key());
        json.put("version", version)
                .put("versionString", Long.toUnsignedString(version))
                .put("sha256", Sha256.of(entry.value()));
        long ttl = entry.ttl().toMillis();
        if (ttl > 0) {
            json.put("ttlMillis", ttl).put("expires", now + ttl);
        }
        entry.expiresAt().ifPresent(time -> json.put("expires", time.toEpochMilli()));
        append(acknowledged, json);
    }

    void unknown(ByteString key, String sha256, String reason) throws IOException {
        ObjectNode json = JSON.createObjectNode();
        KeyText.write(json, key);
        append(unknown, json.put("sha256", sha256).put("reason", reason));
    }

    @Override
    public void close() throws IOException {
        try (acknowledged;
                unknown) {
            acknowledged.force(false);
        }
    }

    private static void append(FileChannel channel, ObjectNode json) throws IOException {
        byte[] line = (JSON.writeValueAsString(json) + "\n").getBytes(StandardCharsets.UTF_8);
        int written = channel.write(ByteBuffer.wrap(line));
        if (written != line.length) {
            throw new IOException(
                    "only " + written + " of " + line.length + " bytes of an acknowledgement were written");
        }
    }

    private static FileChannel append(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
    }
}
