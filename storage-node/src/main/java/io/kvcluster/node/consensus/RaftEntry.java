package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.storage.log.LogEntry;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.raft.GroupEntry;
import io.kvcluster.proto.raft.GroupRecord;
import io.kvcluster.raft.Entry;
import io.kvcluster.raft.Term;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A Raft entry. Its payload, which is the same in each log and on the wire, can be evicted once the entry is durable. Its
 * decoded records pass to the loops of their partitions.
 */
final class RaftEntry {
    private static final int TERM = ProtoFields.message(GroupEntry.TERM_FIELD_NUMBER);
    private static final int KEY = ProtoFields.message(GroupEntry.KEY_FIELD_NUMBER);
    private static final int RECORD = ProtoFields.message(GroupEntry.RECORD_FIELD_NUMBER);
    private static final int RECORDS = ProtoFields.message(GroupEntry.RECORDS_FIELD_NUMBER);
    private static final int CLOCK = GroupEntry.CLOCK_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_FIXED64;
    private static final int URGENT = ProtoFields.number(GroupEntry.URGENT_FIELD_NUMBER);

    private static final int PARTITION = ProtoFields.number(GroupEntry.PARTITION_FIELD_NUMBER);
    private static final int RECORD_KEY = ProtoFields.message(GroupRecord.KEY_FIELD_NUMBER);
    private static final int RECORD_BYTES = ProtoFields.message(GroupRecord.RECORD_FIELD_NUMBER);

    /** Heap that an entry takes besides its payload, with the bookkeeping of the Raft core and the log. */
    static final int OVERHEAD_BYTES = 160;

    final Entry entry;

    /** See {@code GroupEntry.clock}; 0 for none. */
    final long clock;

    /** Whether it has the format of transactions, which needs segment format 3. */
    final boolean isOfTransaction;

    /** Whether a record holds a hash or a set. */
    final boolean isTyped;

    /** Whether a replica without disk space or memory may decline it. */
    final boolean isDeclinable;

    long index;

    private final int closedPartition;

    /** Empty for a marker, for the no-op entry that starts a term, and after {@link #split}. */
    private List<Content> records;

    /** Null while evicted. */
    private @Nullable ByteString bytes;

    /**
     * One record of an entry.
     *
     * @param record null if it was evicted; {@code evictedMeta} then stands in for it
     * @param bytes the size of the key and the encoded record
     */
    record Content(
            Key key, @Nullable KeyRecord record, @Nullable RecordMeta evictedMeta, ByteString encoded, int bytes) {
        Content(Key key, KeyRecord record, ByteString encoded) {
            this(key, record, null, encoded, key.bytes().length + encoded.size());
        }

        Content evicted() {
            return record == null ? this : new Content(key, null, record.meta(), ByteString.EMPTY, bytes);
        }

        /** Whether it releases a deleted key to leaderless quorums. */
        boolean isRelease() {
            KeyOwnership ownership = record != null
                    ? record.ownership()
                    : Objects.requireNonNull(evictedMeta).ownership();
            return ownership == KeyOwnership.RELEASED && !InternalKeys.includes(key);
        }

        boolean hasValue() {
            return (record != null
                            ? record.valueBytes()
                            : Objects.requireNonNull(evictedMeta).valueBytes())
                    > 0;
        }
    }

    private RaftEntry(
            Term term,
            ByteString bytes,
            List<Content> records,
            long clock,
            int closedPartition,
            boolean isOfTransaction,
            boolean urgent) {
        // Only entries with a size get compacted, so a marker counts with its overhead.
        this.entry = new Entry(term, !records.isEmpty() ? bytes.size() : clock == 0 ? 0 : OVERHEAD_BYTES);
        this.bytes = bytes;
        this.records = records;
        this.clock = clock;
        this.closedPartition = closedPartition;
        this.isOfTransaction = isOfTransaction;
        boolean value = false;
        boolean typed = false;
        for (int i = 0; i < records.size(); i++) {
            value |= records.get(i).hasValue();
            typed |= Objects.requireNonNull(records.get(i).record()).isTyped();
        }
        this.isTyped = typed;
        this.isDeclinable = value && !urgent;
    }

