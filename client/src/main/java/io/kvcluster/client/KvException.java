package io.kvcluster.client;

import com.google.common.base.Enums;
import io.kvcluster.proto.kv.Reason;
import java.util.EnumSet;
import java.util.Set;

/** An operation of {@link Kv} has failed. Unless this is an {@link UnknownOutcomeException}, it has changed nothing. */
public sealed class KvException extends RuntimeException permits UnknownOutcomeException {
    private static final long serialVersionUID = 1;

    private static final Set<String> TRANSIENT = Set.of(
            ClientReason.NODE_UNREACHABLE.name(), ClientReason.NO_ANSWER.name(), ClientReason.INTERRUPTED.name());

    private final String reason;
    private final boolean retryable;

    KvException(String reason, String message, boolean retryable) {
        super(message + " [" + reason + "]" + remedy(reason));
        this.reason = reason;
        this.retryable = retryable;
    }

    /** For an outcome that does not say whether it is retryable. */
    static KvException of(String reason, String message) {
        boolean unavailable = Enums.getIfPresent(Reason.class, reason)
                .transform(
                        known -> EnumSet.range(Reason.NO_RING, Reason.PEER_LOST).contains(known))
                .or(false);
        return new KvException(reason, message, unavailable || TRANSIENT.contains(reason));
    }

    private static String remedy(String reason) {
        if (reason.equals(Reason.TLS_REQUIRED.name())) {
            return "; set KV_CREDENTIALS to the directory of the mounted application Secret";
        }
        return reason.equals(ClientReason.NODE_UNREACHABLE.name())
                ? "; check that the store is running, and that KV_SERVER or KV_CREDENTIALS has its address"
                : "";
    }

    /** Returns the name of a {@link ClientReason} or of the server's {@code Reason}. */
    public String reason() {
        return reason;
    }

    /** Returns whether the same call is safe to repeat, and may succeed later. */
    public boolean retryable() {
        return retryable;
    }
}
