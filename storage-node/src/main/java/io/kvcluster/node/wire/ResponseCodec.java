package io.kvcluster.node.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.proto.kv.Failure;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.KeyValue;
import io.kvcluster.proto.kv.ServedBy;
import io.kvcluster.proto.kv.Sibling;
import io.kvcluster.proto.kv.WriteResponse;
import java.util.List;
import java.util.Optional;

/**
 * Converts between outcomes and protobuf responses.
 *
 * <p>{@code callerEpoch} is the caller's ring epoch, or 0 for none. A response includes the coordinator's epoch only if
 * it is newer. A read whose siblings are all tombstones is encoded as NOT_FOUND, with its context.
 */
public final class ResponseCodec {
    /** The message of every NOT_FOUND response. */
    public static final String NOT_FOUND_MESSAGE = "the key has no value";

    private ResponseCodec() {}

    public static WriteResponse encode(Outcome.Applied applied, long callerEpoch) {
        return WriteResponse.newBuilder()
                .setVersion(applied.version())
                .setContext(wrap(applied.contextToken()))
                .setServedBy(encode(applied.servedBy(), callerEpoch))
                .build();
    }

    /**
     * Returns the live sibling with the greatest dot, which is the response's main value; empty if the key has no
     * value.
     */
    public static Optional<Outcome.Version> newestLiveVersion(Outcome.Read read) {
        for (Outcome.Version sibling : read.siblings()) {
            if (!sibling.deleted()) {
                return Optional.of(sibling);
            }
        }
        return Optional.empty();
    }

    /** Encodes a read that found a value; see {@link #newestLiveVersion}. */
    public static GetResponse encode(Outcome.Read read, Outcome.Version shown, long callerEpoch) {
        return values(read, shown)
                .setServedBy(encode(read.servedBy(), callerEpoch))
                .build();
    }

    /** Encodes an item of a page or a watch. The read must have found a value. */
    public static KeyValue encode(Key key, Outcome.Read read) {
        return KeyValue.newBuilder()
                .setKey(wrap(key.bytes()))
                .setValue(values(read, newestLiveVersion(read).orElseThrow()))
                .build();
    }

    private static GetResponse.Builder values(Outcome.Read read, Outcome.Version shown) {
        GetResponse.Builder response = GetResponse.newBuilder()
                .setValue(value(shown))
                .setVersion(shown.version())
                .setExpiresAtMillis(shown.expiresAtMillis())
                .setValueType(ValueTypes.encode(shown.type()))
                .setContext(wrap(read.contextToken()));
        if (read.siblings().size() > 1) {
            read.siblings().forEach(sibling -> response.addSiblings(encode(sibling)));
        }
        return response;
    }

    /** Encodes a read that found no value. */
    public static Failure notFound(Outcome.Read read, long callerEpoch) {
        return Failure.newBuilder()
                .setReason(Reasons.encode(Reason.NOT_FOUND))
                .setMessage(NOT_FOUND_MESSAGE)
                .setNotApplied(true)
                .setContext(wrap(read.contextToken()))
                .setServedBy(encode(read.servedBy(), callerEpoch))
                .build();
    }

    public static Failure encode(Outcome.NotApplied refused) {
        Failure.Builder failure = failure(refused.reason(), refused.message(), true, refused.retryable())
                .setVersion(refused.version())
                .setReplayed(refused.receipt() == Outcome.ReceiptState.REPLAYED)
                .setNoReceipt(refused.receipt() == Outcome.ReceiptState.ABSENT);
        Outcome.FailedItem item = refused.item();
        if (item != null) {
            failure.setIndex(item.index())
                    .setKey(
                            item.key() == null
                                    ? ByteString.EMPTY
                                    : wrap(item.key().bytes()))
                    .setExpiresAtMillis(item.expiresAtMillis());
        }
        Outcome.Leader leader = refused.leader();
        if (leader != null) {
            failure.setLeader(leader.name()).setLeaderAddress(leader.address());
        }
        return failure.build();
    }

