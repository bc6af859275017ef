package io.kvcluster.client;

import io.kvcluster.proto.kv.Reason;

/** The error that ends a {@link Watch} or prevents it from opening. */
public abstract sealed class WatchException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String reason;

    private WatchException(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    static WatchException of(CallFailure failure) {
        if (failure.reason().equals(Reason.HISTORY_GONE.name())) {
            return new HistoryGone(failure.message());
        }
        if (failure.reason().equals(Reason.INVALID_PARAMETER.name())) {
            return new InvalidParameter(failure.message());
        }
        if (failure.reason().equals(Reason.NOT_BUILT.name())) {
            return new Unsupported(failure.message());
        }
        return new Failed(failure.reason(), failure.message(), failure.retryable());
    }

    /** Returns the name of a {@link ClientReason} or of the server's {@code Reason}. */
    public String reason() {
        return reason;
    }

    /**
     * The watch cannot continue without a gap: its token is too old, belongs to another cluster or predates a forced
     * recovery. Start again with {@link WatchOptions#withList}.
     */
    public static final class HistoryGone extends WatchException {
        private static final long serialVersionUID = 1;

        HistoryGone(String message) {
            super(Reason.HISTORY_GONE.name(), message);
        }
    }

    /** The request is invalid. For example, the token is malformed or belongs to another key or prefix. */
    public static final class InvalidParameter extends WatchException {
        private static final long serialVersionUID = 1;

        InvalidParameter(String message) {
            super(Reason.INVALID_PARAMETER.name(), message);
        }
    }

    /** The server does not support the request. */
    public static final class Unsupported extends WatchException {
        private static final long serialVersionUID = 1;

        Unsupported(String message) {
            super(Reason.NOT_BUILT.name(), message);
        }
    }

    /** The watch or its client was closed. */
    public static final class Closed extends WatchException {
        private static final long serialVersionUID = 1;

        Closed() {
            super(ClientReason.CLIENT_CLOSED.name(), "the watch or its client was closed");
        }
    }

    /** Any other error. For example, no node accepted the watch within the timeout. */
    public static final class Failed extends WatchException {
        private static final long serialVersionUID = 1;

        private final boolean retryable;

        Failed(String reason, String message, boolean retryable) {
            super(reason, message);
            this.retryable = retryable;
        }

        /** Returns whether the same watch may succeed later. */
        public boolean retryable() {
            return retryable;
        }
    }
}
