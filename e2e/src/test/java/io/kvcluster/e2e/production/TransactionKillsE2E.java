package io.kvcluster.e2e.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.TxnResult;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.TxnTraffic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions stay exact and whole in the production configuration, while one node and then all nodes are killed. */
@Scenario
@Tag(Ability.NEEDS_THREE_ZONES)
@Tag(Ability.NEEDS_S3)
@Tag(Ability.NEEDS_KILL_9)
@Tag(Scenario.LENGTHY)
@Tag(Scenario.TRANSACTION)
final class TransactionKillsE2E {
    private static final int LARGE_TRANSACTIONS = 24;
    private static final int VALUE_BYTES = 1_000_000;
    private static final RequestOptions OPTIONS = RequestOptions.DEFAULT.within(Duration.ofMinutes(4));

    private final Target target;

    TransactionKillsE2E(Target target) {
        this.target = target;
    }

    @Test
    void everyTransactionAppliesOnceAndWhole(@TempDir Path directory) throws IOException {
        try (Production production = new Production(target, directory)) {
            Cluster cluster = production.create(
                    "ledger", production.spec(Production.MEMORY).with("partitions", 16));
            try (CrashWatch crashes = new CrashWatch(cluster);
                    KvClient client = cluster.connect();
                    TxnTraffic traffic = new TxnTraffic(cluster.connect(), Duration.ofMillis(5))) {
                for (List<String> pods : List.of(cluster.podNames().subList(0, 1), cluster.podNames())) {
                    awaitTransfers(traffic);
                    List<CompletableFuture<TxnOutcome>> large = startLargeTransactions(client, pods.size());
                    CompletableFuture.anyOf(large.toArray(CompletableFuture[]::new))
                            .join();

                    assertThat(crashes.killing(
                                    Set.copyOf(pods), () -> pods.stream().allMatch(target::kill9)))
                            .isTrue();

                    assertThat(large.stream().map(CompletableFuture::join))
                            .hasOnlyElementsOfType(TxnOutcome.Applied.class);
                    assertLargeValues(client, pods.size());
                    cluster.awaitSettled();
                }
                awaitTransfers(traffic);

                assertThat(traffic.finish()).isEmpty();
                assertThat(crashes.crashes()).isEmpty();
            }
        }
    }

    private void awaitTransfers(TxnTraffic traffic) {
        long before = traffic.transfers();
        await().atMost(target.patience()).until(() -> traffic.transfers() > before + 30);
    }

    private static List<CompletableFuture<TxnOutcome>> startLargeTransactions(KvClient client, int round) {
        return IntStream.range(0, LARGE_TRANSACTIONS)
                .mapToObj(i -> Txn.builder()
                        .put(key("left", i), value(round, i))
                        .put(key("right", i), value(round, i))
                        .build())
                .map(txn -> client.txnAsync(txn, OPTIONS))
                .toList();
    }

    private static void assertLargeValues(KvClient client, int round) {
        for (int i = 0; i < LARGE_TRANSACTIONS; i++) {
            TxnOutcome read = client.txn(
                    Txn.builder().get(key("left", i)).get(key("right", i)).build(), OPTIONS);
            assertThat(read).isInstanceOf(TxnOutcome.Applied.class);
            assertThat(((TxnOutcome.Applied) read).results())
                    .extracting(TxnResult::value)
                    .containsOnly(value(round, i));
        }
    }

    private static ByteString key(String side, int number) {
        return ByteString.copyFromUtf8(side + "-" + number);
    }

    private static ByteString value(int round, int number) {
        byte[] bytes = new byte[VALUE_BYTES];
        new Random((long) round * LARGE_TRANSACTIONS + number).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }
}
