package io.kvcluster.operator.nodeadmin;

import io.kvcluster.proto.security.SecurityStatus;

/**
 * The security part of a node's status.
 *
 * @param overTls whether the report arrived over TLS, which authenticates it
 */
public record SecurityReport(SecurityStatus status, boolean overTls) {
    public static final SecurityReport NONE = new SecurityReport(SecurityStatus.getDefaultInstance(), false);

    /** Returns false if the pod has no security volume. */
    public boolean supportsTls() {
        return overTls || status.getRevision() != 0;
    }
}
