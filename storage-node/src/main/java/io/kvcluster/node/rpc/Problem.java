package io.kvcluster.node.rpc;

import io.grpc.Status;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.Levels;
import io.kvcluster.node.wire.ResponseCodec;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A client-facing error, independent of its gRPC or HTTP encoding.
 *
 * @param effect whether the operation may have changed data
 * @param retryable whether the same request may succeed later
 * @param details ordered additional fields, with camel-case names and string, integer or boolean values
 */
public record Problem(Reason reason, Effect effect, boolean retryable, String message, Map<String, Object> details) {
    public enum Effect {
        /** The operation was not applied and never will be. */
        NONE,
        /** The write may have been applied, or may still be applied later. */
        MAYBE_APPLIED,
        /** A read did not complete. No data was changed. */
        READ_INCOMPLETE
    }

    /** Name of the detail that holds the leader's address. */
    public static final String LEADER_ADDRESS = "leaderAddress";

    /** Unpadded base64url, the text encoding of contexts and binary keys. It is safe in URLs and headers. */
    public static final Base64.Encoder BASE64URL = Base64.getUrlEncoder().withoutPadding();

    private boolean isOutcomeUnknown() {
        return effect != Effect.NONE;
    }

    public int httpStatus() {
        return StatusCodes.http(reason, isOutcomeUnknown());
    }

    public Status.Code grpcStatus() {
        return StatusCodes.grpc(reason, isOutcomeUnknown());
    }

    public static Problem of(InvalidRequest refusal) {
        Map<String, Object> details = new LinkedHashMap<>();
        putUnlessEmpty(details, "field", refusal.field());
        putUnlessEmpty(details, "value", refusal.value());
        putUnlessEmpty(details, "limit", refusal.limit());
        // Overload is the only transient error that can occur before a command is created.
        boolean retryable = refusal.reason() == Reason.OVERLOADED;
        return new Problem(refusal.reason(), Effect.NONE, retryable, refusal.message(), details);
    }

    public static Problem of(Outcome.NotApplied refused) {
        Map<String, Object> details = new LinkedHashMap<>();
        Outcome.FailedItem item = refused.item();
        if (item != null) {
            details.put("index", item.index());
            if (item.expiresAtMillis() != 0) {
                details.put(
                        "expiresAt",
                        Instant.ofEpochMilli(item.expiresAtMillis()).toString());
            }
        }
        if (refused.receipt() != Outcome.ReceiptState.UNREAD) {
            details.put(refused.receipt() == Outcome.ReceiptState.REPLAYED ? "replayed" : "noReceipt", true);
        }
        if (refused.reason() == Reason.VERSION_MISMATCH || refused.reason() == Reason.CONDITION_FAILED) {
            details.put("version", Long.toUnsignedString(refused.version()));
        }
        Outcome.Leader leader = refused.leader();
        if (leader != null) {
            details.put("leader", leader.name());
            details.put(LEADER_ADDRESS, leader.address());
        }
        Outcome.MissingPermission missing = refused.missing();
        if (missing != null) {
            details.put("identity", missing.identity());
            details.put("permission", missing.permission());
        }
        return new Problem(refused.reason(), Effect.NONE, refused.retryable(), refused.message(), details);
    }

    /**
     * The error that kept a watch from starting.
     *
     * @param tokenField the parameter or header that carried the resume token
     */
    public static Problem ofWatch(Outcome.NotApplied error, String tokenField, String token) {
        if (error.reason() != Reason.INVALID_PARAMETER) {
            return of(error);
        }
        String rule = "a token from a watch on the same key or prefix";
        String message = tokenField + " is '" + InvalidRequest.shorten(token) + "', but must be " + rule + ": "
                + error.message();
        return of(new InvalidRequest(error.reason(), tokenField, token, rule, message));
    }

    public static Problem of(Outcome.Unknown unknown, boolean write) {
        if (!write) {
            return new Problem(unknown.reason(), Effect.READ_INCOMPLETE, true, unknown.message(), Map.of());
        }
        Outcome.NotApplied refusal = unknown.refusal();
        if (refusal != null) {
            return new Problem(
                    unknown.reason(),
                    Effect.MAYBE_APPLIED,
                    refusal.retryable(),
                    unknown.message(),
                    Map.of("refusal", refusal.message()));
        }
        return new Problem(unknown.reason(), Effect.MAYBE_APPLIED, false, unknown.message(), Map.of());
    }

    /**
     * @param callerEpoch the client's ring epoch, or 0 for none; the details include the node's epoch if it is newer
     */
    public static Problem notFound(Outcome.Read read, long callerEpoch) {
        Map<String, Object> details = new LinkedHashMap<>();
        putUnlessEmpty(details, "context", BASE64URL.encodeToString(read.contextToken()));
        details.put("consistency", Levels.name(read.servedBy().level()));
        details.put("node", read.servedBy().node());
        details.put("replicas", read.servedBy().replicas());
        if (callerEpoch < read.servedBy().ringEpoch()) {
            details.put("ringEpoch", read.servedBy().ringEpoch());
        }
        return new Problem(Reason.NOT_FOUND, Effect.NONE, false, ResponseCodec.NOT_FOUND_MESSAGE, details);
    }

    /** For a request with a caller's idempotency key that was refused before it became a command. */
    public Problem unsettled() {
        return effect == Effect.NONE && retryable
                ? of(new Outcome.NotApplied(reason, true, message).unsettled(), true)
                : this;
    }

    /** Returns a copy with one more detail. */
    public Problem with(String name, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(details);
        more.put(name, value);
        return new Problem(reason, effect, retryable, message, more);
    }

    public static Problem noRing() {
        return new Problem(
                Reason.NO_RING,
                Effect.NONE,
                true,
                "this node has not received a ring from the operator yet; try again later",
                Map.of());
    }

    public static Problem overloaded(String cause) {
        return new Problem(Reason.OVERLOADED, Effect.NONE, true, cause + "; try again later", Map.of());
    }

    public static Problem shuttingDown() {
        return new Problem(
                Reason.SHUTTING_DOWN,
                Effect.NONE,
                true,
                "this node is shutting down; send the request to another node",
                Map.of());
    }

    /** An internal error with an unknown outcome. The exception is logged and never included in the response. */
    public static Problem internal(boolean write) {
        return of(Outcome.Unknown.of(Reason.INTERNAL, "internal error; see the node's log for details", write), write);
    }

    private static void putUnlessEmpty(Map<String, Object> details, String name, String value) {
        if (!value.isEmpty()) {
            details.put(name, value);
        }
    }
}
