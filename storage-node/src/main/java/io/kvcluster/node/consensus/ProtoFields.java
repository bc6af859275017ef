package io.kvcluster.node.consensus;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.kvcluster.proto.raft.GroupPlace;
import io.kvcluster.proto.raft.GroupTerm;
import io.kvcluster.raft.LogPosition;
import io.kvcluster.raft.Term;
import java.io.IOException;

/** Protobuf encoding helpers for the most frequent messages. Like protobuf, they omit fields that are 0. */
final class ProtoFields {
    private static final int RING = number(GroupTerm.RING_FIELD_NUMBER);
    private static final int ELECTION = number(GroupTerm.ELECTION_FIELD_NUMBER);
    private static final int INDEX = number(GroupPlace.INDEX_FIELD_NUMBER);
    private static final int TERM = message(GroupPlace.TERM_FIELD_NUMBER);

    private ProtoFields() {}

    /** The tag of a varint field. */
    static int number(int field) {
        return field << 3 | WireFormat.WIRETYPE_VARINT;
    }

    /** The tag of a message or bytes field. */
    static int message(int field) {
        return field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }

    // --- sizes
    static int size(int field, long value) {
        return value == 0 ? 0 : CodedOutputStream.computeUInt64Size(field, value);
    }

    static int size(Term term) {
        return size(GroupTerm.RING_FIELD_NUMBER, term.epoch()) + size(GroupTerm.ELECTION_FIELD_NUMBER, term.election());
    }

    static int size(LogPosition position) {
        return size(GroupPlace.INDEX_FIELD_NUMBER, position.index()) + framed(size(position.term()));
    }

    /** The size including a one-byte tag and the length prefix. */
    static int framed(int bytes) {
        return 1 + CodedOutputStream.computeUInt32SizeNoTag(bytes) + bytes;
    }

    // --- encoding
    static void write(CodedOutputStream out, int field, long value) throws IOException {
        if (value != 0) {
            out.writeUInt64(field, value);
        }
    }

    /** Writes the tag and the length of a message or bytes field. */
    static void begin(CodedOutputStream out, int field, int bytes) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(bytes);
    }

    static void write(CodedOutputStream out, int field, Term term) throws IOException {
        begin(out, field, size(term));
        write(out, GroupTerm.RING_FIELD_NUMBER, term.epoch());
        write(out, GroupTerm.ELECTION_FIELD_NUMBER, term.election());
    }

    static void write(CodedOutputStream out, int field, LogPosition position) throws IOException {
        begin(out, field, size(position));
        write(out, GroupPlace.INDEX_FIELD_NUMBER, position.index());
        write(out, GroupPlace.TERM_FIELD_NUMBER, position.term());
    }

    // --- decoding
    static Term term(CodedInputStream in) throws IOException {
        int outer = in.pushLimit(in.readRawVarint32());
        long ring = 0;
        long election = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == RING) {
                ring = in.readUInt64();
            } else if (tag == ELECTION) {
                election = in.readUInt64();
            } else {
                in.skipField(tag);
            }
        }
        in.popLimit(outer);
        return new Term(ring, election);
    }

    static LogPosition position(CodedInputStream in) throws IOException {
        int outer = in.pushLimit(in.readRawVarint32());
        long index = 0;
        Term term = Term.NONE;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == INDEX) {
                index = in.readUInt64();
            } else if (tag == TERM) {
                term = term(in);
            } else {
                in.skipField(tag);
            }
        }
        in.popLimit(outer);
        return new LogPosition(index, term);
    }
}
