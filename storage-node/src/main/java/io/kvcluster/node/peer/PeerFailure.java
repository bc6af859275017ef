package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.PeerStatus;

/** The reason why a request failed: it did not reach the peer, no response arrived, or the peer rejected it. */
public enum PeerFailure {
    /** The request definitely did not leave this node or its relay, because there was no link or its queue was full. */
    NOT_SENT,
    /** The link closed, and the request may have been sent. */
    LOST,
    /** No response arrived before the deadline. The request may have been executed, or may be executed later. */
    TIMEOUT,

    /** The partition has changed since the request's ring epoch. The rejection carried the newer ring. */
    WRONG_EPOCH,
    NOT_A_REPLICA,
    /** The peer's replica is incomplete or suspect. */
    CANNOT_SAY,
    /** The record requested by a repair fails its checksum on the peer. */
    RECORD_DAMAGED,
    /** The key is Raft-owned, or is being promoted. */
    OWNED,
    OVERLOADED,
    DISK_FULL,
    /** The peer rejected the frame because its HLC was too far ahead. */
    CLOCK_SKEW,
    /** The deadline passed before the peer started the request. */
    EXPIRED,
    /** The timestamp of a client write is at or below the peer's promise (ADR 17). */
    BELOW_WATERMARK,
    /** The peer could not decode or execute the request. */
    FAILED;

    /** Returns true if the peer responded with a rejection. */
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
            case PEER_NOT_RELAYED -> NOT_SENT;
            case PEER_RELAY_LOST -> LOST;
            case PEER_CANNOT_SAY, PEER_SHUTTING_DOWN, OK, PEER_STATUS_UNSPECIFIED, UNRECOGNIZED -> CANNOT_SAY;
        };
    }
}
