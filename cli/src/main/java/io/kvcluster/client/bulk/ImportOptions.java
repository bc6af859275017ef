package io.kvcluster.client.bulk;

import io.kvcluster.client.RequestOptions;
import java.time.Duration;

/**
 * The settings of an import.
 *
 * @param request the level and timeout of each write; the default level is raised to quorum if it is weaker
 * @param concurrency the maximum number of records in flight or awaiting a retry, 1 to 10,000
 * @param giveUpAfter how long to retry a record before continuing without it
 * @param retryUnknown whether to retry writes with an unknown outcome, for which each key is read before its write
 */
public record ImportOptions(RequestOptions request, int concurrency, Duration giveUpAfter, boolean retryUnknown) {
    public ImportOptions {
        if (concurrency < 1 || concurrency > 10_000) {
            throw new IllegalArgumentException("concurrency is " + concurrency + ", but must be 1..10000");
        }
        if (giveUpAfter.isNegative()) {
            throw new IllegalArgumentException("give-up-after is " + giveUpAfter + ", but must not be negative");
        }
    }
}
