package io.kvcluster.node.consensus;

import static io.kvcluster.node.consensus.ProtoFields.begin;
import static io.kvcluster.node.consensus.ProtoFields.framed;
import static io.kvcluster.node.consensus.ProtoFields.message;
import static io.kvcluster.node.consensus.ProtoFields.number;
import static io.kvcluster.node.consensus.ProtoFields.size;
import static io.kvcluster.node.consensus.ProtoFields.write;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.proto.raft.GroupAppend;
import io.kvcluster.proto.raft.GroupAppended;
import io.kvcluster.proto.raft.GroupMessage;
import io.kvcluster.proto.raft.GroupReplica;
import io.kvcluster.raft.Entry;
import io.kvcluster.raft.LogPosition;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.Term;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes appends and their responses in the wire format of {@link GroupMessage}. They make up nearly all
 * traffic of a busy group, and the generated builders cost more than the rest of their processing.
 */
final class AppendCodec {
    static final int APPEND = message(GroupMessage.APPEND_FIELD_NUMBER);
    static final int APPENDED = message(GroupMessage.APPENDED_FIELD_NUMBER);

    private static final int PREVIOUS = message(GroupAppend.PREVIOUS_FIELD_NUMBER);
    private static final int ENTRY = message(GroupAppend.ENTRIES_FIELD_NUMBER);
    private static final int COMMIT = number(GroupAppend.COMMIT_FIELD_NUMBER);
    private static final int ROUND = number(GroupAppend.ROUND_FIELD_NUMBER);
    private static final int HEALS = number(GroupAppend.HEALS_FIELD_NUMBER);
    private static final int EVERYWHERE = number(GroupAppend.EVERYWHERE_FIELD_NUMBER);

    private static final int MATCH = number(GroupAppended.MATCH_FIELD_NUMBER);
    private static final int ANSWERED_ROUND = number(GroupAppended.ROUND_FIELD_NUMBER);
    private static final int REPLICA = message(GroupAppended.REPLICA_FIELD_NUMBER);
    private static final int LIFE = number(GroupReplica.LIFE_FIELD_NUMBER);
    private static final int WHOLE = number(GroupReplica.WHOLE_FIELD_NUMBER);
    private static final int RESTORING = number(GroupReplica.RESTORING_FIELD_NUMBER);

    private AppendCodec() {}

    /** Converts the encoded entries of an append. */
    interface Entries {
        /** @param after the index before the first entry */
        List<Entry> arrived(long after, List<ByteString> entries) throws MalformedMessageException;
    }

