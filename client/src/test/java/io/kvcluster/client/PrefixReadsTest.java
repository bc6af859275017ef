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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void streamsAllPagesInOrder(boolean earlierRelease) {
        if (earlierRelease) {
            node.actAsEarlierRelease();
        }
        store(25, "v");
        node.map().put(ByteString.copyFromUtf8("q"), new FakeNode.Stored(PREFIX, 1));

        assertThat(client.values(PREFIX, TIMEOUT)
                        .map(item ->
                                item.key().toStringUtf8() + "=" + item.value().toStringUtf8() + "@" + item.version()))
                .containsExactlyElementsOf(IntStream.range(10, 35)
                        .mapToObj(i -> "p/" + i + "=v" + i + "@" + i)
                        .toList());
        assertThat(node.requests()).isEqualTo(earlierRelease ? 3 + 25 : 3);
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

    @Test
    void fallbackReadsAtQuorumAndBoundsThePageInBytes() {
        node.actAsEarlierRelease();
        store(10, "v".repeat(300_000));

        ValuePage first = page();

        assertThat(first.items())
                .hasSize(4)
                .allMatch(item -> item.found().servedBy().level() == Level.QUORUM);
        assertThat(first.next()).isEqualTo(first.items().getLast().key());
        assertThat(client.values(PREFIX, TIMEOUT).map(KeyValue::version))
                .hasSize(10)
                .doesNotHaveDuplicates();
    }

    @Test
    void fallbackSkipsAKeyThatWasDeletedAfterTheListing() {
        node.actAsEarlierRelease();
        store(2, "v");
        node.setBehaviour(() -> {
            node.map().remove(ByteString.copyFromUtf8("p/10"));
            return FakeNode.SERVE;
        });
        assertThat(page().items()).extracting(KeyValue::version).containsExactly(11L);
    }

    @Test
    void fallbackFailsInsteadOfOmittingAnUnreadableKey() {
        node.actAsEarlierRelease();
        store(2, "v");
        node.script(FakeNode.SERVE, REFUSE);
        assertThat(client.values(PREFIX, ByteString.EMPTY, 1000, TIMEOUT)).isInstanceOf(KvClient.Answer.Failed.class);
    }

    private ValuePage page() {
        return ((KvClient.Answer.Got<ValuePage>) client.values(PREFIX, ByteString.EMPTY, 1000, TIMEOUT)).value();
    }

    private void store(int keys, String value) {
        for (int i = 10; i < 10 + keys; i++) {
            node.map()
                    .put(ByteString.copyFromUtf8("p/" + i), new FakeNode.Stored(ByteString.copyFromUtf8(value + i), i));
        }
    }
}
