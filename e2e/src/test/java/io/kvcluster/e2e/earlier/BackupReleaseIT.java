package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Address;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.traffic.Accounts;
import io.kvcluster.node.archive.DirectoryArchive;
import io.kvcluster.node.backup.PlanWalk;
import io.kvcluster.node.backup.PointSearch;
import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.backup.RestorePlan;
import io.kvcluster.node.coordinator.RecordImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compatibility with the releases that have backups: their nodes, their Java clients, their data and their archives. */
@Tag(Scenario.LENGTHY)
@Tag(Scenario.UPGRADE)
final class BackupReleaseIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final RequestOptions OPTIONS = RequestOptions.DEFAULT.within(PATIENCE);
    private static final int WRITES_PER_STAGE = 60;

    @TempDir
    private Path folder;

    private Members members;
    private RingOperator operator;
    private final AtomicInteger written = new AtomicInteger();
    private volatile boolean running = true;

    @AfterEach
    void stopCluster() throws InterruptedException {
        running = false;
        members.close();
    }

    @ParameterizedTest
    @CsvSource({"1c97c0a, false", "fe2e5f7, true"})
    void aRollingUpgradeFailsNoOperationAndOnlyANewFormatEndsDowngrades(String commit, boolean hasTransactions)
            throws Exception {
        Release released = Release.of(commit, folder);
        members = new Members(folder);
        operator = new RingOperator(members);
        members.environment.put(
                "KV_BACKUP_DIR",
                Files.createDirectory(folder.resolve("archive")).toString());
        for (int member = 0; member < Members.COUNT; member++) {
            members.start(member, released);
        }
        operator.firstRing("LastWriterWins", Members.COUNT);
        members.awaitAllUp();
        List<Address> seeds =
                members.nodes().stream().map(node -> node.address().grpc()).toList();

        try (ReleasedClient old = new ReleasedClient(released, seeds);
                KvClient client = members.connect()) {
            FutureTask<Integer> load = new FutureTask<>(() -> writeAndRead(old));
            Thread.ofPlatform().daemon().start(load);
            awaitWrites(load);
            List<RecoveryPoint> archivedBefore = awaitArchived();

            for (int member = 0; member < Members.COUNT; member++) {
                assertThat(transfer(client)).asString().contains(hasTransactions ? "Applied" : "NOT_BUILT");
                members.restartWith(member, Release.current());
                awaitWrites(load);
            }
            assertThat(client.get(ByteString.copyFromUtf8("key-0"), OPTIONS.at(Level.STRONG)))
                    .asString()
                    .contains("Found");
            assertThat(members.node(0).post("/increment/plain", "").status()).isEqualTo(200);
            assertThat(awaitArchived()).allMatch(RecoveryPoint::isCut);
            members.restartWith(2, released);
            awaitWrites(load);
            members.restartWith(2, Release.current());
            awaitWrites(load);
            running = false;
            assertThat(load.get()).isPositive();

            assertThat(transfer(client)).isInstanceOf(TxnOutcome.Applied.class);
            assertThat(archivedKeys(archivedBefore)).contains("key-0", "key-1").doesNotContain("plain");
            assertThat(archivedKeys(awaitArchived())).contains("key-0", "key-1", "plain", "account-0", "account-1");
            members.assertRunningWithoutErrors();
            if (hasTransactions) {
                members.restartWith(2, released);
                assertThat(transfer(client)).isInstanceOf(TxnOutcome.Applied.class);
            } else {
                assertThat(members.restartExpectingExit(2, released)).contains("NEWER_FORMAT");
            }
        }
    }

    private static TxnOutcome transfer(KvClient client) {
        return client.txn(Accounts.transfer(Accounts.KEYS.subList(0, 2), 1), OPTIONS);
    }

    private int writeAndRead(ReleasedClient client) throws ReflectiveOperationException {
        while (running) {
            int number = written.get();
            Level level = number % 2 == 0 ? Level.STRONG : Level.QUORUM;
            client.put("key-" + number % 40, "value-" + number, level);
            assertThat(client.get("key-" + number % 40, level)).isEqualTo("value-" + number);
            written.incrementAndGet();
        }
        return written.get();
    }

    private void awaitWrites(Future<Integer> load) {
        int goal = written.get() + WRITES_PER_STAGE;
        await().atMost(PATIENCE).until(() -> load.isDone() ? load.get() < 0 : written.get() >= goal);
    }

    private DirectoryArchive archive() {
        return new DirectoryArchive(folder.resolve("archive"));
    }

    private List<RecoveryPoint> awaitArchived() {
        long now = System.currentTimeMillis();
        return await("the archive is current")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> new PointSearch(archive(), operator.clusterId()).newest(now), Optional::isPresent)
                .orElseThrow();
    }

    private Set<String> archivedKeys(List<RecoveryPoint> points) throws IOException {
        Set<String> keys = new TreeSet<>();
        PlanWalk.records(
                        archive(),
                        RestorePlan.of(archive(), operator.clusterId(), points).parts())
                .finish(new PlanWalk.Visitor() {
                    @Override
                    public void onRecord(RecordImporter.Item item) {
                        keys.add(item.key().toString());
                    }
                });
        return keys;
    }
}
