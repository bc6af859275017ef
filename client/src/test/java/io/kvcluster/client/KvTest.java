package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.proto.kv.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The failures that a healthy node cannot show. {@code KvIT} in the module junit uses a real one. */
@Timeout(60)
class KvTest {
    private final FakeCluster cluster = FakeCluster.inProcess(1);
    private final FakeNode node = cluster.node(0);
    private Kv kv;

    private void connect(Duration timeout) {
        kv = new Kv(cluster.client(), RequestOptions.DEFAULT.within(timeout));
    }

    @AfterEach
    void close() {
        kv.close();
        cluster.close();
    }

    @Test
    void aWriteWithAnUnknownOutcomeThrowsAndIsNotRepeated() {
        connect(Duration.ofSeconds(30));
        node.alwaysWrites(new FakeNode.Behaviour.ApplyAndFail(Status.Code.DEADLINE_EXCEEDED, Reason.TIMEOUT));

        assertThatExceptionOfType(UnknownOutcomeException.class)
                .isThrownBy(() -> kv.put("k", "v"))
                .withMessageContaining("may or may not have been applied")
                .matches(error -> !error.retryable());
        assertThat(node.puts()).isOne();
    }

    @Test
    void aRefusedDeleteThrowsItsReason() {
        connect(Duration.ofSeconds(30));
        node.alwaysWrites(new FakeNode.Behaviour.Refuse(Status.Code.PERMISSION_DENIED, Reason.FORBIDDEN));

        assertThatExceptionOfType(KvException.class)
                .isThrownBy(() -> kv.delete("k"))
                .isNotInstanceOf(UnknownOutcomeException.class)
                .matches(error -> error.reason().equals("FORBIDDEN"));
    }

    @Test
    void anUnreachableStoreFailsReadsAndWrites() {
        cluster.kill(0);
        connect(Duration.ofMillis(300));

        for (Runnable call : new Runnable[] {() -> kv.get("k"), () -> kv.put("k", "v"), () -> kv.getAll("k")}) {
            assertThatExceptionOfType(KvException.class)
                    .isThrownBy(call::run)
                    .isNotInstanceOf(UnknownOutcomeException.class)
                    .matches(KvException::retryable);
        }
    }

    /** Runs a function that takes these times, and whose first run conflicts. The timeout is 100 s. */
    private void transactSlowly(AtomicInteger runs, long... seconds) {
        AtomicLong skipped = new AtomicLong();
        KvClient client = KvClient.connect(
                KvClientConfig.of(cluster.seed(0)), cluster::connect, () -> System.nanoTime() + skipped.get());
        kv = new Kv(client, RequestOptions.DEFAULT.within(Duration.ofSeconds(100)));
        kv.transact(transaction -> {
            transaction.put("k", transaction.get("k").orElse("") + "mine");
            if (runs.get() == 0) {
                cluster.write("k", "other,");
            }
            skipped.addAndGet(
                    Duration.ofSeconds(seconds[runs.getAndIncrement()]).toNanos());
        });
    }

    @Test
    void aTransactionRunsAgainAfterASlowFirstRun() {
        transactSlowly(new AtomicInteger(), 45, 0);
        assertThat(kv.get("k")).hasValue("other,mine");
    }

    @Test
    void aRunThatEndsJustBeforeTheDeadlineIsNotCommitted() {
        AtomicInteger runs = new AtomicInteger();
        assertThatExceptionOfType(KvException.class)
                .isThrownBy(() -> transactSlowly(runs, 48, 48))
                .matches(error -> error.reason().equals("CONFLICT"));
        assertThat(runs).hasValue(2);
        assertThat(kv.get("k")).hasValue("other,");
    }

    @Test
    void anIncompatibleLibraryIsNotReportedAsANetworkError() {
        connect(Duration.ofSeconds(30));
        Status unreadable = Status.CANCELLED.withCause(new NoSuchMethodError("makeMutableCopy"));

        assertThat(TransportFailures.of(unreadable, true, "node"))
                .matches(failure -> !failure.retryable())
                .extracting(CallFailure::message)
                .asString()
                .contains("is incompatible", "makeMutableCopy");
    }

    @Test
    void aDeleteThatWouldRemoveNoSiblingIsRefused() {
        cluster.useSiblings();
        cluster.write("k", "v");
        connect(Duration.ofSeconds(30));

        assertThatExceptionOfType(KvException.class)
                .isThrownBy(() -> kv.delete("k"))
                .withMessageContaining("conflict policy is Siblings");
        assertThat(kv.get("k")).hasValue("v");
    }

    @Test
    void anAcquisitionWithAnUnknownOutcomeCannotStandForTheLock() {
        ByteString key = ByteString.copyFromUtf8("lock");
        connect(Duration.ofSeconds(30));
        node.alwaysWrites(new FakeNode.Behaviour.Hang(true));
        CompletableFuture<KvLock> acquired =
                CompletableFuture.supplyAsync(() -> kv.lock("lock", Duration.ofSeconds(5)));
        await().until(() -> node.map().containsKey(key));
        ByteString delayed = node.map().get(key).value();
        node.always(new FakeNode.Behaviour.Serve());

        try (KvLock lock = acquired.join()) {
            assertThat(lock.value()).isEqualTo(node.map().get(key).value()).isNotEqualTo(delayed);
        }
    }
}
