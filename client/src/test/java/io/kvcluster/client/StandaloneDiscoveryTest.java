package io.kvcluster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StandaloneDiscoveryTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @Test
    void neverFailsOverToAnotherStandaloneNode() {
        try (FakeCluster first = standalone("000000000000000a");
                FakeCluster second = standalone("000000000000000b")) {
            first.write("key", "first");
            second.write("key", "second");
            second.kill(0);
            try (KvClient client = KvClient.connect(KvClientConfig.of(first.seed(0), second.seed(0)))) {
                assertEquals(
                        first.ring().clusterId(),
                        client.awaitRing(PATIENCE).orElseThrow().clusterId());

                first.kill(0);
                second.start(0);
                assertThrows(PrefixReadException.class, () -> values(client, Duration.ofSeconds(3)));

                first.start(0);
                assertEquals(List.of("first"), values(client, PATIENCE));

                assertEquals(
                        first.ring().clusterId(), client.ring().orElseThrow().clusterId());
            }
        }
    }

    @Test
    void adoptsANewStoreAtTheSameAddress() throws InterruptedException {
        try (FakeCluster node = standalone("000000000000000a");
                KvClient client = KvClient.connect(KvClientConfig.of(node.seed(0)))) {
            assertTrue(client.awaitRing(PATIENCE).isPresent());

            node.kill(0);
            node.node(0).becomeStandalone("000000000000000b");
            node.start(0);
            awaitRefresh(client, node);

            assertEquals(node.ring().clusterId(), client.ring().orElseThrow().clusterId());
        }
    }

    private static List<String> values(KvClient client, Duration timeout) {
        return client.values(ByteString.copyFromUtf8("key"), timeout)
                .map(item -> item.value().toStringUtf8())
                .toList();
    }

    private static FakeCluster standalone(String storeId) {
        FakeCluster cluster = FakeCluster.onLoopback(1);
        cluster.node(0).becomeStandalone(storeId);
        return cluster;
    }

    /** Refreshes run one at a time, so the first has been applied when the second arrives. */
    private static void awaitRefresh(KvClient client, FakeCluster from) throws InterruptedException {
        from.node(0).nodeLists().drainPermits();
        for (int i = 0; i < 2; i++) {
            client.onRingEpoch(from.ring().epoch() + 1);
            assertTrue(from.node(0).nodeLists().tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        }
    }
}
