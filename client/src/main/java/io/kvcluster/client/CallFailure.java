package io.kvcluster.client;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.kvcluster.proto.kv.Failure;
import io.kvcluster.proto.kv.Reason;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The error of one attempt, classified for the retry logic.
 *
 * @param nothingApplied true if a write in this attempt is guaranteed never to take effect
 * @param retryable true if another attempt may succeed
 * @param nodeSuspect true if the node or the connection is the likely cause, so other nodes should be preferred
 * @param ringEpoch the newer ring epoch that the error reported, or 0
 * @param context the causal context of a read that found no value, or empty
 * @param version the key's current version if a write's condition was not met
 * @param leader the name of the partition's leader if the node redirected the write, or empty
 * @param index the position of the condition or operation that failed a transaction
 * @param receipt what the error shows about earlier requests with the idempotency key
 * @param expiresAt of a counter that would leave its bounds
 */
record CallFailure(
        String reason,
        String message,
        boolean nothingApplied,
        boolean retryable,
        boolean nodeSuspect,
        long ringEpoch,
        ByteString context,
        long version,
        String leader,
        OptionalInt index,
        Receipt receipt,
        Optional<Instant> expiresAt) {
    private static final String DOMAIN = "kvcluster.io";

    enum Receipt {
        NOT_REPORTED,
        /** One may have been applied. */
        UNKNOWN,
        /** None was applied. */
        ABSENT,
        /** One had this error. */
        REPLAYED;

        static Receipt of(boolean unknown, boolean absent, boolean replayed) {
            if (unknown || replayed) {
                return unknown ? UNKNOWN : REPLAYED;
            }
            return absent ? ABSENT : NOT_REPORTED;
        }
    }

    CallFailure(String reason, String message, boolean nothingApplied, boolean retryable, boolean nodeSuspect) {
        this(
                reason,
                message,
                nothingApplied,
                retryable,
                nodeSuspect,
                0,
                ByteString.EMPTY,
                0,
                "",
                OptionalInt.empty(),
                Receipt.NOT_REPORTED,
                Optional.empty());
    }

    /** @param reachedTransport whether a connection accepted the request; if not, it cannot have been applied */
    static CallFailure of(Status status, Metadata trailers, boolean reachedTransport, String node) {
        return errorInfo(status, trailers)
                .map(info -> fromErrorInfo(status, info))
                .orElseGet(() -> TransportFailures.of(status, reachedTransport, node));
    }

    static CallFailure ofTimeout(boolean sent, String node) {
        return unanswered(sent, node, sent ? "the request timed out" : "the connection timed out");
    }

    /** The failure of a request that got no response. It may have been applied if it was sent. */
    static CallFailure unanswered(boolean sent, String node, String cause) {
        return sent
                ? new CallFailure(
                        ClientReason.NO_ANSWER.name(), "no response from " + node + ": " + cause, false, true, true)
                : new CallFailure(
                        ClientReason.NODE_UNREACHABLE.name(), "cannot reach " + node + ": " + cause, true, true, true);
    }

    /** Converts the end of a stream. Its status says nothing about the requests that were sent before it. */
    static CallFailure ofStream(Status status, Metadata trailers, String node) {
        CallFailure failure = TransportFailures.of(status, true, node);
        return errorInfo(status, trailers).isPresent()
                ? failure.withMessage(node + " ended the session: " + status.getDescription())
                : failure;
    }

    /** Converts the failure of one operation in a batch. */
    static CallFailure of(Failure failure) {
        return of(failure, false);
    }

    /** Converts the failure of one operation in a session. */
    static CallFailure ofSession(Failure failure) {
        return of(failure, meansNodeUnavailable(failure.getReason().name()));
    }

    private static CallFailure of(Failure failure, boolean nodeSuspect) {
        boolean refused = !failure.getRefusal().isEmpty();
        return new CallFailure(
                failure.getReason().name(),
                refused ? failure.getRefusal() : failure.getMessage(),
                failure.getNotApplied() || refused,
                failure.getRetryable(),
                nodeSuspect,
                failure.getServedBy().getRingEpoch(),
                failure.getContext(),
                failure.getVersion(),
                failure.getLeader(),
                failure.hasIndex() ? OptionalInt.of(failure.getIndex()) : OptionalInt.empty(),
                Receipt.of(refused, failure.getNoReceipt(), failure.getReplayed()),
                Reading.instant(failure.getExpiresAtMillis()));
    }

    static CallFailure of(ClientReason reason, String message) {
        return new CallFailure(reason.name(), message, true, false, false);
    }

    boolean isMismatch() {
        return reason.equals(Reason.VERSION_MISMATCH.name());
    }

    boolean isNotFound() {
        return reason.equals(Reason.NOT_FOUND.name());
    }

    boolean isAccessError() {
        return AccessErrors.includes(reason);
    }

    boolean concernsCredentials() {
        return AccessErrors.concernsCredentials(reason);
    }

    CallFailure withRetryable(boolean nowRetryable) {
        return new CallFailure(
                reason,
                message,
                nothingApplied,
                nowRetryable,
                nodeSuspect,
                ringEpoch,
                context,
                version,
                leader,
                index,
                receipt,
                expiresAt);
    }

    CallFailure withMessage(String newMessage) {
        return new CallFailure(
                reason,
                newMessage,
                nothingApplied,
                retryable,
                nodeSuspect,
                ringEpoch,
                context,
                version,
                leader,
                index,
                receipt,
                expiresAt);
    }

    /**
     * Classifies an error from a kvcluster node. A write counts as not applied only if the status code guarantees it
     * and the metadata does not contradict it.
     */
    private static CallFailure fromErrorInfo(Status status, ErrorInfo info) {
        String reason = info.getReason();
        boolean codeMeansNotApplied = switch (status.getCode()) {
            case UNAVAILABLE,
                    RESOURCE_EXHAUSTED,
                    INVALID_ARGUMENT,
                    UNAUTHENTICATED,
                    PERMISSION_DENIED,
                    FAILED_PRECONDITION,
                    UNIMPLEMENTED,
                    NOT_FOUND,
                    ABORTED,
                    OUT_OF_RANGE -> true;
            default -> false;
        };
        boolean mayHaveBeenApplied = Boolean.parseBoolean(info.getMetadataOrDefault("mayHaveBeenApplied", "false"));
        boolean retryable = info.containsMetadata("retryable")
                ? Boolean.parseBoolean(info.getMetadataOrThrow("retryable"))
                : isTransient(status.getCode(), reason);
        boolean refused = info.containsMetadata("refusal");
        return new CallFailure(
                reason,
                info.getMetadataOrDefault(
                        "refusal", status.getDescription() == null ? reason : status.getDescription()),
                refused || (codeMeansNotApplied && !mayHaveBeenApplied),
                retryable,
                meansNodeUnavailable(reason),
                epoch(info.getMetadataOrDefault("ringEpoch", "0")),
                context(info.getMetadataOrDefault("context", "")),
                version(info.getMetadataOrDefault("version", "0")),
                info.getMetadataOrDefault("leader", ""),
                index(info.getMetadataOrDefault("index", "")),
                Receipt.of(refused, info.containsMetadata("noReceipt"), info.containsMetadata("replayed")),
                time(info.getMetadataOrDefault("expiresAt", "")));
    }

    private static Optional<Instant> time(String text) {
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(text));
        } catch (DateTimeParseException e) {
            return Optional.empty(); // It is only a hint.
        }
    }

    private static OptionalInt index(String text) {
        return text.matches("[0-9]{1,9}") ? OptionalInt.of(Integer.parseInt(text)) : OptionalInt.empty();
    }

    private static long epoch(String text) {
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    private static long version(String text) {
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            return 0; // Servers never assign version 0.
        }
    }

    private static ByteString context(String base64url) {
        try {
            return ByteString.copyFrom(Base64.getUrlDecoder().decode(base64url));
        } catch (IllegalArgumentException e) {
            return ByteString.EMPTY; // The context is only a hint about the versions that this client has seen.
        }
    }

    /** Infers retryability for an error without that metadata. Reasons numbered below NO_RING are permanent. */
    private static boolean isTransient(Status.Code code, String name) {
        return switch (code) {
            case INVALID_ARGUMENT,
                    FAILED_PRECONDITION,
                    UNAUTHENTICATED,
                    PERMISSION_DENIED,
                    UNIMPLEMENTED,
                    NOT_FOUND,
                    ABORTED,
                    OUT_OF_RANGE -> false;
            default ->
                reason(name)
                        .map(reason -> reason.getNumber() >= Reason.NO_RING_VALUE)
                        .orElse(true);
        };
    }

    private static boolean meansNodeUnavailable(String name) {
        return reason(name)
                .map(reason -> switch (reason) {
                    case STARTING, SHUTTING_DOWN, NO_RING, STORE_FAILED, DISK_FULL, CLOCK_SKEW -> true;
                    default -> false;
                })
                .orElse(false);
    }

    private static Optional<Reason> reason(String name) {
        return Arrays.stream(Reason.values())
                .filter(reason -> reason.name().equals(name))
                .findFirst();
    }

    private static Optional<ErrorInfo> errorInfo(Status status, Metadata trailers) {
        com.google.rpc.Status details = StatusProto.fromStatusAndTrailers(status, trailers);
        for (Any detail : details.getDetailsList()) {
            if (detail.is(ErrorInfo.class)) {
                try {
                    ErrorInfo info = detail.unpack(ErrorInfo.class);
                    if (info.getDomain().equals(DOMAIN)) {
                        return Optional.of(info);
                    }
                } catch (InvalidProtocolBufferException e) {
                    return Optional.empty(); // Not a kvcluster error; only its status code is used.
                }
            }
        }
        return Optional.empty();
    }
}
