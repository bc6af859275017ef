package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the outcomes that the client reports for broken and refused TCP connections. */
@Tag("slow")
class RealConnectionsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final RequestOptions QUORUM = RequestOptions.DEFAULT.at(Level.QUORUM);

    @Test
    void distinguishesBrokenFromRefusedConnectionAndReconnects() {
        try (FakeCluster cluster = FakeCluster.onLoopback(1);
                KvClient client = KvClient.connect(KvClientConfig.of(cluster.seed(0)))) {
            FakeNode node = cluster.node(0);
            node.always(new FakeNode.Behaviour.Hang(false));
            CompletableFuture<WriteOutcome> inFlight = client.putAsync(KEY, KEY, QUORUM);
            await().until(() -> node.puts() == 1);
            cluster.kill(0);
            assertThat(inFlight)
                    .succeedsWithin(Duration.ofSeconds(5))
                    .isInstanceOfSatisfying(
                            WriteOutcome.Unknown.class,
                            unknown -> assertThat(unknown.reason()).isEqualTo("NO_ANSWER"));
            assertThat(client.put(KEY, KEY, QUORUM.within(Duration.ofSeconds(1))))
                    .isInstanceOfSatisfying(
                            WriteOutcome.NotApplied.class,
                            refused -> assertThat(refused.reason()).isEqualTo("NODE_UNREACHABLE"));
            assertThat(node.puts()).isEqualTo(1);
            CompletableFuture<WriteOutcome> patient = client.putAsync(KEY, KEY, QUORUM.within(Duration.ofSeconds(30)));
            node.always(FakeNode.SERVE);
            cluster.start(0);
            assertThat(patient).succeedsWithin(Duration.ofSeconds(25)).isInstanceOf(WriteOutcome.Applied.class);
        }
    }

    /** Models a NAT that drops a flow without notifying either side. */
    @Test
    @Tag("lengthy")
    void replacesBlackholedConnectionWithinSeconds() throws IOException {
        try (FakeCluster cluster = FakeCluster.onLoopback(1);
                BlackholeProxy proxy = new BlackholeProxy(cluster.seed(0))) {
            cluster.node(0).advertiseAddress(proxy.address().toString());
            try (KvClient client = KvClient.connect(KvClientConfig.of(proxy.address()))) {
                assertThat(client.put(KEY, KEY, QUORUM)).isInstanceOf(WriteOutcome.Applied.class);
                int before = proxy.connections();
                proxy.blackholeOpenConnections();
                // The client must detect the dead connection while the test sends no requests.
                await().atMost(Duration.ofSeconds(25)).until(() -> proxy.connections() > before);
                assertThat(client.get(KEY, QUORUM)).isInstanceOf(GetOutcome.Found.class);
            }
        }
    }
}
