package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvLock;
import io.kvcluster.client.Level;
import io.kvcluster.client.LockOptions;
import io.kvcluster.client.LockOutcome;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.result.Timing;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests locks in the Java client and {@code kv lock}. {@code e2e.lock.seconds} sets the duration of the contention. */
@Scenario
@Tag(Timing.TAG)
@Tag(Scenario.LENGTHY)
final class LockE2E {
    private static final long DEFAULT_SECONDS = 300;
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration TAKEOVER_ALLOWANCE = Duration.ofSeconds(2);
    private static final Duration GAP_BETWEEN_NODE_KILLS = Duration.ofSeconds(3);
    private static final int HANDOVERS_BETWEEN_HOLDER_KILLS = 8;

    private final Target target;

    LockE2E(Target target) {
        this.target = target;
    }

    @Test
    void aLockPassesOnAfterAReleaseAndAfterItsHolderIsKilled(@TempDir Path directory) throws Exception {
        Cluster cluster = Cluster.shared(target);
        electLeaders(cluster);
        Duration ttl = Duration.ofSeconds(6);
        try (LockContenders contenders = new LockContenders(cluster, directory, ttl, 2)) {
            contenders.awaitHandovers(1);
            Timing.atMost("lock takeover after kill -9", contenders.killHolder(), ttl.plus(TAKEOVER_ALLOWANCE));
            contenders.awaitHandovers(1);
            assertThat(contenders.holders()).isSorted();
        }
    }

    @Test
    @Tag(Ability.NEEDS_KILL_9)
    void commandsNeverOverlapWhileNodesAndHoldersAreKilled(@TempDir Path directory) throws Exception {
        Cluster cluster = new Cluster(target, "locks");
        cluster.apply(Spec.of(target));
        cluster.awaitSettled();
        List<Duration> takeovers = new ArrayList<>();
        try (LockContenders contenders = new LockContenders(cluster, directory, TTL, 8);
                ExecutorService faults = Executors.newSingleThreadExecutor()) {
            contenders.awaitHandovers(1);
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Settings.number("lock.seconds", DEFAULT_SECONDS));
            Future<Integer> nodeKills = faults.submit(() -> killNodesUntil(cluster, end));
            do {
                takeovers.add(contenders.killHolder());
                contenders.awaitHandovers(HANDOVERS_BETWEEN_HOLDER_KILLS);
                assertThat(contenders.holders())
                        .as("tokens in the order of their use")
                        .isSorted();
            } while (System.nanoTime() - end < 0);
            System.out.printf(
                    "e2e locks: %d holders, %d node kills, %d lost leases, takeovers after kill -9: %s%n",
                    contenders.holders().size(), nodeKills.get(), contenders.losses(), takeovers);
            assertThat(contenders.holders()).isSorted().hasSizeGreaterThan(10 * contenders.losses());
        }
        Timing.atMost(
                "slowest lock takeover while nodes are killed",
                Collections.max(takeovers),
                TTL.plus(TAKEOVER_ALLOWANCE));
        cluster.delete();
    }

    @Test
    void locksWorkInSingleLeaderMode() throws Exception {
        Cluster cluster = new Cluster(target, "locks-leader");
        cluster.apply(Spec.of(target).with("mode", "SingleLeader"));
        cluster.awaitSettled();
        electLeaders(cluster);
        cluster.delete();
    }

    @Test
    void aClusterWithSiblingsRefusesLocks() {
        Cluster cluster = new Cluster(target, "locks-siblings");
        cluster.apply(Spec.single(target).with("conflictResolution", "Siblings"));
        cluster.awaitSettled();
        try (KvClient client = cluster.connect()) {
            assertThat(client.lock(ByteString.copyFromUtf8("job"), TTL))
                    .isInstanceOfSatisfying(
                            LockOutcome.Failed.class,
                            failed -> assertThat(failed.message()).contains("conflictResolution: LastWriterWins"));
        }
        cluster.delete();
    }

    /** Kills the nodes in turn, so that the Raft leader of the lock's key is among them. */
    private int killNodesUntil(Cluster cluster, long end) {
        List<String> pods = cluster.podNames();
        int kills = 0;
        do {
            String pod = pods.get(kills++ % pods.size());
            String incarnation = cluster.incarnations().get(pod);
            assertThat(target.kill9(pod)).isTrue();
            await(pod + " restarts")
                    .atMost(target.patience())
                    .until(() -> !Objects.equals(cluster.incarnations().get(pod), incarnation));
            cluster.awaitSettled();
            NodeFaults.sleep(GAP_BETWEEN_NODE_KILLS);
        } while (System.nanoTime() - end < 0);
        return kills;
    }

    private void electLeaders(Cluster cluster) throws Exception {
        ByteString name = ByteString.copyFromUtf8("election");
        ByteString address = ByteString.copyFromUtf8("first:8080");
        RequestOptions strong = RequestOptions.DEFAULT.at(Level.STRONG);
        long patienceSeconds = target.patience().toSeconds();
        try (ExecutorService waiters = Executors.newSingleThreadExecutor();
                KvClient client = cluster.connect()) {
            // The TTL exceeds the test's patience, so only the release can wake the waiter.
            KvLock first =
                    held(client.lock(name, LockOptions.of(Duration.ofHours(1)).withHolder(address)));
            Future<LockOutcome> waiter = waiters.submit(() -> client.lock(name, TTL));
            assertThat(client.lock(name, LockOptions.of(TTL).withMaxWait(Duration.ofMillis(500))))
                    .isEqualTo(new LockOutcome.Busy());
            assertThat(waiter).isNotDone();
            assertThat(client.get(name, strong))
                    .isInstanceOfSatisfying(
                            GetOutcome.Found.class,
                            found -> assertThat(KvLock.holderOf(found.value())).isEqualTo(address));
            first.close();
            assertThat(first.isHeld()).isFalse();
            try (KvLock second = held(waiter.get(patienceSeconds, TimeUnit.SECONDS))) {
                assertThat(second.token()).isGreaterThan(first.token());
                assertThat(second.isHeld()).isTrue();
                assertThat(client.delete(name, strong)).isInstanceOf(WriteOutcome.Applied.class);
                assertThat(second.lost().get(patienceSeconds, TimeUnit.SECONDS)).contains("deleted");
                assertThat(second.isHeld()).isFalse();
            }
            assertThat(first.lost()).isNotDone();
        }
    }

    private static KvLock held(LockOutcome outcome) {
        assertThat(outcome).isInstanceOf(LockOutcome.Acquired.class);
        return ((LockOutcome.Acquired) outcome).lock();
    }
}
