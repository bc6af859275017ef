package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Increment;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Transactions through the Java client and HTTP, against a running cluster. */
@Scenario
final class TransactionsE2E {
    private static final RequestOptions OPTIONS = RequestOptions.DEFAULT.within(Duration.ofSeconds(30));

    private final Cluster cluster;

    TransactionsE2E(Target target) {
        this.cluster = Cluster.shared(target);
    }

    @Test
    void concurrentIncrementsCountExactlyUpToTheirBound() {
        ByteString key = ByteString.copyFromUtf8("txn/tickets");
        Txn take = Txn.builder().increment(key, Increment.by(1).atMost(200)).build();
        try (KvClient client = cluster.connect()) {
            List<TxnOutcome> outcomes =
                    Stream.generate(() -> client.txnAsync(take, OPTIONS)).limit(250).toList().stream()
                            .map(CompletableFuture::join)
                            .toList();

            assertThat(outcomes.stream()
                            .filter(TxnOutcome.Applied.class::isInstance)
                            .map(TransactionsE2E::counter))
                    .containsExactlyInAnyOrderElementsOf(
                            LongStream.rangeClosed(1, 200).boxed().toList());
            assertThat(outcomes)
                    .filteredOn(outcome -> outcome instanceof TxnOutcome.NotApplied error
                            && error.reason().equals("INTEGER_OUT_OF_RANGE"))
                    .hasSize(50);
            assertThat(counter(client.increment(key, -201, OPTIONS))).isEqualTo(-1);
        }
    }

    /** Requests of this size use unary calls instead of the session. */
    @Test
    void theLargestValuesCanBeComparedAndSwapped() {
        ByteString key = ByteString.copyFromUtf8("txn/large");
        ByteString first = ByteString.copyFromUtf8("a".repeat(1 << 20));
        ByteString second = ByteString.copyFromUtf8("b".repeat(1 << 20));
        Txn swap = Txn.builder()
                .ifPresent(key)
                .ifValue(key, first)
                .get(key)
                .put(key, second)
                .build();
        try (KvClient client = cluster.connect()) {
            client.put(key, first, OPTIONS.at(Level.QUORUM));

            TxnOutcome.Applied swapped = (TxnOutcome.Applied) client.txn(swap, OPTIONS);

            assertThat(swapped.results().getFirst().value().equals(first)).isTrue();
            assertThat(client.txn(swap, OPTIONS)).isEqualTo(new TxnOutcome.Mismatch(1, swapped.version()));
        }
    }

    @Test
    void everyNodeServesHttpTransactions() {
        String conditional = """
                {"conditions":[{"key":"txn/http","value":"%d"}],
                 "operations":[{"type":"EXPIRE","key":"txn/http","ttl":"1h"},{"type":"GET","key":"txn/http"}]}""";
        int count = 0;
        for (NodeClient node : cluster.nodes()) {
            count += 2;
            assertThat(node.post("/increment/txn/http?by=2", "").value()).isEqualTo(Integer.toString(count));

            NodeClient.Response met = node.post("/txn", conditional.formatted(count));
            NodeClient.Response failed = node.post("/txn", conditional.formatted(0));

            assertThat(met.json().at("/results/1/value").asInt()).as("%s", met).isEqualTo(count);
            assertThat(met.json().at("/results/1").has("expiresAt")).isTrue();
            assertThat(failed.status()).as("%s", failed).isEqualTo(412);
            assertThat(failed.json().get("index").intValue()).isZero();
            assertThat(failed.json().get("version")).isEqualTo(met.json().get("version"));
        }
    }

    private static long counter(TxnOutcome outcome) {
        return ((TxnOutcome.Applied) outcome).results().getFirst().counter();
    }
}
