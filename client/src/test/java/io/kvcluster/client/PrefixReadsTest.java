package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.proto.kv.Reason;
import java.time.Duration;
import java.util.Iterator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PrefixReadsTest {
    private static final ByteString PREFIX = ByteString.copyFromUtf8("p/");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final FakeNode.Behaviour REFUSE =
            new FakeNode.Behaviour.Refuse(Status.Code.INVALID_ARGUMENT, Reason.INVALID_PARAMETER);

    private final FakeCluster cluster = FakeCluster.inProcess(1);
    private final FakeNode node = cluster.node(0);
    private final KvClient client =
            KvClient.connect(KvClientConfig.of(cluster.seed(0)).withMaxInFlight(4), cluster::connect);

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void streamsAllPagesInOrder() {
        store(25, "v");
        node.map().put(ByteString.copyFromUtf8("q"), new FakeNode.Stored(PREFIX, 1));

        assertThat(client.values(PREFIX, TIMEOUT)
                        .map(item ->
                                item.key().toStringUtf8() + "=" + item.value().toStringUtf8() + "@" + item.version()))
                .containsExactlyElementsOf(IntStream.range(10, 35)
                        .mapToObj(i -> "p/" + i + "=v" + i + "@" + i)
                        .toList());
        assertThat(node.requests()).isEqualTo(3);
    }

    @Test
    void streamReadsLazilyAndThrowsForAFailedPage() {
        store(25, "v");
        Iterator<KeyValue> items = client.values(PREFIX, TIMEOUT).iterator();
        items.next();
        node.always(REFUSE);
        for (int i = 1; i < 10; i++) {
            items.next();
        }
        assertThatThrownBy(items::next)
                .isInstanceOfSatisfying(
                        PrefixReadException.class, e -> assertThat(e.reason()).isEqualTo("INVALID_PARAMETER"));
    }

    private void store(int keys, String value) {
        for (int i = 10; i < 10 + keys; i++) {
            node.map()
                    .put(ByteString.copyFromUtf8("p/" + i), new FakeNode.Stored(ByteString.copyFromUtf8(value + i), i));
        }
    }
}
