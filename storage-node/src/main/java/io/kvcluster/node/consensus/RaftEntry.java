package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.raft.GroupEntry;
import io.kvcluster.raft.Entry;
import io.kvcluster.raft.Term;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A Raft entry. Its payload, which is the same in each log and on the wire, can be evicted once the entry is durable. */
final class RaftEntry {
    private static final int TERM = ProtoFields.message(GroupEntry.TERM_FIELD_NUMBER);
    private static final int KEY = ProtoFields.message(GroupEntry.KEY_FIELD_NUMBER);
    private static final int RECORD = ProtoFields.message(GroupEntry.RECORD_FIELD_NUMBER);

    /** Heap that an entry takes besides its key and payload, with the bookkeeping of the Raft core and the log. */
    private static final int OVERHEAD_BYTES = 256;

    final Entry entry;
    /** Null while evicted. */
    private @Nullable ByteString bytes;
    /** Null for the no-op entry that starts a term. */
    final @Nullable Key key;

    /** Whether the entry releases a deleted key to leaderless quorums. */
    final boolean isRelease;

    /** False for a delete and for a no-op entry. */
    final boolean hasValue;

    /** Null for a no-op entry, while evicted, and once stored. */
    @Nullable KeyRecord record;
    /** Stands in for the record while it is evicted. */
    private @Nullable RecordMeta evictedMeta;
    /** The key's previous entry, if that is not stored yet either. */
    @Nullable RaftEntry older;

    long index;
    /** Whether this record, or a later one of the key, is durable in the replica. */
    boolean stored;

    /** The encoded record. A slice of {@link #bytes}, to save memory. */
    private ByteString encoded;

    private RaftEntry(
            Entry entry, ByteString bytes, @Nullable Key key, @Nullable KeyRecord record, ByteString encoded) {
        this.entry = entry;
        this.bytes = bytes;
        this.key = key;
        this.record = record;
        this.isRelease = record != null && record.ownership() == KeyOwnership.RELEASED;
        this.hasValue = record != null && record.valueBytes() > 0;
        this.encoded = encoded;
    }

    static RaftEntry noOp(Term term) {
        ByteString bytes =
                GroupEntry.newBuilder().setTerm(RaftCodec.encode(term)).build().toByteString();
        return new RaftEntry(new Entry(term, 0), bytes, null, null, ByteString.EMPTY);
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
                new Entry(term, all.length), bytes, key, record, bytes.substring(all.length - recordBytes));
    }

    static RaftEntry decode(ByteString bytes) throws MalformedMessageException {
        Term term = Term.NONE;
        ByteString key = ByteString.EMPTY;
        ByteString record = ByteString.EMPTY;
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
                } else {
                    in.skipField(tag);
                }
            }
        } catch (IOException bad) {
            throw new MalformedMessageException("Raft entry of " + bytes.size() + " bytes: " + bad.getMessage(), bad);
        }
        return key.isEmpty()
                ? new RaftEntry(new Entry(term, 0), bytes, null, null, ByteString.EMPTY)
                : new RaftEntry(
                        new Entry(term, bytes.size()),
                        bytes,
                        PeerValueDecoder.key(key),
                        PeerValueDecoder.record(record),
                        record);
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

    boolean isEvicted() {
        return bytes == null;
    }

    /** Must not be called while the entry is evicted. */
    ByteString bytes() {
        return Objects.requireNonNull(bytes, "the entry is evicted");
    }

    /** Null for a no-op entry and once stored. */
    @Nullable RecordMeta meta() {
        return record != null ? record.meta() : evictedMeta;
    }

    /** A no-op entry has no payload to evict. */
    void evict() {
        if (key != null) {
            evictedMeta = meta();
            record = null;
            bytes = null;
            encoded = ByteString.EMPTY;
        }
    }

    /** @param loaded the same entry, read back from the log */
    void restore(RaftEntry loaded) {
        bytes = loaded.bytes;
        encoded = loaded.encoded;
        record = stored ? null : loaded.record;
        evictedMeta = null;
    }

    void markStored() {
        stored = true;
        older = null;
        record = null;
        evictedMeta = null;
    }

    /** Heap that the payload takes now: the encoded entry, and the decoded record as long as that is needed. */
    long payloadBytes() {
        return (bytes == null ? 0L : entry.bytes()) + (record == null ? 0 : entry.bytes());
    }

    /** Disk space that its record still needs. */
    long unstoredBytes() {
        return hasValue && !stored ? entry.bytes() : 0;
    }

    long metadataBytes() {
        return OVERHEAD_BYTES + (key == null ? 0 : key.bytes().length);
    }

    byte[] encoded() {
        return encoded.toByteArray();
    }
}
