package io.kvcluster.node.coordinator;

import java.util.concurrent.TimeUnit;

/**
 * Delays within an operation.
 *
 * @param hedgeAfter after this delay without a response, the request is also sent to other replicas
 * @param retryAfter the delay before a replica that refused or was unreachable is tried again
 */
public record OperationSettings(long hedgeAfter, long retryAfter) {
    public static final OperationSettings DEFAULT =
            new OperationSettings(TimeUnit.MILLISECONDS.toNanos(10), TimeUnit.MILLISECONDS.toNanos(50));
}
