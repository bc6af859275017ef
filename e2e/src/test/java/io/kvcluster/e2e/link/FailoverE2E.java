package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Replication;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Accounts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the runbooks of docs/guides/regions.md under load: east is lost, returns as the secondary, and takes over again. */
@Scenario
@Tag(Scenario.LINK)
@Tag(Scenario.LENGTHY)
@Tag(Ability.NEEDS_KUBECTL)
@Tag(Ability.NEEDS_PAUSE)
@Tag(Ability.NEEDS_KILL_9)
final class FailoverE2E {
    private static final String SETUP = "On Kubernetes";
    private static final String FAILOVER = "Runbook: failover";
    private static final String FAILBACK = "Runbook: failback";
    private static final String SWITCHOVER = "Runbook: planned switchover";
    private static final String QUORUM = "consistency=quorum";
    private static final String STALE_VALUE = "from the old primary";
    private static final int WRITES_PER_PHASE = 200;
    private static final int TRANSFER_CLIENTS = 4;
    private static final int OVERWRITTEN_KEYS = 40;

    private final Target target;

    @TempDir
    private Path directory;

    FailoverE2E(Target target) {
        this.target = target;
    }

    @Test
    void failoverFailbackAndSwitchoverKeepTheirGuarantees() throws Exception {
        try (Regions regions = Regions.direct(target)) {
            Runbooks runbooks = new Runbooks(regions, directory);
            Results results = Results.of("failover", target);
            runbooks.run(SETUP, 2, 3, 4);
            regions.awaitInSync();

            Map<String, Stored> promoted = failOver(regions, runbooks, results);
            theOldPrimaryOverwritesNothing(regions, promoted);
            runbooks.run(FAILBACK, 1);
            assertThat(directory.resolve("east.jsonl"))
                    .content()
                    .contains("orders/")
                    .doesNotContain(STALE_VALUE);
            assertThat(Stored.in(regions.west())).isEqualTo(promoted);

            failBackAndSwitchOver(regions, runbooks, promoted, results);
            results.publish();
        }
    }

    /** Returns the contents of the promoted cluster. */
    private Map<String, Stored> failOver(Regions regions, Runbooks runbooks, Results results) throws Exception {
        List<LinkWrite> history;
        try (LinkWorkload workload = new LinkWorkload(target)) {
            List.of(
                            workload.start(regions.east(), "events/", Replication.ASYNC),
                            workload.start(regions.east(), "orders/", Replication.SYNC),
                            workload.start(regions.east(), Regions.MULTI_WRITER_PREFIX + "before/", Replication.SYNC))
                    .forEach(writers -> writers.awaitWrites(WRITES_PER_PHASE));
            destroy(regions.east());
            history = workload.stop();
        }
        runbooks.run(FAILOVER, 1, 2);
        assertThat(regions.west().nodes().getFirst().put("seat", "ada", QUORUM).reason())
                .as("after the preview")
                .isEqualTo("READ_ONLY");
        runbooks.run(FAILOVER, 3);

        Map<String, Stored> contents = Stored.in(regions.west());
        assertThat(ContentsChecker.violations(history, LinkWrite::synchronous, contents))
                .isEmpty();
        results.with(
                        "synchronousWrites",
                        history.stream()
                                .filter(write -> write.isAcknowledged() && write.synchronous())
                                .count())
                .with(
                        "keysWithLostAsynchronousWrites",
                        ContentsChecker.violations(history, _ -> true, contents).size());
        assertAcceptsCompareAndSet(regions.west(), "seat/west");
        return Stored.in(regions.west());
    }

    /** The processes are frozen first, so that they send nothing more. They are killed once Kubernetes will not restart them. */
    private static void destroy(Cluster cluster) {
        List<String> pods = cluster.podNames();
        pods.forEach(cluster.target()::pause);
        cluster.patchSpec("{\"stopped\": true}");
        await("the pods of " + cluster.name() + " terminate")
                .atMost(cluster.target().patience())
                .pollInterval(Cluster.POLL)
                .until(() -> cluster.pods().stream().allMatch(Pod::isMarkedForDeletion));
        cluster.podNames().forEach(cluster.target()::kill9);
    }

