package io.kvcluster.node.wire;

/**
 * Propagates an {@link InvalidRequest} from a decoder to the transport layer. It is an expected error, so it has no
 * stack trace.
 */
public final class InvalidRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient InvalidRequest error;

    InvalidRequestException(InvalidRequest error) {
        super(error.message(), null, false, false);
        this.error = error;
    }

    public InvalidRequest error() {
        return error;
    }
}
