package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.proto.kv.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that reaches one address, which leads each connection to some member. The members' own addresses never respond. */
@Tag("slow")
class BehindLoadBalancerTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    /** Shorter than the 15 s after which keepalive pings replace a dead connection. */
    private static final RequestOptions QUORUM =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(Duration.ofSeconds(12));

    private final FakeCluster cluster = FakeCluster.onLoopback(2);
    private final Address second = cluster.seed(1);
    private ServerSocket podNetwork;
    private BlackholeProxy balancer;
    private KvClient client;

    @BeforeEach
    void connect() throws IOException {
        podNetwork = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        balancer = new BlackholeProxy(cluster.seed(0));
        cluster.relocate(0, "127.0.0.1:" + podNetwork.getLocalPort());
        cluster.relocate(1, "127.0.0.1:" + podNetwork.getLocalPort());
        client = KvClient.connect(KvClientConfig.of(balancer.address()));
        assertThat(client.awaitRing(QUORUM.timeout())).isPresent();
        assertThat(client.put(KEY, KEY, QUORUM)).isInstanceOf(WriteOutcome.Applied.class);
        balancer.routeTo(second);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        balancer.close();
        podNetwork.close();
        cluster.close();
    }

    @Test
    void aRequestForOneMemberWaitsForTheBalancerWhileItReconnects() throws IOException {
        try (ServerSocket starting = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            balancer.routeTo(new Address("127.0.0.1", starting.getLocalPort()));
            cluster.kill(0);
            await().until(() -> balancer.connections() == 2);

            CompletableFuture<GetOutcome> read =
                    client.getFromAsync(cluster.node(1).storeId(), KEY, QUORUM);
            balancer.routeTo(second);
            starting.accept().close();

            assertThat(read.join()).isInstanceOf(GetOutcome.Found.class);
        }
    }

    @Test
    void leavesAMemberThatCannotServe() {
        cluster.node(0).always(new FakeNode.Behaviour.Refuse(Status.Code.UNAVAILABLE, Reason.STORE_FAILED));

        assertThat(client.put(KEY, KEY, QUORUM)).isInstanceOf(WriteOutcome.Applied.class);
    }

    @Test
    void leavesAMemberThatIsSilent() {
        balancer.blackholeOpenConnections();

        assertThat(client.get(KEY, QUORUM)).isInstanceOf(GetOutcome.Found.class);
    }
}