    static RaftEntry noOp(Term term) {
        return marker(term, 0, 0);
    }

    /** The parameters are those of {@code GroupEntry}. */
    static RaftEntry marker(Term term, long closed, int partition) {
        ByteString bytes = GroupEntry.newBuilder()
                .setTerm(RaftCodec.encode(term))
                .setClock(closed)
                .setPartition(partition)
                .build()
                .toByteString();
        return new RaftEntry(term, bytes, List.of(), closed, partition, false, false);
    }

    /** The parameters are those of {@code GroupEntry}. */
    static RaftEntry ofTransaction(Term term, Map<Key, KeyRecord> records, long clock, boolean urgent) {
        byte[] head = GroupEntry.newBuilder()
                .setTerm(RaftCodec.encode(term))
                .setClock(clock)
                .setUrgent(urgent)
                .build()
                .toByteArray();
        int size = head.length;
        for (Map.Entry<Key, KeyRecord> each : records.entrySet()) {
            size += ProtoFields.framed(ProtoFields.framed(each.getKey().bytes().length)
                    + ProtoFields.framed(RecordCodec.encodedBytes(each.getValue())));
        }
        byte[] all = Arrays.copyOf(head, size);
        ByteString bytes = UnsafeByteOperations.unsafeWrap(all);
        List<Content> contents = new ArrayList<>(records.size());
        int at = head.length;
        try {
            for (Map.Entry<Key, KeyRecord> each : records.entrySet()) {
                byte[] name = each.getKey().bytes();
                int recordBytes = RecordCodec.encodedBytes(each.getValue());
                CodedOutputStream out = CodedOutputStream.newInstance(all, at, size - at);
                ProtoFields.begin(
                        out,
                        GroupEntry.RECORDS_FIELD_NUMBER,
                        ProtoFields.framed(name.length) + ProtoFields.framed(recordBytes));
                out.writeByteArray(GroupRecord.KEY_FIELD_NUMBER, name);
                ProtoFields.begin(out, GroupRecord.RECORD_FIELD_NUMBER, recordBytes);
                at += out.getTotalBytesWritten();
                RecordCodec.encode(each.getValue(), all, at);
                contents.add(new Content(each.getKey(), each.getValue(), bytes.substring(at, at + recordBytes)));
                at += recordBytes;
            }
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        return new RaftEntry(term, bytes, contents, clock, 0, true, urgent);
    }

    static RaftEntry of(Term term, Key key, KeyRecord record) {
        byte[] name = key.bytes();
        // the record is the last field, so it is encoded in place
        int recordBytes = RecordCodec.encodedBytes(record);
        byte[] all = new byte
                [ProtoFields.framed(ProtoFields.size(term))
                        + ProtoFields.framed(name.length)
                        + ProtoFields.framed(recordBytes)];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(all, 0, all.length - recordBytes);
            ProtoFields.write(out, GroupEntry.TERM_FIELD_NUMBER, term);
            out.writeByteArray(GroupEntry.KEY_FIELD_NUMBER, name);
            ProtoFields.begin(out, GroupEntry.RECORD_FIELD_NUMBER, recordBytes);
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        RecordCodec.encode(record, all, all.length - recordBytes);
        ByteString bytes = UnsafeByteOperations.unsafeWrap(all);
        return new RaftEntry(
                term,
                bytes,
                List.of(new Content(key, record, bytes.substring(all.length - recordBytes))),
                0,
                0,
                false,
                false);
    }

    static RaftEntry decode(ByteString bytes) throws MalformedMessageException {
        Term term = Term.NONE;
        ByteString key = ByteString.EMPTY;
        ByteString record = ByteString.EMPTY;
        List<Content> several = new ArrayList<>(0);
        int partition = 0;
        long clock = 0;
        boolean urgent = false;
        try {
            CodedInputStream in = bytes.newCodedInput();
            in.enableAliasing(true);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (tag == TERM) {
                    term = ProtoFields.term(in);
                } else if (tag == KEY) {
                    key = in.readBytes();
                } else if (tag == RECORD) {
                    record = in.readBytes();
                } else if (tag == RECORDS) {
                    several.add(decodeRecord(in));
                } else if (tag == PARTITION) {
                    partition = in.readUInt32();
                } else if (tag == CLOCK) {
                    clock = in.readFixed64();
                } else if (tag == URGENT) {
                    urgent = in.readBool();
                } else {
                    in.skipField(tag);
                }
            }
        } catch (IOException bad) {
            throw new MalformedMessageException("Raft entry of " + bytes.size() + " bytes: " + bad.getMessage(), bad);
        }
        return new RaftEntry(
                term,
                bytes,
                key.isEmpty() ? several : List.of(decoded(key, record)),
                clock,
                partition,
                !several.isEmpty(),
                urgent);
    }

