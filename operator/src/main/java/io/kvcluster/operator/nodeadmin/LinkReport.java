package io.kvcluster.operator.nodeadmin;

import io.kvcluster.proto.link.LinkStatus;
import java.util.List;
import java.util.Optional;

/**
 * A node's part in a link to another cluster.
 *
 * @param status empty unless the node's ring has a link
 */
public record LinkReport(Optional<LinkStatus> status) {
    private static final long HOUR = 3_600;
    private static final List<Long> LAG_STEPS = List.of(1_800L, 600L, 300L, 120L, 60L, 30L, 10L, 5L);

    /** Returns the lag of the slower direction. */
    public static long lagMillis(LinkStatus status) {
        return Math.max(status.getSendLagMillis(), status.getReceiveLagMillis());
    }

    /** Rounds a lag down to coarse steps, so that its fluctuation causes no reconciliations or status writes. */
    public static long roundedSeconds(long lagMillis) {
        long seconds = lagMillis / 1_000;
        return seconds >= HOUR
                ? seconds / HOUR * HOUR
                : LAG_STEPS.stream().filter(step -> seconds >= step).findFirst().orElse(0L);
    }

    /** The message is omitted because it can contain measurements. */
    LinkReport withoutLoad() {
        return new LinkReport(status.map(exact -> exact.toBuilder()
                .setSendLagMillis(1_000 * roundedSeconds(lagMillis(exact)))
                .clearReceiveLagMillis()
                .clearCollectionDelayMillis()
                .clearSentBytes()
                .clearReceivedBytes()
                .clearMessage()
                .build()));
    }
}