    public static Failure encode(Outcome.Unknown unknown) {
        Outcome.NotApplied refusal = unknown.refusal();
        return failure(unknown.reason(), unknown.message(), false, refusal != null && refusal.retryable())
                .setRefusal(refusal == null ? "" : refusal.message())
                .build();
    }

    public static Outcome decode(WriteResponse response) {
        return new Outcome.Applied(
                response.getVersion(), response.getContext().toByteArray(), decode(response.getServedBy()));
    }

    public static Outcome decode(GetResponse response) {
        List<Outcome.Version> siblings = response.getSiblingsCount() == 0
                ? List.of(decode(Sibling.newBuilder()
                        .setVersion(response.getVersion())
                        .setValue(response.getValue())
                        .setExpiresAtMillis(response.getExpiresAtMillis())
                        .setValueType(response.getValueType())
                        .build()))
                : response.getSiblingsList().stream().map(ResponseCodec::decode).toList();
        return new Outcome.Read(siblings, response.getContext().toByteArray(), decode(response.getServedBy()));
    }

    public static Outcome decode(Failure failure) {
        Reason reason = Reasons.decode(failure.getReason());
        if (reason == Reason.NOT_FOUND) {
            return new Outcome.Read(List.of(), failure.getContext().toByteArray(), decode(failure.getServedBy()));
        }
        return failure.getNotApplied()
                ? new Outcome.NotApplied(
                        reason,
                        failure.getRetryable(),
                        failure.getMessage(),
                        failure.getVersion(),
                        failure.getLeader().isEmpty()
                                ? null
                                : new Outcome.Leader(failure.getLeader(), failure.getLeaderAddress()),
                        null,
                        failure.hasIndex() ? failedItem(failure) : null,
                        receiptState(failure))
                : new Outcome.Unknown(reason, failure.getMessage());
    }

    private static Outcome.FailedItem failedItem(Failure failure) {
        Key key = failure.getKey().isEmpty() ? null : Key.of(failure.getKey().toByteArray());
        return new Outcome.FailedItem(failure.getIndex(), key, failure.getExpiresAtMillis());
    }

    private static Outcome.ReceiptState receiptState(Failure failure) {
        if (failure.getReplayed()) {
            return Outcome.ReceiptState.REPLAYED;
        }
        return failure.getNoReceipt() ? Outcome.ReceiptState.ABSENT : Outcome.ReceiptState.UNREAD;
    }

    private static Failure.Builder failure(Reason reason, String message, boolean notApplied, boolean retryable) {
        return Failure.newBuilder()
                .setReason(Reasons.encode(reason))
                .setMessage(message)
                .setNotApplied(notApplied)
                .setRetryable(retryable);
    }

    private static Sibling encode(Outcome.Version sibling) {
        return Sibling.newBuilder()
                .setValue(value(sibling))
                .setVersion(sibling.version())
                .setDeleted(sibling.deleted())
                .setExpiresAtMillis(sibling.expiresAtMillis())
                .setValueType(ValueTypes.encode(sibling.type()))
                .build();
    }

    private static Outcome.Version decode(Sibling sibling) {
        return new Outcome.Version(
                sibling.getVersion(),
                sibling.getValue().toByteArray(),
                0,
                sibling.getValue().size(),
                sibling.getDeleted(),
                sibling.getExpiresAtMillis(),
                ValueTypes.decode(sibling.getValueType()));
    }

    static ServedBy encode(Outcome.ServingInfo service, long callerEpoch) {
        return ServedBy.newBuilder()
                .setNode(service.node())
                .setConsistency(Levels.encode(service.level()))
                .setReplicas(service.replicas())
                .setRingEpoch(callerEpoch < service.ringEpoch() ? service.ringEpoch() : 0)
                .build();
    }

    static Outcome.ServingInfo decode(ServedBy served) {
        return new Outcome.ServingInfo(
                served.getNode(),
                Levels.decodeServedLevel(served.getConsistency()),
                served.getReplicas(),
                served.getRingEpoch());
    }

    private static ByteString value(Outcome.Version version) {
        return UnsafeByteOperations.unsafeWrap(version.buffer(), version.offset(), version.length());
    }

    /** Outcomes are immutable, so their arrays are not copied. */
    private static ByteString wrap(byte[] bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }
}
