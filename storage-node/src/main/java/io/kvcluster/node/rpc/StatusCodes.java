package io.kvcluster.node.rpc;

import io.grpc.Status;
import io.kvcluster.node.command.Reason;

/**
 * Maps reason codes to HTTP and gRPC status codes. The node uses HTTP 504 and gRPC DEADLINE_EXCEEDED and UNKNOWN for
 * all unknown outcomes and for no other error, so its status code alone identifies them.
 */
final class StatusCodes {
    private StatusCodes() {}

    /** @param unknown true if the operation may have been applied */
    static Status.Code grpc(Reason reason, boolean unknown) {
        if (unknown) {
            return reason == Reason.TIMEOUT ? Status.Code.DEADLINE_EXCEEDED : Status.Code.UNKNOWN;
        }
        return switch (reason) {
            case KEY_EMPTY,
                    KEY_TOO_LARGE,
                    VALUE_TOO_LARGE,
                    BATCH_EMPTY,
                    BATCH_TOO_MANY_OPERATIONS,
                    BATCH_TOO_LARGE,
                    INVALID_CONSISTENCY,
                    INVALID_CONTEXT,
                    INVALID_TTL,
                    INVALID_IF_VERSION,
                    INVALID_KEY_ENCODING,
                    INVALID_BODY,
                    INVALID_PARAMETER,
                    BODY_TOO_LARGE,
                    INVALID_OPERATION,
                    NOT_ACCEPTABLE,
                    UNSUPPORTED_MEDIA_TYPE,
                    INVALID_REQUEST_ID,
                    TXN_TOO_LARGE,
                    IDEMPOTENCY_KEY_REUSED -> Status.Code.INVALID_ARGUMENT;
            case UNKNOWN_PATH, METHOD_NOT_ALLOWED, NOT_BUILT -> Status.Code.UNIMPLEMENTED;
            case UNAUTHENTICATED -> Status.Code.UNAUTHENTICATED;
            case FOREIGN_ORIGIN, FORBIDDEN -> Status.Code.PERMISSION_DENIED;
            case NOT_FOUND -> Status.Code.NOT_FOUND;
            case HISTORY_GONE -> Status.Code.OUT_OF_RANGE;
            // A plain retry fails again. The client must first resolve the siblings, or contact a replica.
            case TOO_MANY_SIBLINGS -> Status.Code.ABORTED;
            case NOT_A_REPLICA,
                    VERSION_MISMATCH,
                    CONDITION_FAILED,
                    NOT_AN_INTEGER,
                    INTEGER_OUT_OF_RANGE,
                    NEEDS_LAST_WRITER_WINS,
                    NOT_LEADER,
                    MULTI_WRITER_KEY,
                    READ_ONLY,
                    IDEMPOTENCY_KEY_EXPIRED,
                    TLS_REQUIRED -> Status.Code.FAILED_PRECONDITION;
            case OVERLOADED, DISK_FULL -> Status.Code.RESOURCE_EXHAUSTED;
            case NO_RING,
                    LOADING,
                    LINK_DOWN,
                    NOT_ENOUGH_REPLICAS,
                    CLOCK_SKEW,
                    STARTING,
                    SHUTTING_DOWN,
                    CANNOT_SAY,
                    WRONG_EPOCH,
                    STORE_FAILED,
                    NO_LEADER,
                    // The deadline passed, or the peer disconnected, before anything was sent.
                    TIMEOUT,
                    PEER_LOST -> Status.Code.UNAVAILABLE;
            case INTERNAL -> Status.Code.INTERNAL;
        };
    }

    /** @param unknown true if the operation may have been applied */
    static int http(Reason reason, boolean unknown) {
        if (unknown) {
            return 504;
        }
        return switch (reason) {
            case KEY_EMPTY,
                    KEY_TOO_LARGE,
                    BATCH_EMPTY,
                    BATCH_TOO_MANY_OPERATIONS,
                    INVALID_CONSISTENCY,
                    INVALID_CONTEXT,
                    INVALID_TTL,
                    INVALID_IF_VERSION,
                    INVALID_KEY_ENCODING,
                    INVALID_BODY,
                    INVALID_PARAMETER,
                    INVALID_OPERATION,
                    INVALID_REQUEST_ID -> 400;
            case VALUE_TOO_LARGE, BATCH_TOO_LARGE, BODY_TOO_LARGE, TXN_TOO_LARGE -> 413;
            case UNAUTHENTICATED -> 401;
            case FOREIGN_ORIGIN, NOT_LEADER, READ_ONLY, FORBIDDEN, TLS_REQUIRED -> 403;
            case UNKNOWN_PATH, NOT_FOUND -> 404;
            case METHOD_NOT_ALLOWED -> 405;
            case NOT_ACCEPTABLE -> 406;
            case TOO_MANY_SIBLINGS, NEEDS_LAST_WRITER_WINS, MULTI_WRITER_KEY, NOT_AN_INTEGER, INTEGER_OUT_OF_RANGE ->
                409;
            case HISTORY_GONE, IDEMPOTENCY_KEY_EXPIRED -> 410;
            case VERSION_MISMATCH, CONDITION_FAILED -> 412;
            case UNSUPPORTED_MEDIA_TYPE -> 415;
            case NOT_A_REPLICA -> 421;
            case IDEMPOTENCY_KEY_REUSED -> 422;
            case INTERNAL -> 500;
            case NOT_BUILT -> 501;
            case NO_RING,
                    LOADING,
                    LINK_DOWN,
                    NOT_ENOUGH_REPLICAS,
                    OVERLOADED,
                    CLOCK_SKEW,
                    STARTING,
                    SHUTTING_DOWN,
                    CANNOT_SAY,
                    WRONG_EPOCH,
                    STORE_FAILED,
                    NO_LEADER,
                    TIMEOUT,
                    PEER_LOST -> 503;
            case DISK_FULL -> 507;
        };
    }
}
