package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.backup.Contents;
import io.kvcluster.e2e.backup.RestoreOrder;
import io.kvcluster.e2e.testbed.Settings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Restores times during the faults, and checks that each is a cut through the writes at quorum and above. */
record CutCheck(Instant start, long startNanos) {
    private static final long RESTORES = Settings.number("chaos.restores", 3);

    /** The cluster's clock, by which the time is chosen, may differ from the clients' by this much. */
    private static final Duration TOLERATED_SKEW = Duration.ofSeconds(2);

    static CutCheck startingNow() {
        return new CutCheck(Instant.now(), System.nanoTime());
    }

    /** @param restore returns the values at a time, or nothing if a fault has left a gap there */
    List<String> violations(
            Duration length,
            List<Population> populations,
            Function<Instant, Optional<Map<String, Contents.Value>>> restore) {
        RestoreOrder order = new RestoreOrder(populations.stream()
                .filter(Population::isRegister)
                .map(Population::history)
                .toList());
        List<String> violations = new ArrayList<>();
        int gaps = 0;
        for (int i = 1; i <= RESTORES; i++) {
            Duration offset = length.multipliedBy(i).dividedBy(RESTORES + 1);
            Instant time = Instant.ofEpochMilli(start.plus(offset).toEpochMilli());
            Optional<Map<String, Contents.Value>> values = restore.apply(time);
            long notAfterNanos = startNanos + offset.plus(TOLERATED_SKEW).toNanos();
            values.ifPresent(found -> order.violations(found, notAfterNanos)
                    .forEach(violation -> violations.add("restore to " + time + ": " + violation)));
            gaps += values.isEmpty() ? 1 : 0;
        }
        System.out.printf("chaos: %d of %d times are in gaps of the archive%n", gaps, RESTORES);
        if (gaps > RESTORES / 2) {
            violations.add(gaps + " of " + RESTORES + " times have no recovery point");
        }
        return violations;
    }
}
