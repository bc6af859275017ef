package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.kvcluster.client.Increment;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.TxnResult;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.earlier.Release;
import io.kvcluster.e2e.earlier.Shell;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions through the Java client and HTTP, against a running cluster. */
@Scenario
@Tag(Scenario.TRANSACTION)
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

    @Test
    void anotherNodeReplaysAWriteWithTheSameIdempotencyKey() {
        NodeClient first = cluster.nodes().getFirst();
        NodeClient last = cluster.nodes().getLast();
        String order = """
                {"conditions":[{"key":"txn/order","exists":false}],
                 "operations":[{"type":"INCREMENT","key":"txn/stock","by":-1},{"type":"PUT","key":"txn/order","value":"ada"}]}""";

        for (List<String> request : List.of(
                List.of("POST", "/txn", order),
                List.of("POST", "/increment/txn/stock", ""),
                List.of("PUT", "/kv/txn/once", "{\"value\":\"v\"}"),
                List.of("DELETE", "/kv/txn/once", ""))) {
            String key = UUID.randomUUID().toString();
            NodeClient.Response applied = first.sendOnce(key, request.get(0), request.get(1), request.get(2));
            NodeClient.Response replayed = last.sendOnce(key, request.get(0), request.get(1), request.get(2));

            assertThat(applied.json().has("replayed")).as("%s", applied).isFalse();
            assertThat(replayed.json().path("replayed").asBoolean())
                    .as("%s", replayed)
                    .isTrue();
            assertThat(replayed.json().get("version"))
                    .isNotNull()
                    .isEqualTo(applied.json().get("version"));
        }
        assertThat(first.get("txn/stock", "consistency=strong").value()).isEqualTo("0");
        assertThat(first.sendOnce("reused", "POST", "/increment/txn/stock", "").status())
                .isEqualTo(200);
        assertThat(first.sendOnce("reused", "POST", "/increment/txn/stock?by=2", "")
                        .status())
                .isEqualTo(422);
    }

    @Test
    void everySpellingOfARepetitionIsReplayed() {
        NodeClient node = cluster.nodes().getFirst();
        String key = "k".repeat(219) + UUID.randomUUID();
        List<String> operations = IntStream.range(0, 8)
                .mapToObj(i -> "{\"type\":\"INCREMENT\",\"key\":\"txn/spelled/%d\",\"by\":%d}".formatted(i, i))
                .toList();
        String request = "{\"operations\":" + operations + "}";
        String reversed = "{\"operations\":" + operations.reversed() + "}";

        assertThat(node.sendOnce(key, "POST", "/txn?consistency=strong", request)
                        .status())
                .isEqualTo(200);
        NodeClient.Response quoted = node.sendOnce('"' + key + '"', "POST", "/txn", request);
        NodeClient.Response prefixed = node.post("/txn", request, Map.of("X-Idempotency-Key", key));
        NodeClient.Response reordered = cluster.nodes().getLast().sendOnce(key, "POST", "/txn", reversed);

        assertThat(List.of(quoted, prefixed, reordered))
                .allMatch(response -> response.json().path("replayed").asBoolean());
        assertThat(reordered.json().at("/results/0/value").asInt()).isEqualTo(7);
        assertThat(node.get("txn/spelled/7", "consistency=strong").value()).isEqualTo("7");
        assertThat(node.sendOnce(key, "POST", "/increment/txn/spelled/7", "").reason())
                .isEqualTo("IDEMPOTENCY_KEY_REUSED");
        assertThat(node.sendOnce(key + "k", "POST", "/txn", request).text()).contains("255");
        assertThat(node.post("/txn", request, Map.of("Idempotence-Key", key)).text())
                .contains("Idempotency-Key");
        assertThat(List.of("Idempotancy-Key", "Indempotency-Key", "Idempotecy-Key"))
                .allMatch(name -> node.post("/txn", request, Map.of(name, key)).status() == 400);
        assertThat(node.post("/txn", request, Map.of("Idempotency-Key", key, "First-Attempt", "2020-01-01T00:00:00Z"))
                        .text())
                .contains("name Idempotency-First-Attempt");
        assertThat(node.post(
                                "/txn",
                                request,
                                Map.of("Idempotency-Key", key, "Idempotency-First-Attempt", "2999-01-01T00:00:00Z"))
                        .status())
                .isEqualTo(504);
        assertThat(node.post("/txn?consistency=quorum", request).status()).isEqualTo(400);
        assertThat(node.post(
                                "/txn",
                                request,
                                Map.of("Idempotency-Key", "old", "Idempotency-First-Attempt", "2020-01-01T00:00:00Z"))
                        .reason())
                .isEqualTo("IDEMPOTENCY_KEY_EXPIRED");
        assertThat(node.get("txn/spelled/7", "consistency=strong").value()).isEqualTo("7");
    }

    @Test
    void theJavaClientAndKvSayThatAResultIsAReplay() {
        ByteString key = ByteString.copyFromUtf8("txn/replayed");
        String name = UUID.randomUUID().toString();
        try (KvClient client = cluster.connect()) {
            assertThat(client.increment(key, 1, OPTIONS.withNewKey(name)).replayed())
                    .isFalse();
            assertThat(client.increment(key, 1, OPTIONS.idempotent(name)).replayed())
                    .isTrue();
        }
        Shell.CommandResult again =
                kv().runSuccessfully("increment", "txn/replayed", "--idempotency-key", name, "-o", "json");
        assertThat(again.json().path("replayed").asBoolean()).as("%s", again).isTrue();
    }

    @Test
    void aRateLimitThatWasResetStillExpiresAndSaysWhen() {
        NodeClient node = cluster.nodes().getFirst();
        node.put("txn/rate", "0", "consistency=strong");

        NodeClient.Response counted = node.post("/increment/txn/rate?max=1&ttl=1h&consistency=strong", "");
        NodeClient.Response limited = node.post("/increment/txn/rate?max=1&ttl=1h", "");

        assertThat(limited.status()).as("%s", limited).isEqualTo(409);
        assertThat(limited.json().get("expiresAt"))
                .isNotNull()
                .isEqualTo(counted.json().get("expiresAt"));
        assertThat(limited.text()).doesNotContain("operations[");
    }

    @Test
    void anErrorNamesTheKeyOfTheItemThatFailed(@TempDir Path folder) throws IOException {
        NodeClient node = cluster.nodes().getFirst();
        node.put("txn/named/order", "ada", "consistency=strong");
        String order = """
                {"conditions":[{"key":"txn/named/stock","exists":false},{"key":"txn/named/order","exists":false}],
                 "operations":[{"type":"INCREMENT","key":"txn/named/stock"}]}""";
        Path file = Files.writeString(folder.resolve("order.json"), order);

        assertThat(List.of(
                        node.post("/txn", order).json(),
                        kv().run("txn", file.toString(), "-c", "strong", "-o", "json")
                                .json()))
                .extracting(error -> error.path("key").asText() + " " + error.path("index"))
                .containsOnly("txn/named/order 1");

        Files.writeString(file, "[{\"KV\":{}}]");
        assertThat(kv().run("txn", file.toString()).err()).contains("kv txn --help");
    }

    private Shell kv() {
        return new Shell(
                Release.current(), cluster.nodes().getFirst().address().grpc().toString());
    }

    @Test
    void aTransactionTakes128KeysOrTwoMebibytes() {
        List<ByteString> keys = IntStream.range(0, 129)
                .mapToObj(i -> ByteString.copyFromUtf8("txn/wide/" + i))
                .toList();
        ByteString large = ByteString.copyFrom(new byte[1_000_000]);
        try (KvClient client = cluster.connect()) {
            assertThat(client.txn(txn(keys, (txn, key) -> txn.put(key, key)), OPTIONS))
                    .asString()
                    .contains("TXN_TOO_LARGE");
            TxnOutcome.Applied written = (TxnOutcome.Applied)
                    client.txn(txn(keys.subList(0, 128), (txn, key) -> txn.put(key, key)), OPTIONS);
            assertThat(((TxnOutcome.Applied) client.txn(txn(keys.subList(0, 128), Txn.Builder::get), OPTIONS))
                            .results())
                    .extracting(TxnResult::version)
                    .containsOnly(written.version());

            for (List<ByteString> two : Lists.partition(keys.subList(0, 4), 2)) {
                assertThat(client.txn(txn(two, (txn, key) -> txn.put(key, large)), OPTIONS))
                        .isInstanceOf(TxnOutcome.Applied.class);
                assertThat(client.txn(txn(two, (txn, key) -> txn.expire(key, Duration.ofHours(1))), OPTIONS))
                        .isInstanceOf(TxnOutcome.Applied.class);
            }
            assertThat(client.txn(txn(keys.subList(0, 4), Txn.Builder::get), OPTIONS))
                    .asString()
                    .contains("TXN_TOO_LARGE");
            assertThat(client.txn(txn(keys.subList(0, 4), Txn.Builder::persist), OPTIONS))
                    .asString()
                    .contains("TXN_TOO_LARGE");
        }
    }

    private static Txn txn(List<ByteString> keys, BiConsumer<Txn.Builder, ByteString> operation) {
        Txn.Builder txn = Txn.builder();
        keys.forEach(key -> operation.accept(txn, key));
        return txn.build();
    }

    @Test
    void transactRunsAgainIfWhatItReadHasChanged() {
        ByteString from = ByteString.copyFromUtf8("txn/from");
        ByteString to = ByteString.copyFromUtf8("txn/to");
        AtomicInteger runs = new AtomicInteger();
        try (KvClient client = cluster.connect()) {
            // The first run writes nothing and the second throws, each after a read that is outdated.
            TxnOutcome outcome = client.transact(
                    scope -> {
                        Optional<ByteString> value = scope.get(from);
                        if (runs.incrementAndGet() < 3) {
                            client.increment(from, 1, OPTIONS);
                        }
                        if (runs.get() == 2) {
                            throw new IllegalStateException("inconsistent");
                        }
                        value.ifPresent(found -> scope.put(to, found));
                    },
                    OPTIONS);

            assertThat(outcome).isInstanceOf(TxnOutcome.Applied.class);
            assertThat(counter(client.increment(to, 0, OPTIONS))).isEqualTo(2);
            assertThatThrownBy(() -> client.transact(
                            scope -> scope.put(
                                    to,
                                    scope.get(to).filter(ByteString::isEmpty).orElseThrow()),
                            OPTIONS))
                    .isInstanceOf(NoSuchElementException.class);
        }
    }

    private static long counter(TxnOutcome outcome) {
        return ((TxnOutcome.Applied) outcome).results().getFirst().counter();
    }
}
