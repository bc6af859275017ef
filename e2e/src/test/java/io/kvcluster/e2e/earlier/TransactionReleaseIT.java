package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Scenario;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compatibility with the first release that has idempotency keys. */
@Tag(Scenario.TIER_2)
@Tag(Scenario.UPGRADE)
final class TransactionReleaseIT {
    private static final String RELEASE = "fe2e5f7";
    private static final int REQUESTS_PER_STAGE = 60;
    private static final int COUNTERS = 4;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final RequestOptions OPTIONS = RequestOptions.DEFAULT.within(PATIENCE);

    private final AtomicBoolean stopped = new AtomicBoolean();

    @Test
    void aRollingUpgradeCountsEachKeyedIncrementOnce(@TempDir Path folder) throws Exception {
        Release released = Release.of(RELEASE, folder);
        try (Members members = new Members(folder)) {
            for (int member = 0; member < Members.COUNT; member++) {
                members.start(member, released);
            }
            new RingOperator(members).firstRing("LastWriterWins", Members.COUNT);
            members.awaitAllUp();
            try (KvClient client = members.connect()) {
                // Each request is repeated through another node, and so is one of the previous stage.
                Caller http = new Caller(number -> {
                    send(members, number, number);
                    assertIsReplayed(members, number, number + 1);
                    assertIsReplayed(members, Math.max(0, number - REQUESTS_PER_STAGE), number + 2);
                });
                Caller java = new Caller(number -> {
                    RequestOptions options = number % 2 == 0 ? OPTIONS : OPTIONS.idempotent("java-" + number);
                    assertThat(client.increment(ByteString.copyFromUtf8("java"), 1, options))
                            .isInstanceOfSatisfying(
                                    TxnOutcome.Applied.class,
                                    applied -> assertThat(
                                                    applied.results().getFirst().counter())
                                            .isEqualTo(number + 1));
                });
                try {
                    for (int member = 0; member < Members.COUNT; member++) {
                        http.awaitMore();
                        java.awaitMore();
                        members.restartWith(member, Release.current());
                    }
                    http.awaitMore();
                    java.awaitMore();
                } finally {
                    stopped.set(true);
                }

                int sent = http.finish();
                for (int number = 0; number < sent; number++) {
                    assertIsReplayed(members, number, number);
                }
                assertThat(sum(members, "from/")).isEqualTo(-sent);
                assertThat(sum(members, "to/")).isEqualTo(sent);
                int counted = java.finish();
                assertThat(members.node(0).get("java", "consistency=strong").value())
                        .isEqualTo(Integer.toString(counted));
                System.out.printf("e2e upgrade: %d transfers and %d increments, each applied once%n", sent, counted);
            }
            members.assertRunningWithoutErrors();
        }
    }

    /** Sends requests with the numbers 0, 1, 2 and so on, one at a time. */
    private final class Caller {
        private final AtomicInteger completed = new AtomicInteger();
        private final CompletableFuture<Void> running;

        Caller(IntConsumer request) {
            running = CompletableFuture.runAsync(
                    () -> {
                        while (!stopped.get()) {
                            request.accept(completed.get());
                            completed.incrementAndGet();
                        }
                    },
                    Thread.ofPlatform().daemon()::start);
        }

        void awaitMore() {
            int wanted = completed.get() + REQUESTS_PER_STAGE;
            await().atMost(PATIENCE).until(() -> completed.get() >= wanted || running.isDone());
            running.getNow(null);
        }

        int finish() {
            running.join();
            return completed.get();
        }
    }

    private static void assertIsReplayed(Members members, int number, int firstNode) {
        NodeClient.Response response = send(members, number, firstNode);
        assertThat(response.json().path("replayed").asBoolean())
                .as("request %d: %s", number, response)
                .isTrue();
    }

    /** Tries the nodes in turn until the transfer has a result. */
    private static NodeClient.Response send(Members members, int number, int firstNode) {
        String transfer = """
                {"operations":[{"type":"INCREMENT","key":"from/%d","by":-1},{"type":"INCREMENT","key":"to/%1$d"}]}""".formatted(number % COUNTERS);
        AtomicInteger node = new AtomicInteger(firstNode);
        return await().atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(
                        () -> members.node(node.getAndIncrement() % Members.COUNT)
                                .sendOnce("transfer-" + number, "POST", "/txn", transfer),
                        response -> response.status() == 200);
    }

    private static int sum(Members members, String prefix) {
        int sum = 0;
        for (int counter = 0; counter < COUNTERS; counter++) {
            sum += Integer.parseInt(
                    members.node(0).get(prefix + counter, "consistency=strong").value());
        }
        return sum;
    }
}
