package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.client.FakeNode.Behaviour;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.TxnRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the client sends after a write has had an unknown outcome. */
class ResendTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final RequestOptions OPTIONS = RequestOptions.DEFAULT.within(Duration.ofSeconds(30));
    private static final RequestOptions SHORT = OPTIONS.within(Duration.ofSeconds(2));
    private static final Behaviour UNKNOWN = new Behaviour.ApplyAndFail(Status.Code.UNKNOWN, Reason.PEER_LOST);

    private final FakeCluster cluster = FakeCluster.onLoopback(1);
    private final FakeNode node = cluster.node(0);
    private final KvClient client = KvClient.connect(KvClientConfig.of(cluster.seed(0)));

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void aRepetitionHasTheSameKeyAndTheNextRequestAHigherSequence() {
        Collection<TxnRequest> sent = node.recordTransactions();
        node.script(UNKNOWN);

        assertThat(client.increment(KEY, 1, OPTIONS)).isInstanceOf(TxnOutcome.Applied.class);
        assertThat(client.put(KEY, KEY, OPTIONS.idempotent())).isInstanceOf(WriteOutcome.Applied.class);

        assertThat(sent).extracting(TxnRequest::getSequence).containsExactly(1L, 1L, 2L);
        assertThat(sent.stream().map(TxnRequest::getIdempotencyKey).distinct())
                .singleElement()
                .asString()
                .isNotEmpty();
    }

    @Test
    void aLaterRefusalLeavesTheOutcomeUnknownAndRetiresTheKey() {
        Collection<TxnRequest> sent = node.recordTransactions();
        node.setBehaviour(
                () -> sent.size() == 1 ? UNKNOWN : new Behaviour.Refuse(Status.Code.UNAVAILABLE, Reason.NO_LEADER));

        assertThat(client.increment(KEY, 1, SHORT)).isInstanceOf(TxnOutcome.Unknown.class);

        node.always(FakeNode.SERVE);
        assertThat(client.increment(KEY, 1, OPTIONS)).isInstanceOf(TxnOutcome.Applied.class);
        assertThat(sent)
                .hasSizeGreaterThan(2)
                .extracting(TxnRequest::getIdempotencyKey)
                .containsOnlyOnce(List.copyOf(sent).getLast().getIdempotencyKey());
    }

    @Test
    void aRefusalOfACallersKeyIsDefiniteOnlyForItsFirstCall() {
        node.recordTransactions();
        node.alwaysWrites(new Behaviour.Refuse(Status.Code.FAILED_PRECONDITION, Reason.READ_ONLY));

        assertThat(client.increment(KEY, 1, SHORT.withNewKey("pay-1"))).isInstanceOf(TxnOutcome.NotApplied.class);
        assertThat(client.increment(KEY, 1, SHORT.idempotent("pay-1"))).isInstanceOf(TxnOutcome.Unknown.class);
        assertThat(client.increment(KEY, 1, SHORT.repeating("pay-1", Instant.now())))
                .isInstanceOf(TxnOutcome.Unknown.class);
    }

    @Test
    void anUnknownOutcomeResendsItsRequestWithTheTimeOfTheFirstAttempt() {
        Collection<TxnRequest> sent = node.recordTransactions();
        node.alwaysWrites(UNKNOWN);
        long before = System.currentTimeMillis();
        TxnOutcome.Unknown unknown = (TxnOutcome.Unknown) client.increment(KEY, 1, SHORT);
        long after = System.currentTimeMillis();

        node.always(FakeNode.SERVE);
        assertThat(unknown.resend(OPTIONS.timeout())).isInstanceOf(TxnOutcome.Applied.class);

        TxnRequest first = List.copyOf(sent).getFirst();
        TxnRequest last = List.copyOf(sent).getLast();
        assertThat(last.getIdempotencyKey()).isEqualTo(first.getIdempotencyKey());
        assertThat(last.getSequence()).isEqualTo(first.getSequence());
        assertThat(last.getFirstAttemptMillis()).isBetween(before, after);
    }

    @Test
    void transactDoesNotRunAgainAfterAnUnknownOutcome() {
        node.recordTransactions();
        node.alwaysWrites(UNKNOWN);
        AtomicInteger runs = new AtomicInteger();

        TxnOutcome outcome = client.transact(
                scope -> {
                    runs.incrementAndGet();
                    scope.put(KEY, scope.get(KEY).orElse(KEY));
                },
                SHORT);

        assertThat(outcome).isInstanceOf(TxnOutcome.Unknown.class);
        assertThat(runs).hasValue(1);
    }

    @Test
    void transactValidatesItsReadsIfTheFunctionWritesNothingOrThrows() {
        Collection<TxnRequest> sent = node.recordTransactions();

        client.transact(scope -> scope.get(KEY).ifPresent(value -> scope.put(KEY, value)), OPTIONS);
        assertThatThrownBy(() ->
                        client.transact(scope -> scope.put(KEY, scope.get(KEY).orElseThrow()), OPTIONS))
                .isInstanceOf(NoSuchElementException.class);

        assertThat(sent).extracting(TxnRequest::getConditionsCount).containsExactly(1, 1);
    }

    @Test
    void aWriteAtLeastOnceLeavesASilentNodeInTime() {
        try (FakeCluster three = FakeCluster.onLoopback(3);
                KvClient other = KvClient.connect(KvClientConfig.of(three.seed(0)))) {
            assertThat(other.awaitConnected(OPTIONS.timeout())).isTrue();
            AtomicInteger attempts = new AtomicInteger();
            three.nodes()
                    .forEach(each -> each.setBehaviour(
                            () -> attempts.incrementAndGet() == 1 ? new Behaviour.Hang(false) : FakeNode.SERVE));

            assertThat(other.put(
                            KEY,
                            KEY,
                            OPTIONS.within(Duration.ofSeconds(4))
                                    .at(Level.EVENTUAL)
                                    .atLeastOnce()))
                    .isInstanceOf(WriteOutcome.Applied.class);
            assertThat(three.nodes()).extracting(FakeNode::puts).containsExactlyInAnyOrder(0, 1, 1);
        }
    }

    @Test
    void aSuccessCountsAfterTheNextAttemptHasStarted() {
        try (FakeCluster three = FakeCluster.onLoopback(3);
                KvClient other = KvClient.connect(KvClientConfig.of(three.seed(0)))) {
            assertThat(other.awaitConnected(OPTIONS.timeout())).isTrue();
            CompletableFuture<Boolean> resent = new CompletableFuture<>();
            behaveByAttempt(three, attempt -> {
                if (attempt < 2) {
                    return new Behaviour.ServeAfter(resent);
                }
                resent.complete(true);
                return new Behaviour.Hang(false);
            });

            assertThat(other.increment(KEY, 1, OPTIONS.within(Duration.ofSeconds(4))))
                    .isInstanceOf(TxnOutcome.Applied.class);
        }
    }

    @Test
    void aRepeatedReadSucceedsAfterTheNextAttemptHasStarted() {
        try (FakeCluster three = FakeCluster.onLoopback(3);
                KvClient other = KvClient.connect(KvClientConfig.of(three.seed(0)))) {
            assertThat(other.awaitConnected(OPTIONS.timeout())).isTrue();
            CompletableFuture<Boolean> thirdAttempt = new CompletableFuture<>();
            behaveByAttempt(three, attempt -> {
                if (attempt > 2) {
                    thirdAttempt.complete(true);
                }
                return switch (attempt) {
                    case 1 -> new Behaviour.Refuse(Status.Code.UNAVAILABLE, Reason.NO_LEADER);
                    case 2 -> new Behaviour.ServeAfter(thirdAttempt);
                    default -> new Behaviour.Hang(false);
                };
            });

            assertThat(other.txn(Txn.builder().get(KEY).build(), OPTIONS.within(Duration.ofSeconds(4))))
                    .isInstanceOf(TxnOutcome.Applied.class);
        }
    }

    /** The attempt is the number of transactions that all nodes have received, so probes do not count. */
    private static void behaveByAttempt(FakeCluster nodes, IntFunction<Behaviour> behaviour) {
        List<Collection<TxnRequest>> sent =
                nodes.nodes().stream().map(FakeNode::recordTransactions).toList();
        for (FakeNode each : nodes.nodes()) {
            each.setBehaviour(() ->
                    behaviour.apply(sent.stream().mapToInt(Collection::size).sum()));
        }
    }

    @Test
    void optionsThatCannotKeepTheirPromiseAreRejected() {
        assertThatThrownBy(() -> client.putUntilAsync(KEY, KEY, Instant.now(), OPTIONS.idempotent()))
                .hasMessageContaining("TTL");
        assertThatThrownBy(() -> client.transact(_ -> {}, OPTIONS.idempotent("one")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> OPTIONS.idempotent("with spaces")).hasMessageContaining("without spaces");
    }
}
