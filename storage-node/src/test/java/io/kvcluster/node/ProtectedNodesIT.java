package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.node.storage.ClientAuthMarker;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.FindKeysResponse;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.RelayRequest;
import io.kvcluster.proto.kv.RelayServiceGrpc;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.kv.WatchResponse;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Complete nodes that follow a security volume on disk. */
class ProtectedNodesIT {
    private static final String SUBNET = "127.43.7";
    private static final CertificateAuthority CA = TestVolumes.newCa();
    private static final Token TOKEN = Token.generate();
    private static final AccessRule SHOP = AccessRule.newBuilder()
            .setUser("shop")
            .addTokenSha256(TOKEN.sha256())
            .addAllow(Permission.READ)
            .addPrefixes("shop/")
            .build();

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newHttpClient();
    private ThreeNodes nodes;
    private ManagedChannel tls;

    @AfterEach
    void stop() {
        if (tls != null) {
            tls.shutdownNow();
        }
        nodes.close();
        http.close();
    }

    @Test
    void aTokenSeesOnlyItsPrefixOnAnyNode() throws Exception {
        TestVolumes.write(TestVolumes.volume(CA, PeerTlsStage.ACCEPT, ClientAuthMode.DISABLED), volume());
        nodes = protectedNodes();
        nodes.startAll();
        String otherStore =
                nodes.pushFirstRing("LastWriterWins").members().get(1).getStoreId();
        for (String key : List.of("a", "shop", "shop/1", "shop/2", "shop0", "z")) {
            PutRequest put = PutRequest.newBuilder()
                    .setKey(bytes(key))
                    .setValue(bytes(key))
                    .setConsistency(Consistency.ALL)
                    .build();
            await().until(() -> nodes.kv(0).put(put).getVersion() != 0);
        }
        mount(TestVolumes.volume(CA, PeerTlsStage.CONNECT, ClientAuthMode.PERMISSIVE, SHOP));
        mount(TestVolumes.volume(CA, PeerTlsStage.STRICT, ClientAuthMode.REQUIRED, SHOP));
        Channel shop = withToken();
        KvServiceGrpc.KvServiceBlockingStub kv = KvServiceGrpc.newBlockingStub(shop);

        for (String after : List.of("", "a", "shop/1", "shop/2", "shop/9", "shop0")) {
            for (int limit = 1; limit <= 3; limit++) {
                FindKeysRequest request = FindKeysRequest.newBuilder()
                        .setPrefix(bytes("shop/"))
                        .setAfter(bytes(after))
                        .setLimit(limit)
                        .build();
                await().untilAsserted(() -> {
                    FindKeysResponse page = kv.findKeys(request);
                    assertThat(Stream.concat(page.getKeysList().stream(), Stream.of(page.getNext()))
                                    .map(ByteString::toStringUtf8))
                            .isSubsetOf("", "shop/1", "shop/2");
                });
            }
        }
        Iterator<WatchResponse> watch = kv.watch(WatchRequest.newBuilder()
                .setPrefix(bytes("shop/"))
                .setList(true)
                .build());
        assertThat(Stream.generate(watch::next)
                        .flatMap(response -> response.getEventsList().stream())
                        .takeWhile(event -> !event.hasSynced())
                        .filter(event -> event.hasPut())
                        .map(event -> event.getPut().getKey().toStringUtf8()))
                .containsOnly("shop/1", "shop/2");

        RelayRequest.Builder relay =
                RelayRequest.newBuilder().setStoreId(otherStore).setMethod("kvcluster.v1.KvService/Get");
        RelayServiceGrpc.RelayServiceBlockingStub relays = RelayServiceGrpc.newBlockingStub(shop);
        GetResponse relayed = GetResponse.parseFrom(
                relays.relay(relay.setRequest(get("shop/1").toByteString()).build())
                        .getResponse());
        assertThat(relayed.getValue()).isEqualTo(bytes("shop/1"));
        assertThatThrownBy(() -> relays.relay(
                        relay.setRequest(get("shop0").toByteString()).build()))
                .hasMessageContaining("user:shop lacks");
        assertThatThrownBy(() -> nodes.kv(0).get(get("shop/1"))).hasMessageContaining("accepts only TLS");
        assertThat(fetch(0, "/metrics").body())
                .contains("kvstore_auth_rejections_total{enforced=\"true\",reason=\"FORBIDDEN\"} 1.0")
                .doesNotContain(TOKEN.reveal(), TOKEN.sha256());

        mount(TestVolumes.volume(CA, PeerTlsStage.STRICT, ClientAuthMode.REQUIRED));
        assertThatThrownBy(() -> watch.forEachRemaining(_ -> {})).hasMessageContaining("revoked");
    }

