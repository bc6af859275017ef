package io.kvcluster.node.peer;

import io.kvcluster.proto.kv.Failure;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.peer.ForwardAnswer;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.peer.ReadAnswer;
import io.kvcluster.proto.peer.RingUpdate;
import io.kvcluster.proto.ring.RingTable;
import org.jspecify.annotations.Nullable;

/** A refusal is a message with a status in its head, and with the newer ring when the request was made under one that is too old. */
final class Refusals {
    private static final Failure FORWARD_SKEWED = Failure.newBuilder()
            .setReason(Reason.CLOCK_SKEW)
            .setMessage("the clock of the node that was asked first is too far ahead of the replica's")
            .setNotApplied(true)
            .setRetryable(true)
            .build();

    private static final Failure FORWARD_TOO_LARGE = Failure.newBuilder()
            .setReason(Reason.INTERNAL)
            .setMessage(
                    "the values of the key are larger than a message to the node that was asked first: ask a replica, which /mapping names")
            .setNotApplied(true)
            .build();

    private static final Failure FORWARD_EXCLUDED = Failure.newBuilder()
            .setReason(Reason.WRONG_EPOCH)
            .setMessage(
                    "a forced recovery excluded the node that received the request, or the replica to which it forwarded it")
            .setNotApplied(true)
            .setRetryable(true)
            .build();

    private Refusals() {}

    /** For a request to or from a store that a forced recovery excluded. */
    static PeerMessage.Builder excluded(PeerMessage request, @Nullable RingTable ring) {
        return request.getBodyCase() == BodyCase.FORWARD_REQUEST
                ? forward(request, FORWARD_EXCLUDED)
                : of(request, PeerStatus.PEER_WRONG_EPOCH, ring);
    }

    /** In the form of the request. @param newer the ring that its sender lacks */
    static PeerMessage.Builder of(PeerMessage request, PeerStatus why, @Nullable RingTable newer) {
        if (request.getBodyCase() == BodyCase.FORWARD_REQUEST) {
            // By the clock alone: whatever else keeps a forwarded operation from its end is an outcome of it.
            return forward(request, FORWARD_SKEWED);
        }
        if (request.getDeadlineMillis() == 0) {
            return EarlierForm.refusal(request, why, newer);
        }
        PeerMessage.Builder refusal =
                PeerMessage.newBuilder().setId(request.getId()).setRefusal(why);
        return newer == null
                ? refusal
                : refusal.setRingUpdate(RingUpdate.newBuilder().setRing(newer));
    }

    /** In place of an answer that is larger than its receiver takes. */
    static PeerMessage tooLarge(PeerMessage answer) {
        PeerMessage.Builder small = answer.hasForwardAnswer()
                ? forward(answer, FORWARD_TOO_LARGE)
                // Of a record. Every release knows this form, and earlier ones take smaller messages.
                : PeerMessage.newBuilder()
                        .setId(answer.getId())
                        .setReadAnswer(ReadAnswer.newBuilder().setStatus(PeerStatus.PEER_FAILED));
        return small.build();
    }

    private static PeerMessage.Builder forward(PeerMessage message, Failure why) {
        return PeerMessage.newBuilder()
                .setId(message.getId())
                .setForwardAnswer(ForwardAnswer.newBuilder().setFailure(why));
    }

    /** Why the request was refused; OK for an answer. */
    static PeerStatus status(PeerMessage answer) {
        return answer.getRefusalValue() == 0 ? EarlierForm.status(answer) : answer.getRefusal();
    }

    /** That came with a refusal; the default instance when there is none. */
    static RingTable newerRing(PeerMessage refusal) {
        return refusal.hasRingUpdate() ? refusal.getRingUpdate().getRing() : EarlierForm.newerRing(refusal);
    }
}
