package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.storage.log.LogEntry;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.proto.raft.GroupEntry;
import io.kvcluster.proto.raft.GroupRecord;
import io.kvcluster.raft.Entry;
import io.kvcluster.raft.Term;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A Raft entry. Its payload, which is the same in each log and on the wire, can be evicted once the entry is durable. */
final class RaftEntry {
    private static final int TERM = ProtoFields.message(GroupEntry.TERM_FIELD_NUMBER);
    private static final int KEY = ProtoFields.message(GroupEntry.KEY_FIELD_NUMBER);
    private static final int RECORD = ProtoFields.message(GroupEntry.RECORD_FIELD_NUMBER);
    private static final int RECORDS = ProtoFields.message(GroupEntry.RECORDS_FIELD_NUMBER);
    private static final int CLOCK = GroupEntry.CLOCK_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_FIXED64;
    private static final int URGENT = ProtoFields.number(GroupEntry.URGENT_FIELD_NUMBER);

    /** Heap that an entry takes besides its records, with the bookkeeping of the Raft core and the log. */
    private static final int OVERHEAD_BYTES = 224;

    private static final int RECORD_OVERHEAD_BYTES = 64;

    final Entry entry;

    /** Empty for a marker, and for the no-op entry that starts a term. */
    final List<LoggedRecord> records;

    /** See {@code GroupEntry.clock}; 0 for none. */
    final long clock;

    /** Whether it has the format of transactions, which needs segment format 3. */
    final boolean isOfTransaction;

    /** Whether a record holds a hash or a set. */
    final boolean isTyped;

    /** Whether a replica without disk space or memory may decline it. */
    final boolean isDeclinable;

    long index;

    private final boolean hasValue;

    /** Null while evicted. */
    private @Nullable ByteString bytes;

    /** The records that are not stored yet. An entry without records counts as one until the writer has passed it. */
    private int unstored;

    private record Decoded(Key key, KeyRecord record, ByteString encoded) {}

    private RaftEntry(
            Term term, ByteString bytes, List<Decoded> decoded, long clock, boolean isOfTransaction, boolean urgent) {
        // Only entries with a size get compacted, so a marker counts with its overhead.
        this.entry = new Entry(term, !decoded.isEmpty() ? bytes.size() : clock == 0 ? 0 : OVERHEAD_BYTES);
        this.bytes = bytes;
        this.clock = clock;
        this.isOfTransaction = isOfTransaction;
        LoggedRecord[] logged = new LoggedRecord[decoded.size()];
        boolean value = false;
        boolean typed = false;
        for (int i = 0; i < logged.length; i++) {
            Decoded each = decoded.get(i);
            logged[i] = new LoggedRecord(this, each.key(), each.record(), each.encoded());
            value |= each.record().valueBytes() > 0;
            typed |= each.record().isTyped();
        }
        this.isTyped = typed;
        this.records = List.of(logged);
        this.hasValue = value;
        this.isDeclinable = value && !urgent;
        this.unstored = Math.max(1, logged.length);
    }

    static RaftEntry noOp(Term term) {
        return marker(term, 0);
    }

    /** @param closed see {@code GroupEntry.clock} */
    static RaftEntry marker(Term term, long closed) {
        ByteString bytes = GroupEntry.newBuilder()
                .setTerm(RaftCodec.encode(term))
                .setClock(closed)
                .build()
                .toByteString();
        return new RaftEntry(term, bytes, List.of(), closed, false, false);
    }

    /** The parameters are those of {@code GroupEntry}. */
    static RaftEntry ofTransaction(Term term, Map<Key, KeyRecord> records, long clock, boolean urgent) {
        GroupEntry.Builder message = GroupEntry.newBuilder()
                .setTerm(RaftCodec.encode(term))
                .setClock(clock)
                .setUrgent(urgent);
        records.forEach((key, record) -> message.addRecords(GroupRecord.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
                .setRecord(UnsafeByteOperations.unsafeWrap(RecordCodec.encode(record)))));
        try {
            // The decoded records share the bytes of the entry, and do not keep the request in memory.
            return decode(message.build().toByteString());
        } catch (MalformedMessageException impossible) {
            throw new IllegalStateException(impossible);
        }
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
                List.of(new Decoded(key, record, bytes.substring(all.length - recordBytes))),
                0,
                false,
                false);
    }

    static RaftEntry decode(ByteString bytes) throws MalformedMessageException {
        Term term = Term.NONE;
        ByteString key = ByteString.EMPTY;
        ByteString record = ByteString.EMPTY;
        List<Decoded> several = new ArrayList<>(0);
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
                    int outer = in.pushLimit(in.readRawVarint32());
                    GroupRecord each = GroupRecord.parseFrom(in);
                    in.popLimit(outer);
                    several.add(decoded(each.getKey(), each.getRecord()));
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
                !several.isEmpty(),
                urgent);
    }

    private static Decoded decoded(ByteString key, ByteString record) throws MalformedMessageException {
        return new Decoded(PeerValueDecoder.key(key), PeerValueDecoder.record(record), record);
    }

    /** Decodes an entry from the log. Returns null if the bytes are malformed. */
    static @Nullable RaftEntry decodeOrNull(byte[] bytes) {
        try {
            return decode(UnsafeByteOperations.unsafeWrap(bytes));
        } catch (MalformedMessageException damaged) {
            return null;
        }
    }

    /** As {@link #decodeOrNull}, without keeping the payload. */
    static @Nullable RaftEntry summarize(byte[] bytes) {
        RaftEntry entry = decodeOrNull(bytes);
        if (entry != null) {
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

    boolean isRelease() {
        return !records.isEmpty() && records.getFirst().isRelease;
    }

    /** <b>Must</b>: only when all its records are. Otherwise compaction could drop a part of a transaction. */
    boolean isStored() {
        return unstored == 0;
    }

    /** An entry without records has no payload to evict. */
    void evict() {
        if (!records.isEmpty()) {
            records.forEach(LoggedRecord::evict);
            bytes = null;
        }
    }

    /** @param loaded the same entry, read back from the log */
    void restore(RaftEntry loaded) {
        bytes = loaded.bytes;
        for (int i = 0; i < records.size(); i++) {
            records.get(i).restore(loaded.records.get(i));
        }
    }

    /** @param record null if the entry has none */
    void markStored(@Nullable LoggedRecord record) {
        if (record == null) {
            unstored = 0;
        } else if (!record.isStored()) {
            record.markStored();
            unstored--;
        }
    }

    /** Heap that the payload takes now: the encoded entry, and the decoded records as long as they are needed. */
    long payloadBytes() {
        return bytes == null || records.isEmpty() ? 0 : (isStored() ? 1L : 2L) * entry.bytes();
    }

    /** Disk space that its records still need. */
    long unstoredBytes() {
        return hasValue && !isStored() ? entry.bytes() : 0;
    }

    long metadataBytes() {
        long sum = OVERHEAD_BYTES;
        for (int i = 0; i < records.size(); i++) {
            sum += RECORD_OVERHEAD_BYTES + records.get(i).key.bytes().length;
        }
        return sum;
    }
}
