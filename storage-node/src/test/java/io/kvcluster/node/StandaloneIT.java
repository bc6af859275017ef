package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.kvcluster.node.config.NodeConfig;
import io.kvcluster.node.membership.RingKeeper;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingJson;
import io.kvcluster.ring.change.RingChange;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

@Tag("tier2")
class StandaloneIT {
    private static final String HOST = "127.43.66.1";
    private static final Map<String, String> TOKEN = Map.of("KV_TOKEN", "secret");
    private static final Map<String, String> MEMBER =
            Map.of("KV_CLUSTER", "demo", "KV_NODE_NAME", "demo-0", "KV_ADDRESS", "demo-0");

    @TempDir
    Path directory;

    private Node node;

    @AfterEach
    void stop() {
        if (node != null) {
            node.stop();
            node = null;
        }
    }

    private Path data() {
        return directory.resolve("node-0");
    }

    private void start(Map<String, String> variables) throws Exception {
        Map<String, String> all = new HashMap<>(variables);
        all.putAll(Map.of("KV_BIND_ADDRESS", HOST, "KV_DATA_DIR", data().toString(), "KV_LOOPS", "2"));
        node = Node.start(NodeConfig.from(all));
        await().atMost(Duration.ofMinutes(1)).until(node::takesClients);
    }

    private static Jedis redis(String password) {
        return new Jedis(
                new HostAndPort(HOST, 6379),
                DefaultJedisClientConfig.builder()
                        .password(password)
                        .timeoutMillis(60_000)
                        .build());
    }

    private static int status(String path, String token) throws IOException {
        HttpURLConnection request = (HttpURLConnection)
                URI.create("http://" + HOST + ":8080" + path).toURL().openConnection();
        request.setRequestProperty("Authorization", "Bearer " + token);
        request.setRequestProperty("Connection", "close");
        return request.getResponseCode();
    }

    @Test
    void everyPortNeedsTheTokenAndThePeerPortIsClosed() throws Exception {
        start(TOKEN);
        try (Jedis redis = redis("secret")) {
            redis.set("k", "v");
        }

        assertThat(status("/kv/k", "secret")).isEqualTo(200);
        assertThat(status("/kv/k", "wrong")).isEqualTo(401);
        assertThat(status("/health/ready", "wrong")).isEqualTo(200);
        assertThatThrownBy(() -> redis("wrong").get("k")).hasMessageContaining("WRONGPASS");
        assertThatThrownBy(() -> redis(null).get("k")).hasMessageContaining("NOAUTH");
        ManagedChannel channel =
                ManagedChannelBuilder.forAddress(HOST, 50051).usePlaintext().build();
        try {
            GetRequest get =
                    GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
            assertThatThrownBy(() -> KvServiceGrpc.newBlockingStub(channel).get(get))
                    .hasMessageContainingAll("UNAUTHENTICATED", "KV_PLAINTEXT_TOKEN");
        } finally {
            channel.shutdownNow();
        }
        assertThatThrownBy(() -> new Socket(HOST, 50052).close()).isInstanceOf(ConnectException.class);
    }

    @Test
    void aRestartKeepsTheDataAndUpdatesTheRing() throws Exception {
        start(TOKEN);
        try (Jedis redis = redis("secret")) {
            redis.mset("a", "1", "b", "2");
        }
        Ring first = node.core().keeper().current();
        stop();
        Files.writeString(
                data().resolve(RingKeeper.FILE),
                RingJson.write(RingChange.withHash(
                        first.table().toBuilder().clearHash().setProtocol(ProtocolLevel.OLDEST.toField()))));

        start(Map.of("KV_ALLOW_ANONYMOUS", "true", "KV_DURABILITY", "Periodic:100"));

        try (Jedis redis = redis(null)) {
            assertThat(redis.incr("b")).isEqualTo(3);
        }
        Ring second = node.core().keeper().current();
        assertThat(second.clusterId()).isEqualTo(first.clusterId());
        assertThat(second.level()).isEqualTo(ProtocolLevel.NEWEST);
        assertThat(second.defaults().getDurability()).isEqualTo("Periodic");
    }

    @Test
    void aStoreThatCrashedBeforeItSavedItsRingGetsIt() throws Exception {
        start(TOKEN);
        stop();
        Files.delete(data().resolve(RingKeeper.FILE));

        start(TOKEN);

        assertThat(status("/kv/k", "secret")).isEqualTo(404);
    }

    @Test
    void theStoreOfAMemberIsRefusedAndNotTouched() throws Exception {
        try (ThreeNodes cluster = new ThreeNodes(directory, "127.43.67")) {
            cluster.startAll();
            cluster.pushFirstRing("LastWriterWins");
        }
        Map<Path, FileTime> before = modificationTimes();

        assertThatIOException()
                .isThrownBy(() -> start(TOKEN))
                .withMessageContaining("belongs to a member of the cluster 11111111-");
        assertThat(modificationTimes()).isEqualTo(before);
    }

    @Test
    void aDirectoryWithOtherFilesIsRefusedAndNotTouched() throws Exception {
        Files.writeString(Files.createDirectories(data().resolve("log")).resolve("app.log"), "mine");
        Map<Path, FileTime> before = modificationTimes();

        assertThatIOException()
                .isThrownBy(() -> start(TOKEN))
                .withMessageContaining("other files, such as log; set KV_DATA_DIR");
        assertThat(modificationTimes()).isEqualTo(before);
    }

    @Test
    void aMemberRefusesTheStoreOfAStandaloneNode() throws Exception {
        start(TOKEN);
        stop();

        assertThatIOException().isThrownBy(() -> start(MEMBER)).withMessageContaining("belongs to a standalone node");
    }

    private Map<Path, FileTime> modificationTimes() throws IOException {
        Map<Path, FileTime> times = new HashMap<>();
        try (Stream<Path> files = Files.walk(data())) {
            for (Path file : files.toList()) {
                times.put(file, Files.getLastModifiedTime(file));
            }
        }
        return times;
    }
}
