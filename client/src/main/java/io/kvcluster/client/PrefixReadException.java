package io.kvcluster.client;

/** Thrown by the stream of {@link KvClient#values(ByteString, Duration)} if a page cannot be read. */
public final class PrefixReadException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String reason;

    PrefixReadException(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Returns the name of a {@link ClientReason} or of the server's {@code Reason}. */
    public String reason() {
        return reason;
    }
}
