package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.BucketAnswer;
import io.kvcluster.proto.peer.ExchangeAnswer;
import io.kvcluster.proto.peer.ExchangeDoneAnswer;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.peer.ReadAnswer;
import io.kvcluster.proto.peer.TreeAnswer;
import io.kvcluster.proto.peer.VersionAnswer;
import io.kvcluster.proto.peer.WriteAnswer;
import io.kvcluster.proto.ring.RingTable;
import org.jspecify.annotations.Nullable;

/**
 * The message format up to protocol 3: a request carries its partition and deadline in the body, and a rejection is a
 * normal response with an error status. Do not add message types here; newer types require protocol 4.
 */
final class LegacyMessageFormat {
    private LegacyMessageFormat() {}

    /** Returns the partition of a legacy request, which is recognized by having no deadline in its header. */
    static int partition(PeerMessage request) {
        return switch (request.getBodyCase()) {
            case VERSION_QUESTION -> request.getVersionQuestion().getPartition();
            case READ_REQUEST -> request.getReadRequest().getPartition();
            case WRITE_REQUEST -> request.getWriteRequest().getPartition();
            case EXCHANGE_REQUEST -> request.getExchangeRequest().getPartition();
            case TREE_REQUEST -> request.getTreeRequest().getPartition();
            case BUCKET_REQUEST -> request.getBucketRequest().getPartition();
            case EXCHANGE_DONE -> request.getExchangeDone().getPartition();
            default -> 0;
        };
    }

    /** Returns the deadline from the body of a legacy request. */
    static int deadlineMillis(PeerMessage request) {
        return switch (request.getBodyCase()) {
            case VERSION_QUESTION -> request.getVersionQuestion().getDeadlineMillis();
            case READ_REQUEST -> request.getReadRequest().getDeadlineMillis();
            case WRITE_REQUEST -> request.getWriteRequest().getDeadlineMillis();
            case FORWARD_REQUEST -> request.getForwardRequest().getDeadlineMillis();
            case EXCHANGE_REQUEST -> request.getExchangeRequest().getDeadlineMillis();
            case TREE_REQUEST -> request.getTreeRequest().getDeadlineMillis();
            case BUCKET_REQUEST -> request.getBucketRequest().getDeadlineMillis();
            case EXCHANGE_DONE -> request.getExchangeDone().getDeadlineMillis();
            default -> 0;
        };
    }

    /** Copies partition and deadline from the header into the body, for older peers. */
    static void copyHeaderToBody(PeerMessage.Builder request) {
        int partition = request.getPartition();
        int millis = request.getDeadlineMillis();
        switch (request.getBodyCase()) {
            case VERSION_QUESTION ->
                request.getVersionQuestionBuilder().setPartition(partition).setDeadlineMillis(millis);
            case READ_REQUEST ->
                request.getReadRequestBuilder().setPartition(partition).setDeadlineMillis(millis);
            case WRITE_REQUEST ->
                request.getWriteRequestBuilder().setPartition(partition).setDeadlineMillis(millis);
            case FORWARD_REQUEST -> request.getForwardRequestBuilder().setDeadlineMillis(millis);
            case EXCHANGE_REQUEST ->
                request.getExchangeRequestBuilder().setPartition(partition).setDeadlineMillis(millis);
            case TREE_REQUEST ->
                request.getTreeRequestBuilder().setPartition(partition).setDeadlineMillis(millis);
            case BUCKET_REQUEST ->
                request.getBucketRequestBuilder().setPartition(partition).setDeadlineMillis(millis);
            case EXCHANGE_DONE ->
                request.getExchangeDoneBuilder().setPartition(partition).setDeadlineMillis(millis);
            default -> {}
        }
    }

    /**
     * Builds a legacy rejection.
     *
     * @param newer the newer ring to attach, or null
     */
    static PeerMessage.Builder refusal(PeerMessage request, PeerStatus status, @Nullable RingTable newer) {
        PeerMessage.Builder response = PeerMessage.newBuilder().setId(request.getId());
        return switch (request.getBodyCase()) {
            case VERSION_QUESTION -> {
                VersionAnswer.Builder version = VersionAnswer.newBuilder().setStatus(status);
                yield response.setVersionAnswer(newer == null ? version : version.setRing(newer));
            }
            case READ_REQUEST -> {
                ReadAnswer.Builder read = ReadAnswer.newBuilder().setStatus(status);
                yield response.setReadAnswer(newer == null ? read : read.setRing(newer));
            }
            case EXCHANGE_REQUEST ->
                response.setExchangeAnswer(ExchangeAnswer.newBuilder().setStatus(status));
            case TREE_REQUEST -> response.setTreeAnswer(TreeAnswer.newBuilder().setStatus(status));
            case BUCKET_REQUEST ->
                response.setBucketAnswer(BucketAnswer.newBuilder().setStatus(status));
            case EXCHANGE_DONE ->
                response.setExchangeDoneAnswer(ExchangeDoneAnswer.newBuilder().setStatus(status));
            default -> {
                WriteAnswer.Builder write = WriteAnswer.newBuilder().setStatus(status);
                yield response.setWriteAnswer(newer == null ? write : write.setRing(newer));
            }
        };
    }

    /** Returns the status from the response body, or OK if the response type has no status. */
    static PeerStatus status(PeerMessage response) {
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
        return switch (refusal.getBodyCase()) {
            case VERSION_ANSWER -> refusal.getVersionAnswer().getRing();
            case READ_ANSWER -> refusal.getReadAnswer().getRing();
            case WRITE_ANSWER -> refusal.getWriteAnswer().getRing();
            default -> RingTable.getDefaultInstance();
        };
    }
}
