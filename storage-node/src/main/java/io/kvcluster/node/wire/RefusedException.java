package io.kvcluster.node.wire;

/**
 * Propagates an {@link InvalidRequest} from a decoder to the transport layer. It is an expected error, so it has no
 * stack trace.
 */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient InvalidRequest refusal;

    RefusedException(InvalidRequest refusal) {
        super(refusal.message(), null, false, false);
        this.refusal = refusal;
    }

    public InvalidRequest refusal() {
        return refusal;
    }
}
