package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Accounts;
import io.kvcluster.e2e.traffic.TxnTraffic;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores to random times during transfers keep the accounts' total. */
@Scenario
@Tag(Scenario.BACKUP)
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_SHARED_VOLUME)
@Tag(Scenario.TRANSACTION)
final class TransactionRestoreE2E {
    private static final long RESTORES = Settings.number("restores", 20);
    private static final Duration LOAD = Duration.ofSeconds(40);

    private final Target target;

    TransactionRestoreE2E(Target target) {
        this.target = target;
    }

    @Test
    void everyRestoreHasWholeTransfers() throws Exception {
        try (SharedVolume volume = new SharedVolume(target);
                Backups backups = new Backups(target, volume.location())) {
            Cluster source = backups.source("bank", Backups.threeMembers(target));
            Instant first;
            try (TxnTraffic traffic = new TxnTraffic(source.connect(), Duration.ofMillis(1))) {
                await().atMost(target.patience()).until(() -> traffic.transfers() > 50);
                first = backups.backUp(source, "bank-first");
                await().atMost(LOAD.plus(target.patience()))
                        .until(() -> Instant.now().isAfter(first.plus(LOAD)));
                assertThat(traffic.finish()).isEmpty();
                System.out.println("restores: " + traffic);
            }
            backups.backUp(source, "bank-last");
            backups.destroy(source);

            Set<Object> states = new HashSet<>();
            Random random = new Random(1);
            for (int i = 0; i < RESTORES; i++) {
                Instant time = first.plusMillis(random.nextLong(2_000, LOAD.toMillis()));
                Cluster restored = backups.create(
                        "bank-" + i,
                        backups.restoring(Backups.oneMember(target), source, Map.of("time", time.toString())));
                Restore.awaitCompleted(restored);
                try (KvClient client = restored.connect()) {
                    TxnOutcome.Applied audit = (TxnOutcome.Applied)
                            client.txn(Accounts.audit(), RequestOptions.DEFAULT.within(target.patience()));
                    assertThat(Accounts.total(audit))
                            .as("the total at %s", time)
                            .isZero();
                    states.add(audit.results());
                }
                backups.destroy(restored);
            }
            assertThat(states).as("the different states").hasSizeGreaterThan((int) RESTORES / 3);
        }
    }
}
