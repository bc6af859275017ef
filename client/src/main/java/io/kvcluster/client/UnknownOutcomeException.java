package io.kvcluster.client;

/**
 * A write of {@link Kv} may have been applied, or may still be applied later, for example because its node has crashed.
 * Repeat it only if applying it twice is harmless.
 */
public final class UnknownOutcomeException extends KvException {
    private static final long serialVersionUID = 1;

    UnknownOutcomeException(String reason, String message) {
        super(reason, "the write may or may not have been applied: " + message, false);
    }
}
