package io.kvcluster.client;

import io.kvcluster.proto.kv.Reason;

/** The failures whose cause is the caller's choice of port, TLS settings, identity or permissions. Retrying does not help. */
public final class AccessErrors {
    private AccessErrors() {}

    /** Returns true for {@code UNAUTHENTICATED}, {@code FORBIDDEN}, {@code TLS_REQUIRED}, {@code TLS_FAILED} and {@code WRONG_PORT}. */
    public static boolean includes(String reason) {
        return concernsCredentials(reason)
                || reason.equals(Reason.FORBIDDEN.name())
                || reason.equals(Reason.TLS_REQUIRED.name())
                || reason.equals(ClientReason.WRONG_PORT.name());
    }

    /** Returns whether renewed credentials could remove the cause. */
    static boolean concernsCredentials(String reason) {
        return reason.equals(Reason.UNAUTHENTICATED.name()) || reason.equals(ClientReason.TLS_FAILED.name());
    }
}
