package io.kvcluster.node.version;

/**
 * Thrown for bytes that are not a valid record, record metadata or context. The message gives the problem and its byte
 * offset.
 */
public final class MalformedRecordException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MalformedRecordException(String message) {
        super(message);
    }
}