    private static Content decodeRecord(CodedInputStream in) throws IOException, MalformedMessageException {
        ByteString key = ByteString.EMPTY;
        ByteString record = ByteString.EMPTY;
        int outer = in.pushLimit(in.readRawVarint32());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == RECORD_KEY) {
                key = in.readBytes();
            } else if (tag == RECORD_BYTES) {
                record = in.readBytes();
            } else {
                in.skipField(tag);
            }
        }
        in.popLimit(outer);
        return decoded(key, record);
    }

    private static Content decoded(ByteString key, ByteString record) throws MalformedMessageException {
        return new Content(PeerValueDecoder.key(key), PeerValueDecoder.record(record), record);
    }

    /** Decodes an entry from the log. Returns null if the bytes are malformed. */
    static @Nullable RaftEntry decodeOrNull(ByteString bytes) {
        try {
            return decode(bytes);
        } catch (MalformedMessageException damaged) {
            return null;
        }
    }

    /** As {@link #decodeOrNull}, without keeping the payload. */
    static @Nullable RaftEntry summarize(byte[] bytes) {
        RaftEntry entry = decodeOrNull(UnsafeByteOperations.unsafeWrap(bytes));
        if (entry != null && !entry.records.isEmpty()) {
            entry.records = entry.records.stream().map(Content::evicted).toList();
            entry.evict();
        }
        return entry;
    }

    /** See {@code RaftLog.Write}. */
    int format() {
        return isTyped ? LogEntry.TYPED_RECORDS_FORMAT : isOfTransaction ? LogEntry.INTERNAL_RECORDS_FORMAT : 0;
    }

    boolean isEvicted() {
        return bytes == null;
    }

    /** Must not be called while the entry is evicted. */
    ByteString bytes() {
        return Objects.requireNonNull(bytes, "the entry is evicted");
    }

    void evict() {
        bytes = null;
    }

    /** Heap that the payload takes now. */
    long payloadBytes() {
        return bytes == null ? 0 : entry.bytes();
    }

    /** Empty after {@link #split}. */
    List<Content> records() {
        return records;
    }

    /** Gives the records away, as one part for each share of the log. */
    EntryPart[] split(LogLayout layout) {
        EntryPart[] parts = new EntryPart[layout.loops.size()];
        Arrays.setAll(parts, _ -> new EntryPart(entry));
        for (int i = 0; i < records.size(); i++) {
            int partition = layout.partitionOf(records.get(i).key());
            parts[layout.shareOf(partition)].add(partition, records.get(i));
        }
        if (records.isEmpty() && clock != 0) {
            int partition = layout.name.shared() ? closedPartition : layout.name.head();
            parts[layout.shareOf(partition)].closed = clock;
            parts[layout.shareOf(partition)].closedPartition = partition;
        }
        records = List.of();
        return parts;
    }
}
