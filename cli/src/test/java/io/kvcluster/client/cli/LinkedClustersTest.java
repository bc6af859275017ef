package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeNode;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.LinkRole;
import io.kvcluster.proto.ring.Loading;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@code kv verify --against} and {@code kv status} with two clusters of different sizes. */
class LinkedClustersTest {
    private final FakeCluster east = FakeCluster.onLoopback(3);
    private final FakeCluster west = FakeCluster.onLoopback(1);

    @BeforeEach
    void link() {
        east.editRing(ring -> ring.setCluster("east").setLink(link(LinkRole.PRIMARY, west)));
        west.editRing(ring -> ring.setCluster("west").setLink(link(LinkRole.SECONDARY, east)));
        for (int i = 0; i < 25; i++) {
            store(east, "k" + i, "v", 1);
            store(west, "k" + i, "v", 1);
        }
    }

    @AfterEach
    void close() {
        east.close();
        west.close();
    }

    @Test
    void equalClustersPass() {
        Kv verify = verify();

        assertThat(verify.code()).as(verify.err()).isZero();
        assertThat(verify.out()).contains("25 keys in east and west", "no differences");
    }

    @Test
    void reportsEachKindOfDifference() {
        store(east, "a", "v", 1);
        store(west, "k11", "v", Long.MAX_VALUE);
        store(west, "k20", "other", 1);
        store(west, "é", "v", 1);

        Kv verify = verify("--limit=1ms", "-o", "json");

        assertThat(verify.code()).isEqualTo(1);
        assertThat(verify.json().path("findings"))
                .extracting(each ->
                        each.path("key").asText() + " " + each.path("finding").asText())
                .containsExactly("a missing", "k11 version", "k20 value", "é extra");
        assertThat(verify.json().at("/findings/1/againstVersions/0").textValue())
                .isEqualTo("9223372036854775807");
        assertThat(verify("--limit=1ms").out()).contains("VERSION IN west", "27 keys", "4 DIFFERENT");
    }

    @Test
    void writeInTransitAndExpiryAreNotReported() {
        store(east, "new", "v", 2);
        store(west, "old", "v", 1);
        // West lists three pages and rechecks both keys once before it catches up.
        onRequestToWest(6, () -> {
            store(west, "new", "v", 2);
            west.node(0).map().remove(ByteString.copyFromUtf8("old"));
        });

        Kv verify = verify();

        assertThat(verify.code()).as(verify.out()).isZero();
        assertThat(verify.out()).contains("27 keys");
    }

    @Test
    void constantlyWrittenKeyIsReportedOnlyIfOneClusterStandsStill() {
        store(east, "k1", "v", 10);
        onRequestToWest(4, () -> {
            store(east, "k1", "v", 12);
            store(west, "k1", "v", 11);
        });
        JsonNode following = verify("-o", "json").json();
        assertThat(following.path("equal").asBoolean()).isTrue();
        assertThat(following.path("changing").asInt()).isEqualTo(1);

        onRequestToWest(4, () -> store(east, "k1", "v", 13));
        assertThat(verify("--limit=1ms").code()).isEqualTo(1);
    }

    @Test
    void failedReadsNeverPass() {
        FakeNode.Behaviour refuse =
                new FakeNode.Behaviour.Refuse(Status.Code.INVALID_ARGUMENT, Reason.INVALID_OPERATION);
        store(east, "new", "v", 2);
        AtomicInteger pages = new AtomicInteger(3);
        west.node(0).setBehaviour(() -> pages.getAndDecrement() > 0 ? FakeNode.SERVE : refuse);
        Kv recheck = verify("--limit=1ms", "-o", "json");
        assertThat(recheck.code()).isEqualTo(3);
        assertThat(recheck.json().at("/findings/0/finding").asText()).isEqualTo("unreadable");

        west.node(0).always(refuse);
        Kv listing = verify();
        assertThat(listing.code()).isEqualTo(3);
        assertThat(listing.err()).contains("cannot read the keys of west");
    }

    @Test
    void aTimeoutIsNotADifference() {
        west.node(0).always(new FakeNode.Behaviour.Refuse(Status.Code.UNAVAILABLE, Reason.TIMEOUT));
        Kv verify = verify("--timeout=2s");
        assertThat(verify.code()).isEqualTo(3);
        assertThat(verify.err()).contains("the comparison is incomplete", "increase --timeout");
    }

    @Test
    void ignoresAdvertisedAddressesThatLeadToTheFirstCluster() {
        west.node(0).advertiseAddress(east.seed(0).toString());
        store(east, "new", "v", 2);

        assertThat(verify("--limit=1ms").out()).contains("1 DIFFERENT");
    }

    @Test
    void refusesToCompareAClusterWithItself() {
        Kv verify = Kv.run("verify", "--server=" + east.seed(0), "--against=" + east.seed(1));

        assertThat(verify.code()).isEqualTo(2);
        assertThat(verify.err()).contains("lead to the same cluster, east");
    }

    @Test
    void loadingSecondaryIsNotCalledARestore() {
        west.editRing(ring -> ring.setLoading(Loading.getDefaultInstance()));

        Kv status = Kv.run("status", "--server=" + west.seed(0));

        assertThat(status.code()).isEqualTo(1);
        assertThat(Kv.run("status", "--server=" + west.seed(0), "--detailed-exit-codes")
                        .code())
                .isEqualTo(4);
        assertThat(status.out()).contains("initial copy from the primary").doesNotContain("restore");
        assertThat(verify().err()).contains("west (--against", "still loading its initial copy");
    }

    @Test
    void statusShowsTheRoleAndTheAcceptedWrites() {
        east.editRing(ring -> ring.setReadOnly(true));

        assertThat(Kv.run("status", "--server=" + west.seed(0)).out())
                .contains(
                        "secondary of " + east.seed(0) + ", async by default", "only keys that start with \"carts/\"");
        assertThat(Kv.run("status", "--server=" + east.seed(0)).out()).contains("primary of", "none: read-only");
        JsonNode json =
                Kv.run("status", "--server=" + east.seed(0), "-o", "json").json();
        assertThat(json.path("readOnly").asBoolean()).isTrue();
        assertThat(json.at("/link/role").asText()).isEqualTo("Primary");
    }

    private Kv verify(String... options) {
        return Kv.run(Stream.concat(
                        Stream.of("verify", "--server=" + east.seed(0), "--against=" + west.seed(0)),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private void onRequestToWest(int number, Runnable change) {
        AtomicInteger requests = new AtomicInteger();
        west.node(0).setBehaviour(() -> {
            if (requests.incrementAndGet() == number) {
                change.run();
            }
            return FakeNode.SERVE;
        });
    }

    private static ClusterLink link(LinkRole role, FakeCluster other) {
        return ClusterLink.newBuilder()
                .setId("00112233aabbccdd")
                .setRole(role)
                .setRemoteClusterId(other.ring().clusterId())
                .setAddress(other.seed(0).toString())
                .addMultiWriterPrefixes("carts/")
                .setBytesPerSecond(1 << 20)
                .build();
    }

    private static void store(FakeCluster cluster, String key, String value, long version) {
        cluster.nodes()
                .forEach(node -> node.map()
                        .put(
                                ByteString.copyFromUtf8(key),
                                new FakeNode.Stored(ByteString.copyFromUtf8(value), version)));
    }
}