    @Test
    void aNodeWithoutAValidVolumeServesOnlyHealthChecks() throws Exception {
        TestVolumes.write(TestVolumes.volume(CA, PeerTlsStage.ACCEPT, ClientAuthMode.DISABLED), volume());
        Files.delete(volume().resolve("tls.key"));
        nodes = protectedNodes();
        FutureTask<Boolean> started = new FutureTask<>(() -> {
            nodes.start(0);
            return true;
        });
        Thread.ofPlatform().start(started);

        await().untilAsserted(() -> assertThat(fetch(0, "/health/ready").body()).contains("tls.key"));
        assertThat(fetch(0, "/health/ready").statusCode()).isEqualTo(503);
        assertThat(fetch(0, "/health/live").statusCode()).isEqualTo(200);
        assertThat(fetch(0, "/status").statusCode()).isNotEqualTo(200);
        for (int port : List.of(50051, 50052)) {
            assertThatThrownBy(() -> new Socket(nodes.address(0), port).close()).isInstanceOf(ConnectException.class);
        }

        SecurityVolume valid = TestVolumes.volume(CA, PeerTlsStage.ACCEPT, ClientAuthMode.DISABLED);
        TestVolumes.write(valid, volume());
        assertThat(started.get(1, TimeUnit.MINUTES)).isTrue();
        assertThat(nodes.status(0).getSecurity().getRevision())
                .isEqualTo(valid.settings().getRevision());
    }

    @Test
    void aProtectedStoreDoesNotOpenWithoutTheVolume() throws Exception {
        TestVolumes.write(TestVolumes.volume(CA, PeerTlsStage.STRICT, ClientAuthMode.REQUIRED), volume());
        nodes = protectedNodes();
        nodes.start(0);
        await().until(() -> ClientAuthMarker.isSet(new FileDisk(directory.resolve("node-0"))));
        nodes.stop(0);

        assertThatThrownBy(() -> new ThreeNodes(directory, SUBNET).start(0))
                .hasMessageContaining("KV_SECURITY_DIR is not set");
    }

    @Test
    void aProtectedStoreOpensToAnonymousCallersOnlyByChoice() throws Exception {
        TestVolumes.write(TestVolumes.volume(CA, PeerTlsStage.STRICT, ClientAuthMode.REQUIRED), volume());
        nodes = protectedNodes();
        nodes.start(0);
        FileDisk disk = new FileDisk(directory.resolve("node-0"));
        await().until(() -> ClientAuthMarker.isSet(disk));
        nodes.stop(0);

        SecurityVolume open = TestVolumes.volume(CA, PeerTlsStage.STRICT, ClientAuthMode.DISABLED);
        TestVolumes.write(open, volume());
        assertThatThrownBy(() -> nodes.start(0)).hasMessageContaining("set spec.security.clientAuth to Required");

        TestVolumes.write(
                open.withSettings(
                        open.settings().toBuilder().setExplicitlyOpen(true).build()),
                volume());
        nodes.start(0);
        await().until(() -> !ClientAuthMarker.isSet(disk));
    }

    private ThreeNodes protectedNodes() {
        return new ThreeNodes(directory, SUBNET, Map.of("KV_SECURITY_DIR", volume().toString()));
    }

    private Path volume() {
        return directory.resolve("security");
    }

    private void mount(SecurityVolume volume) throws IOException {
        TestVolumes.write(volume, volume());
        String line = "kvstore_security_revision " + (double) volume.settings().getRevision() + "\n";
        IntStream.range(0, 3)
                .forEach(node ->
                        await().until(() -> fetch(node, "/metrics").body().contains(line)));
    }

    private Channel withToken() throws IOException {
        tls = NettyChannelBuilder.forAddress(nodes.address(0), 50051)
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(CA.certificate())
                        .build())
                .overrideAuthority(TlsNames.NODE)
                .build();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + TOKEN.reveal());
        return ClientInterceptors.intercept(tls, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private HttpResponse<String> fetch(int node, String path) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + nodes.address(node) + ":8080" + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions();
    }

    private static GetRequest get(String key) {
        return GetRequest.newBuilder().setKey(bytes(key)).build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
