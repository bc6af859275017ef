package io.kvcluster.node.coordinator;

import java.util.concurrent.TimeUnit;

/**
 * Delays within an operation.
 *
 * @param hedgeAfterNanos the minimum delay without a response after which the request is also sent to other replicas
 * @param retryAfterNanos the delay before a replica that refused or was unreachable is tried again
 */
public record OperationSettings(long hedgeAfterNanos, long retryAfterNanos) {
    public static final OperationSettings DEFAULT =
            new OperationSettings(TimeUnit.MILLISECONDS.toNanos(10), TimeUnit.MILLISECONDS.toNanos(50));
}