    /** Unlike in the runbook, the old primary returns without spec.readOnly, and clients still use it. */
    private static void theOldPrimaryOverwritesNothing(Regions regions, Map<String, Stored> promoted) {
        Cluster east = regions.east();
        east.patchSpec("{\"stopped\": false}");
        Regions.awaitLinked(east, "Refused");
        await("east serves")
                .atMost(east.target().patience())
                .until(() -> east.has("Available", "True")
                        && east.nodes().stream().allMatch(node -> node.isReady() && node.seesAllUp()));
        NodeClient node = east.nodes().getFirst();
        List<String> keys = new ArrayList<>(promoted.keySet());
        Collections.shuffle(keys, new Random(1));
        for (int i = 0; i < OVERWRITTEN_KEYS; i++) {
            NodeClient.Response response =
                    i % 2 == 0 ? node.put(keys.get(i), STALE_VALUE, QUORUM) : node.delete(keys.get(i), QUORUM);
            assertThat(response.reason()).as("%s", response).isEqualTo("READ_ONLY");
        }
        assertThat(node.put("seat/west", STALE_VALUE, "if-version=0").reason()).isEqualTo("READ_ONLY");
        assertThat(Stored.in(regions.west())).isEqualTo(promoted);
    }

    private void failBackAndSwitchOver(
            Regions regions, Runbooks runbooks, Map<String, Stored> promoted, Results results) throws Exception {
        String carts = Regions.MULTI_WRITER_PREFIX + "after/";
        List<LinkWrite> history;
        try (LinkWorkload workload = new LinkWorkload(target)) {
            LinkWorkload.Writers writers = workload.start(regions.west(), "invoices/", Replication.ASYNC);
            workload.start(regions.west(), carts, Replication.ASYNC);
            runbooks.run(FAILBACK, 2, 3, 4, 5);
            regions.awaitInSync();
            workload.start(regions.east(), carts, Replication.ASYNC).awaitWrites(WRITES_PER_PHASE);
            writers.awaitWrites(WRITES_PER_PHASE);

            switchOverDuringTransfers(regions, runbooks);
            workload.start(regions.east(), "invoices/", Replication.ASYNC).awaitWrites(WRITES_PER_PHASE / 10);
            history = workload.stop();
            assertThat(workload.rejections()).contains("READ_ONLY");
        }
        Map<String, Stored> contents = Stored.in(regions.east());
        assertThat(contents).containsAllEntriesOf(promoted);
        contents.keySet().removeAll(promoted.keySet());
        Accounts.KEYS.forEach(account -> contents.remove(account.toStringUtf8()));
        assertThat(ContentsChecker.violations(history, _ -> true, contents)).isEmpty();
        assertAcceptsCompareAndSet(regions.east(), "seat/east");
        results.with(
                "switchoverWrites",
                history.stream().filter(LinkWrite::isAcknowledged).count());
    }

    private void switchOverDuringTransfers(Regions regions, Runbooks runbooks) throws Exception {
        RequestOptions options = RequestOptions.DEFAULT.within(target.patience());
        AtomicLong transfers = new AtomicLong();
        TxnOutcome.Applied drained;
        try (KvClient west = regions.west().connect();
                ScheduledExecutorService threads = Executors.newScheduledThreadPool(TRANSFER_CLIENTS)) {
            for (int i = 0; i < TRANSFER_CLIENTS; i++) {
                Random random = new Random(i);
                var _ = threads.scheduleWithFixedDelay(
                        () -> transfers.addAndGet(
                                west.txn(Accounts.transfer(Accounts.pair(random), 1), options)
                                                instanceof TxnOutcome.Applied
                                        ? 1
                                        : 0),
                        0,
                        5,
                        TimeUnit.MILLISECONDS);
            }
            await().atMost(target.patience()).until(() -> transfers.get() > WRITES_PER_PHASE);
            runbooks.runExchanged(SWITCHOVER, 1, 2);
            drained = (TxnOutcome.Applied) west.txn(Accounts.audit(), options); // Refused after the promotion.
            runbooks.runExchanged(SWITCHOVER, 3);
        }
        try (KvClient east = regions.east().connect()) {
            TxnOutcome.Applied audit = (TxnOutcome.Applied) east.txn(Accounts.audit(), options);
            assertThat(Accounts.total(audit)).isZero();
            assertThat(audit.results()).isEqualTo(drained.results());
        }
    }

    private static void assertAcceptsCompareAndSet(Cluster cluster, String key) {
        NodeClient.Response response = cluster.nodes().getLast().put(key, "ada", "if-version=0");
        assertThat(response.status()).as("%s", response).isEqualTo(200);
    }
}
