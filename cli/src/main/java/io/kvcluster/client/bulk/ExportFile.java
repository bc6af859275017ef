package io.kvcluster.client.bulk;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.records.Entry;
import io.kvcluster.client.records.Escapes;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The output of an export, with a checkpoint in FILE.progress. The checkpoint is written only after the lines that it
 * covers are synced, so a resumed export has no gaps or duplicates.
 *
 * <p>If the file name ends in .gz, each chunk is a separate gzip member, so the file can be truncated and appended to
 * like a plain file. Not thread-safe.
 */
public final class ExportFile implements Closeable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Null when exporting to a stream, which cannot be resumed. */
    private final @Nullable Path progressFile;

    private final WritableByteChannel lines;
    private final boolean compressed;
    private Progress progress;

    /**
     * The checkpoint of an export.
     *
     * @param partition the current partition
     * @param after the last exported key of that partition; empty at its start
     * @param keys the number of lines written
     * @param bytes the size of the output so far
     * @param gaps the data that may be missing so far
     */
    public record Progress(int partition, ByteString after, long keys, long bytes, ExportGaps gaps) {
        static final Progress BEGIN = new Progress(0, ByteString.EMPTY, 0, 0, ExportGaps.NONE);
    }

    private ExportFile(@Nullable Path progressFile, WritableByteChannel lines, boolean compressed, Progress progress) {
        this.progressFile = progressFile;
        this.lines = lines;
        this.compressed = compressed;
        this.progress = progress;
    }

    /** Exports to a stream, without compression or checkpoints. */
    public static ExportFile into(OutputStream out) {
        return new ExportFile(null, Channels.newChannel(out), false, Progress.BEGIN);
    }

    /**
     * @param resume whether to continue an interrupted export to the same file
     * @throws FileAlreadyExistsException if the file holds an interrupted export and {@code resume} is false
     * @throws IOException if the file exists and is not an interrupted export
     */
    public static ExportFile open(Path file, boolean resume) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException(
                    file
                            + " is not a regular file. To write to a device or a pipe, export to - and redirect standard output");
        }
        Path progressFile = file.resolveSibling(file.getFileName() + ".progress");
        boolean resumable = Files.exists(progressFile);
        if (Files.exists(file) && !resumable && (!resume || Files.size(file) > 0)) {
            throw new IOException(file + " already exists and has no " + progressFile.getFileName()
                    + ", so it is not an interrupted export. It was not changed: remove it, or choose another file");
        }
        if (!resume && Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        Progress progress = resume && resumable ? read(progressFile) : Progress.BEGIN;
        FileChannel lines = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (lines.size() < progress.bytes()) {
                throw new IOException(
                        file + " has " + lines.size() + " bytes, but " + progressFile + " records " + progress.bytes()
                                + ": the file was changed after the export. Remove both files, then export again");
            }
            boolean compressed = file.toString().endsWith(".gz");
            lines.truncate(progress.bytes());
            lines.position(progress.bytes());
            ExportFile opened = new ExportFile(progressFile, lines, compressed, progress);
            opened.save(); // before the first line, so that an interrupted export always has a progress file
            return opened;
        } catch (IOException e) {
            lines.close();
            throw e;
        }
    }

    public Progress progress() {
        return progress;
    }

    /** Appends the entries, syncs them, and advances the checkpoint to the given key. */
    void append(int partition, ByteString after, List<Entry> entries, ExportGaps gaps) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Entry entry : entries) {
            ObjectNode json = JSON.createObjectNode();
            KeyText.write(json, entry.key());
            writeValue(json, entry);
            entry.siblings()
                    .forEach(sibling ->
                            writeValue(json.withArrayProperty("siblings").addObject(), sibling));
            text.append(Escapes.document(JSON.writeValueAsString(json))).append('\n');
        }
        byte[] plain = text.toString().getBytes(StandardCharsets.UTF_8);
        byte[] bytes = compressed && plain.length > 0 ? gzip(plain) : plain;
        ByteBuffer left = ByteBuffer.wrap(bytes);
        while (left.hasRemaining()) {
            lines.write(left);
        }
        if (lines instanceof FileChannel file) {
            file.force(false);
        }
        progress = new Progress(
                partition,
                after,
                progress.keys() + entries.size(),
                progress.bytes() + bytes.length,
                progress.gaps().plus(gaps));
        save();
    }

    private static void writeValue(ObjectNode json, Entry entry) {
        KeyText.write(json, "value", "encoding", entry.value());
        KeyText.writeType(json, entry.type());
        entry.expiresAt().ifPresent(time -> json.put("expiresAt", time.toString()));
    }

    private static byte[] gzip(byte[] plain) throws IOException {
        ByteArrayOutputStream member = new ByteArrayOutputStream(plain.length / 2);
        try (GZIPOutputStream gzip = new GZIPOutputStream(member)) {
            gzip.write(plain);
        }
        return member.toByteArray();
    }

    private void save() throws IOException {
        if (progressFile == null) {
            return;
        }
        ObjectNode json = JSON.createObjectNode().put("partition", progress.partition());
        KeyText.write(json, "after", "afterEncoding", progress.after());
        json.put("keys", progress.keys()).put("bytes", progress.bytes());
        if (!progress.gaps().isEmpty()) {
            progress.gaps().writeTo(json);
        }
        Path next = progressFile.resolveSibling(progressFile.getFileName() + ".next");
        Files.writeString(next, JSON.writeValueAsString(json) + "\n");
        Files.move(next, progressFile, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Removes the checkpoint after the export has completed. */
    void finish() throws IOException {
        if (progressFile != null) {
            Files.deleteIfExists(progressFile);
        }
    }

    private static Progress read(Path file) throws IOException {
        String invalid = file + " is not a progress file of kv export. Remove it and the export, then export again";
        JsonNode json;
        try {
            json = JSON.readTree(file.toFile());
        } catch (JsonProcessingException e) {
            throw new IOException(invalid, e);
        }
        if (!json.path("partition").isInt()
                || !json.path("bytes").isIntegralNumber()
                || !json.path("after").isTextual()) {
            throw new IOException(invalid);
        }
        return new Progress(
                json.path("partition").asInt(),
                KeyText.read(json, "after", "afterEncoding"),
                json.path("keys").asLong(),
                json.path("bytes").asLong(),
                ExportGaps.read(json));
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
