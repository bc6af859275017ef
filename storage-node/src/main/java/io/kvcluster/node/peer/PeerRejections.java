package io.kvcluster.node.peer;

import io.kvcluster.node.command.Limits;
import io.kvcluster.proto.kv.Failure;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.peer.ForwardAnswer;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.peer.RingUpdate;
import io.kvcluster.proto.ring.RingTable;
import org.jspecify.annotations.Nullable;

/**
 * Builds and reads rejections. A rejection has a status in its header, and carries the newer ring if the request's
 * epoch was too old.
 */
final class PeerRejections {
    private static final Failure FORWARD_SKEWED = Failure.newBuilder()
            .setReason(Reason.CLOCK_SKEW)
            .setMessage(
                    "the clock of the node that forwarded the request is too far ahead of the replica's clock; synchronize the clocks")
            .setNotApplied(true)
            .setRetryable(true)
            .build();

    private static final Failure FORWARD_TOO_LARGE = Failure.newBuilder()
            .setReason(Reason.INTERNAL)
            .setMessage(
                    "the key's values are too large to forward between nodes; send the request directly to a replica (see /mapping)")
            .setNotApplied(true)
            .build();

    private static final Failure FORWARD_EXCLUDED = Failure.newBuilder()
            .setReason(Reason.WRONG_EPOCH)
            .setMessage(
                    "a forced recovery excluded the node that received the request, or the replica to which it forwarded it")
            .setNotApplied(true)
            .setRetryable(true)
            .build();

    private static final Failure FORWARD_OVERLOADED = Failure.newBuilder()
            .setReason(Reason.OVERLOADED)
            .setMessage("the node to which the request was forwarded has no memory for it; retry with backoff")
            .setNotApplied(true)
            .setRetryable(true)
            .build();

    /** <b>Must</b> not say that nothing was applied, or the requester would send the transaction again. */
    private static final Failure TXN_RESPONSE_DROPPED = Failure.newBuilder()
            .setReason(Reason.OVERLOADED)
            .setMessage("a node had no memory for the results of the transaction; the write may have been applied")
            .build();

    private PeerRejections() {}

    /** Rejects a request to or from a store that a forced recovery excluded. */
    static PeerMessage.Builder excluded(PeerMessage request, @Nullable RingTable ring) {
        return request.getBodyCase() == BodyCase.FORWARD_REQUEST
                ? forward(request, FORWARD_EXCLUDED)
                : of(request, PeerStatus.PEER_WRONG_EPOCH, ring);
    }

    /**
     * Builds a rejection.
     *
     * @param newer the newer ring to attach, or null
     */
    static PeerMessage.Builder of(PeerMessage request, PeerStatus reason, @Nullable RingTable newer) {
        if (request.getBodyCase() == BodyCase.FORWARD_REQUEST) {
            // Only these two get here. Any other failure of a forwarded operation is returned as its outcome.
            return forward(request, reason == PeerStatus.PEER_OVERLOADED ? FORWARD_OVERLOADED : FORWARD_SKEWED);
        }
        PeerMessage.Builder refusal =
                PeerMessage.newBuilder().setId(request.getId()).setRefusal(reason);
        return newer == null
                ? refusal
                : refusal.setRingUpdate(RingUpdate.newBuilder().setRing(newer));
    }

    /** Builds the rejection that replaces a response above the receiver's size limit. */
    static PeerMessage tooLarge(PeerMessage response) {
        PeerMessage.Builder small = response.hasForwardAnswer()
                ? forward(response, FORWARD_TOO_LARGE)
                : PeerMessage.newBuilder().setId(response.getId()).setRefusal(PeerStatus.PEER_FAILED);
        return small.build();
    }

    /** The heap that a decoded response takes. */
    static long memoryBytes(PeerMessage response) {
        return response.getSerializedSize()
                + Limits.TXN_ITEM_BYTES * response.getForwardAnswer().getTxn().getResultsCount();
    }

    /** Whether a rejection may replace the response: it has data that can be read again, or large results of a transaction. */
    static boolean isRefusable(PeerMessage response) {
        return switch (response.getBodyCase()) {
            case READ_ANSWER -> !response.getReadAnswer().getRecord().isEmpty();
            case FORWARD_ANSWER ->
                response.getForwardAnswer().hasGot()
                        || response.getForwardAnswer().hasRecord()
                        || (response.getForwardAnswer().hasTxn()
                                && memoryBytes(response) > Limits.TXN_SMALL_RESPONSE_BYTES);
            case TXN_STEP_RESPONSE -> response.getSerializedSize() > Limits.TXN_SMALL_RESPONSE_BYTES;
            case FEED_READ_RESPONSE, KEYS_ANSWER, SCAN_RESPONSE -> true;
            default -> false;
        };
    }

    /** Builds the rejection that replaces such a response if there is no memory for it. */
    static PeerMessage overloaded(PeerMessage response) {
        PeerMessage.Builder rejection = PeerMessage.newBuilder().setId(response.getId());
        return switch (response.getBodyCase()) {
            case FORWARD_ANSWER ->
                forward(response, response.getForwardAnswer().hasTxn() ? TXN_RESPONSE_DROPPED : FORWARD_OVERLOADED)
                        .build();
            default -> rejection.setRefusal(PeerStatus.PEER_OVERLOADED).build();
        };
    }

    private static PeerMessage.Builder forward(PeerMessage message, Failure reason) {
        return PeerMessage.newBuilder()
                .setId(message.getId())
                .setForwardAnswer(ForwardAnswer.newBuilder().setFailure(reason));
    }

    /** Returns the rejection status, or OK for a successful response. */
    static PeerStatus status(PeerMessage response) {
        return response.getRefusalValue() == 0 ? statusInBody(response) : response.getRefusal();
    }

    /** <b>Must</b>: the previous release rejects some reads in the body, which would otherwise count as "key absent". */
    private static PeerStatus statusInBody(PeerMessage response) {
        return switch (response.getBodyCase()) {
            case VERSION_ANSWER -> response.getVersionAnswer().getStatus();
            case READ_ANSWER -> response.getReadAnswer().getStatus();
            case WRITE_ANSWER -> response.getWriteAnswer().getStatus();
            case EXCHANGE_ANSWER -> response.getExchangeAnswer().getStatus();
            case TREE_ANSWER -> response.getTreeAnswer().getStatus();
            case BUCKET_ANSWER -> response.getBucketAnswer().getStatus();
            case EXCHANGE_DONE_ANSWER -> response.getExchangeDoneAnswer().getStatus();
            default -> PeerStatus.OK;
        };
    }

    /** Returns the ring attached to a rejection, or the default instance if there is none. */
    static RingTable newerRing(PeerMessage refusal) {
        return refusal.getRingUpdate().getRing();
    }
}
