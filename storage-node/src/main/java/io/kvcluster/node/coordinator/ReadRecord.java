package io.kvcluster.node.coordinator;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.proto.feed.RecordResult;

/**
 * The result of a linearizable read, including tombstones and expired values.
 *
 * @param record {@link KeyRecord#EMPTY} if the key is absent. Its ownership is always leaderless, so that results can be
 *     merged in any order
 * @param decidedMillis the HLC time at which expiry was evaluated
 * @param recoveryEpoch the latest forced recovery in the ring of the node that served the read
 */
public record ReadRecord(KeyRecord record, long decidedMillis, long recoveryEpoch) {
    public ReadRecord {
        record = record.withOwnership(KeyOwnership.LEADERLESS);
    }

    public RecordResult encode() {
        return RecordResult.newBuilder()
                .setRecord(UnsafeByteOperations.unsafeWrap(RecordCodec.encode(record)))
                .setDecidedMillis(decidedMillis)
                .setRecoveryEpoch(recoveryEpoch)
                .build();
    }

    public static ReadRecord decode(RecordResult result) throws MalformedMessageException {
        return new ReadRecord(
                PeerValueDecoder.record(result.getRecord()), result.getDecidedMillis(), result.getRecoveryEpoch());
    }
}
