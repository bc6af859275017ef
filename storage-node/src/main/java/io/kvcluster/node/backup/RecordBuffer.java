package io.kvcluster.node.backup;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.RecordImporter;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** A sequence of keys with their records, as a {@link Section} stores it before compression. */
final class RecordBuffer {
    /** The heap that an entry takes besides its bytes. */
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    private final List<byte[]> fields = new ArrayList<>();
    private long bytes;

    /** Returns the memory that the entry takes. */
    long add(Key key, KeyRecord record) {
        byte[] encoded = RecordCodec.encode(record);
        fields.add(key.bytes());
        fields.add(encoded);
        long added = (long) ENTRY_OVERHEAD_BYTES + key.bytes().length + encoded.length;
        bytes += added;
        return added;
    }

    int records() {
        return fields.size() / 2;
    }

    long bytes() {
        return bytes;
    }

    /** Empty if there are no records. */
    byte[] deflate() throws IOException {
        ByteArrayOutputStream deflated = new ByteArrayOutputStream();
        if (!fields.isEmpty()) {
            try (Deflater deflater = new Deflater(Deflater.BEST_SPEED);
                    DataOutputStream out = new DataOutputStream(
                            new BufferedOutputStream(new DeflaterOutputStream(deflated, deflater)))) {
                for (byte[] field : fields) {
                    out.writeInt(field.length);
                    out.write(field);
                }
            }
        }
        return deflated.toByteArray();
    }

    /** Passes at most {@code limit} records to the consumer. The caller must have verified the checksum. */
    static void inflate(String object, byte[] deflated, int limit, Consumer<RecordImporter.Item> consumer)
            throws IOException {
        if (deflated.length == 0) {
            return;
        }
        try (PushbackInputStream source = new PushbackInputStream(
                new BufferedInputStream(new InflaterInputStream(new ByteArrayInputStream(deflated))))) {
            DataInputStream in = new DataInputStream(source);
            for (int count = 0, next; count < limit && (next = source.read()) >= 0; count++) {
                source.unread(next);
                Key key = PeerValueDecoder.key(UnsafeByteOperations.unsafeWrap(in.readNBytes(in.readInt())));
                byte[] encoded = in.readNBytes(in.readInt());
                consumer.accept(new RecordImporter.Item(key, PeerValueDecoder.record(encoded), encoded));
            }
        } catch (MalformedMessageException malformed) {
            throw new DamagedArchiveException(object, "has an invalid record: " + malformed.getMessage());
        }
    }
}
