package io.kvcluster.e2e.chaos;

import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.e2e.chaos.Violation.Guarantee;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that service returns after the faults have stopped. Within {@link #BOUND}, every key must have its acknowledged value, must be
 * readable and writable at every level, and the status must be {@code Available=True}. If the status asks for a forced recovery, the check
 * confirms it only if the fault destroyed data; otherwise the request is a violation.
 */
final class RecoveryCheck {
    static final Duration BOUND = Duration.ofSeconds(Settings.number("chaos.recovery", 120 * Settings.slowness()));

    private static final String FORCE_RECOVERY = "kvcluster.io/force-recovery";
    private static final int EXAMPLES = 5;

    private final Cluster cluster;
    private final ClusterHealth health;
    private final Ledger ledger;
    private final DataLoss loss;
    private final long earlierRecovery;
    private final List<Violation> violations = new ArrayList<>();
    private boolean requested;
    private int lostWrites;

    /**
     * @param took the time from the start of the check until its last operation succeeded or it timed out
     * @param forced whether the check forced a recovery
     * @param lostWrites acknowledged writes that were lost, and that the fault was allowed to destroy
     */
    record Result(int keys, Duration took, boolean forced, int lostWrites, List<Violation> violations) {
        Result {
            violations = List.copyOf(violations);
        }
    }

    private RecoveryCheck(Cluster cluster, Ledger ledger, DataLoss loss) {
        this.cluster = cluster;
        this.health = new ClusterHealth(cluster);
        this.ledger = ledger;
        this.loss = loss;
        this.earlierRecovery = cluster.ring().orElseThrow().recoveryEpoch();
    }

    /** Overwrites every key of the ledger, and records the new value in it. */
    static Result run(Cluster cluster, KvClient client, Ledger ledger, DataLoss loss) {
        return new RecoveryCheck(cluster, ledger, loss).run(client);
    }

    private Result run(KvClient client) {
        long start = System.nanoTime();
        KeySweep sweep = new KeySweep(client, BOUND, this::answerRecoveryRequest);
        try {
            if (loss == DataLoss.ALL_REPLICAS) {
                awaitRecoveryRequest(sweep);
            }
            sweep.await(() -> health.isHealthy() ? "" : "members are missing: " + health.describe());
            compare(sweep.get(ledger.keys(), Level.STRONG));
            useEveryLevel(sweep, "recovered-" + start);
            sweep.await(() -> cluster.has("Available", "True") ? "" : "the cluster is not Available");
        } catch (KeySweep.Expired expired) {
            violations.add(new Violation(Guarantee.SERVICE_RESTORED, expired.getMessage() + "; " + describeStatus()));
        }
        return new Result(
                ledger.keys().size(),
                Duration.ofNanos(System.nanoTime() - start),
                requested && loss != DataLoss.NONE,
                lostWrites,
                violations);
    }

    private void awaitRecoveryRequest(KeySweep sweep) {
        try {
            sweep.await(() -> requested ? "" : "the status has not asked for a forced recovery");
        } catch (KeySweep.Expired expired) {
            violations.add(
                    new Violation(
                            Guarantee.RECOVERY_REQUESTED,
                            "every replica of an acknowledged write was destroyed, but the status did not report RecoveryRequired"));
            throw expired;
        }
    }

    private void useEveryLevel(KeySweep sweep, String value) {
        List<String> keys = ledger.keys();
        // One value for all levels: a retried write whose first attempt is applied late cannot change the result.
        for (Level level : KeySweep.LEVELS) {
            sweep.get(keys, level);
            sweep.put(keys, value, level);
        }
        keys.forEach(key -> ledger.acknowledged(key, value));
        compare(sweep.get(keys, Level.STRONG));
    }

    private void compare(Map<String, String> values) {
        List<String> wrong = new ArrayList<>();
        values.forEach((key, value) -> {
            if (!ledger.allowed(key).contains(value)) {
                wrong.add("%s is \"%s\" instead of \"%s\"".formatted(key, value, ledger.latest(key)));
            } else if (!value.equals(ledger.latest(key))) {
                lostWrites++;
            }
        });
        if (!wrong.isEmpty()) {
            violations.add(new Violation(
                    Guarantee.NOTHING_LOST,
                    wrong.size() + " keys have a wrong value after the recovery, for example "
                            + wrong.stream().limit(EXAMPLES).toList()));
        }
    }

    private void answerRecoveryRequest() {
        Optional<Condition> request = cluster.condition("Available")
                .filter(available -> available.getReason().equals("RecoveryRequired"));
        if (request.isEmpty()) {
            return;
        }
        if (loss != DataLoss.NONE) {
            Ring ring = cluster.ring().orElseThrow();
            // The status lags behind the ring. One fault justifies one recovery.
            if (ring.recoveryEpoch() == earlierRecovery) {
                cluster.annotate(FORCE_RECOVERY, Long.toString(ring.epoch()));
            }
        } else if (!requested) {
            violations.add(new Violation(
                    Guarantee.RECOVERY_REQUESTED,
                    "the status asks for a forced recovery although no data was destroyed: "
                            + request.get().getMessage()));
        }
        requested = true;
    }

    private String describeStatus() {
        return cluster.condition("Available")
                        .map(available -> "Available=%s/%s: %s"
                                .formatted(available.getStatus(), available.getReason(), available.getMessage()))
                        .orElse("no Available condition")
                + "; blockedBy " + cluster.blockers();
    }
}
