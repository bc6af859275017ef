package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.PeerStatus;

/** Why there is no answer: the request did not reach the peer, or its answer did not come back, or the peer refused it. */
public enum PeerFailure {
    /** The request certainly never left this node: no link, or its queue is full. */
    NOT_SENT,
    /** The link broke after the request may have left. */
    LOST,
    /** No answer by the deadline; the request may have been carried out, or may be later. */
    TIMEOUT,

    /** The partition has changed since the ring under which the request was made. The newer ring has come with the refusal. */
    WRONG_EPOCH,
    NOT_A_REPLICA,
    /** The peer's copy is incomplete or in doubt. */
    CANNOT_SAY,
    /** The record that a repair asked for fails its checksum on the peer. */
    RECORD_DAMAGED,
    /** The partition's group decides on the key, or is taking it over. */
    OWNED,
    OVERLOADED,
    DISK_FULL,
    /** Its HLC was too far ahead. */
    CLOCK_SKEW,
    /** The deadline had passed before the work began. */
    EXPIRED,
    /** A client's write at or below a stamp up to which the peer has promised that it holds everything. */
    BELOW_WATERMARK,
    /** The peer could not read the request or carry it out. */
    FAILED;

    /** The peer has answered, and does not do it. */
    public boolean isRefusal() {
        return switch (this) {
            case NOT_SENT, LOST, TIMEOUT -> false;
            default -> true;
        };
    }

    static PeerFailure of(PeerStatus refusal) {
        return switch (refusal) {
            case PEER_WRONG_EPOCH -> WRONG_EPOCH;
            case PEER_NOT_A_REPLICA -> NOT_A_REPLICA;
            case PEER_WRONG_MODE -> OWNED;
            case PEER_OVERLOADED -> OVERLOADED;
            case PEER_DISK_FULL -> DISK_FULL;
            case PEER_CLOCK_SKEW -> CLOCK_SKEW;
            case PEER_EXPIRED -> EXPIRED;
            case PEER_BELOW_WATERMARK -> BELOW_WATERMARK;
            case PEER_RECORD_DAMAGED -> RECORD_DAMAGED;
            case PEER_FAILED -> FAILED;
            case PEER_CANNOT_SAY, PEER_SHUTTING_DOWN, OK, PEER_STATUS_UNSPECIFIED, UNRECOGNIZED -> CANNOT_SAY;
        };
    }
}
