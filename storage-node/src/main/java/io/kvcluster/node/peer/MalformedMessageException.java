package io.kvcluster.node.peer;

/** Thrown when data from another store cannot be decoded. Checked, so that each caller must decide how to continue. */
public final class MalformedMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    public MalformedMessageException(String message) {
        super(message);
    }

    public MalformedMessageException(String message, Exception cause) {
        super(message, cause);
    }
}