    // --- encoding
    static ByteString encode(Message.Append append, List<ByteString> entries) {
        int fields = framed(size(append.previous()))
                + size(GroupAppend.COMMIT_FIELD_NUMBER, append.commit())
                + size(GroupAppend.ROUND_FIELD_NUMBER, append.round())
                + size(GroupAppend.HEALS_FIELD_NUMBER, append.restoredGeneration())
                + size(GroupAppend.EVERYWHERE_FIELD_NUMBER, append.minMatchIndex());
        int all = fields;
        for (ByteString entry : entries) {
            all += framed(entry.size());
        }
        byte[] head = new byte[framed(size(append.term())) + framed(all) - all + fields];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(head);
            write(out, GroupMessage.TERM_FIELD_NUMBER, append.term());
            begin(out, GroupMessage.APPEND_FIELD_NUMBER, all);
            write(out, GroupAppend.PREVIOUS_FIELD_NUMBER, append.previous());
            write(out, GroupAppend.COMMIT_FIELD_NUMBER, append.commit());
            write(out, GroupAppend.ROUND_FIELD_NUMBER, append.round());
            write(out, GroupAppend.HEALS_FIELD_NUMBER, append.restoredGeneration());
            write(out, GroupAppend.EVERYWHERE_FIELD_NUMBER, append.minMatchIndex());
            ByteString message = UnsafeByteOperations.unsafeWrap(head);
            for (ByteString entry : entries) {
                message = message.concat(beforeEntry(entry.size())).concat(entry); // does not copy the entry
            }
            return message;
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static ByteString beforeEntry(int bytes) throws IOException {
        byte[] before = new byte[framed(bytes) - bytes];
        begin(CodedOutputStream.newInstance(before), GroupAppend.ENTRIES_FIELD_NUMBER, bytes);
        return UnsafeByteOperations.unsafeWrap(before);
    }

    static ByteString encode(Message.Appended appended) {
        Message.ReplicaState replica = appended.replica();
        int state = size(GroupReplica.LIFE_FIELD_NUMBER, replica.generation())
                + (replica.complete() ? 2 : 0)
                + (replica.restoring() ? 2 : 0);
        int fields = size(GroupAppended.MATCH_FIELD_NUMBER, appended.match())
                + size(GroupAppended.ROUND_FIELD_NUMBER, appended.round())
                + framed(state);
        byte[] bytes = new byte[framed(size(appended.term())) + framed(fields)];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            write(out, GroupMessage.TERM_FIELD_NUMBER, appended.term());
            begin(out, GroupMessage.APPENDED_FIELD_NUMBER, fields);
            write(out, GroupAppended.MATCH_FIELD_NUMBER, appended.match());
            write(out, GroupAppended.ROUND_FIELD_NUMBER, appended.round());
            begin(out, GroupAppended.REPLICA_FIELD_NUMBER, state);
            write(out, GroupReplica.LIFE_FIELD_NUMBER, replica.generation());
            write(out, GroupReplica.WHOLE_FIELD_NUMBER, replica.complete() ? 1 : 0);
            write(out, GroupReplica.RESTORING_FIELD_NUMBER, replica.restoring() ? 1 : 0);
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    // --- decoding; the input is positioned after the tag
    static Message.Append append(Term term, CodedInputStream in, Entries here)
            throws IOException, MalformedMessageException {
        LogPosition previous = LogPosition.START;
        List<ByteString> entries = new ArrayList<>(1);
        long commit = 0;
        long round = 0;
        long restoredGeneration = 0;
        long minMatchIndex = 0;
        int outer = in.pushLimit(in.readRawVarint32());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == PREVIOUS) {
                previous = ProtoFields.position(in);
            } else if (tag == ENTRY) {
                entries.add(in.readBytes());
            } else if (tag == COMMIT) {
                commit = in.readUInt64();
            } else if (tag == ROUND) {
                round = in.readUInt64();
            } else if (tag == HEALS) {
                restoredGeneration = in.readUInt64();
            } else if (tag == EVERYWHERE) {
                minMatchIndex = in.readUInt64();
            } else {
                in.skipField(tag);
            }
        }
        in.popLimit(outer);
        return new Message.Append(
                term,
                previous,
                here.arrived(previous.index(), entries),
                commit,
                round,
                minMatchIndex,
                restoredGeneration);
    }

    static Message.Appended appended(Term term, CodedInputStream in) throws IOException {
        long match = 0;
        long round = 0;
        Message.ReplicaState replica = new Message.ReplicaState(0, false);
        int outer = in.pushLimit(in.readRawVarint32());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == MATCH) {
                match = in.readUInt64();
            } else if (tag == ANSWERED_ROUND) {
                round = in.readUInt64();
            } else if (tag == REPLICA) {
                replica = replica(in);
            } else {
                in.skipField(tag);
            }
        }
        in.popLimit(outer);
        return new Message.Appended(term, match, round, replica);
    }

    private static Message.ReplicaState replica(CodedInputStream in) throws IOException {
        long generation = 0;
        boolean complete = false;
        boolean restoring = false;
        int outer = in.pushLimit(in.readRawVarint32());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == LIFE) {
                generation = in.readUInt64();
            } else if (tag == WHOLE) {
                complete = in.readBool();
            } else if (tag == RESTORING) {
                restoring = in.readBool();
            } else {
                in.skipField(tag);
            }
        }
        in.popLimit(outer);
        return generation == 0 && complete && !restoring
                ? Message.ReplicaState.INITIAL
                : new Message.ReplicaState(generation, complete, restoring);
    }
}
