package io.kvcluster.node.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.kvcluster.node.access.TestIssuer;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.rpc.RpcFixture;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.archive.ArchiveServiceGrpc;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.kv.BatchDelete;
import io.kvcluster.proto.kv.BatchGet;
import io.kvcluster.proto.kv.BatchOperation;
import io.kvcluster.proto.kv.BatchPut;
import io.kvcluster.proto.kv.BatchRequest;
import io.kvcluster.proto.kv.BatchResponse;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.ListKeysRequest;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.RelayRequest;
import io.kvcluster.proto.kv.RelayServiceGrpc;
import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.SessionRequests;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.kv.WatchResponse;
import io.kvcluster.proto.kv.WriteResponse;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ReplicationServiceGrpc;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.Certificates;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.SecurityVolume;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GrpcAccessTest {
    private static final Token TOKEN = Token.generate();
    private static final AccessRule.Builder SHOP = AccessRule.newBuilder()
            .addAllow(Permission.READ)
            .addAllow(Permission.WRITE)
            .addPrefixes("shop/");
    private static final AccessRule USER =
            SHOP.clone().setUser("shop").addTokenSha256(TOKEN.sha256()).build();
    private static final AccessRule ACCOUNT =
            SHOP.clone().setServiceAccount("shop/api").build();
    private static final ByteString OWN = bytes("shop/1");
    private static final ByteString FOREIGN = bytes("shop0");
    private static final SessionAnswers CLOSING =
            SessionAnswers.newBuilder().setClosing(true).build();

    private ProtectedServer server;
    private Channel shop;

    @BeforeEach
    void start() throws Exception {
        server = new ProtectedServer();
        adopt(USER, ACCOUNT);
        server.node.watcher.acceptWatches();
        server.node.store.values.put(Key.of(OWN.toByteArray()), new byte[] {1});
        server.node.store.values.put(Key.of(FOREIGN.toByteArray()), new byte[] {2});
        shop = ProtectedServer.withToken(server.tls(), TOKEN.reveal());
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    @Test
    void undoIsLimitedByItsOwnRuleAndByReadAndWrite() throws Exception {
        var method = ArchiveServiceGrpc.getReadArchiveMethod();
        var archive = ArchiveServiceGrpc.newBlockingStub(shop);
        AccessRule.Builder undo = AccessRule.newBuilder().setUser("shop").addAllow(Permission.UNDO);
        assertForbidden(method, archived("shop/", 0), "Undo");

        adopt(USER, undo.build());
        archive.readArchive(archived("shop/", 0));
        assertForbidden(method, archived("shop", 0), "Undo");
        assertForbidden(method, archived("", 0), "Undo");

        adopt(USER, undo.addPrefixes("shop/carts/").build());
        archive.readArchive(archived("shop/carts/", 0));
        assertForbidden(method, archived("shop/", 1), "Undo");
        assertThat(server.node.archiveReads).hasSize(2);
    }

    @Test
    void aPageOfTheArchiveContinuesOnlyAReadOfTheSameKeys() {
        adopt(USER.toBuilder().addAllow(Permission.UNDO).build());
        var archive = ArchiveServiceGrpc.newBlockingStub(shop);

        archive.readArchive(archived("shop/", 0));
        archive.readArchive(archived("shop/", 1));
        archive.readArchive(archived("shop/carts/", 2));

        List<Long> ids = server.node.archiveReads.stream()
                .map(ReadArchiveRequest::getReadId)
                .toList();
        assertThat(ids.getFirst()).isEqualTo(ids.get(1)).isNotEqualTo(ids.get(2));
    }

    private static ReadArchiveRequest archived(String prefix, int page) {
        return ReadArchiveRequest.newBuilder()
                .setReadId(7)
                .setPage(page)
                .setKey(bytes(prefix))
                .setPrefix(true)
                .build();
    }

    @Test
    void aHandshakeReportsTheCasOfTheCurrentLinkCredentials() {
        SecurityVolume base = ProtectedServer.volume(ClientAuthMode.DISABLED);
        server.security.adopt(base);
        var link = ReplicationServiceGrpc.newBlockingStub(server.plaintext());
        assertThat(link.handshake(HandshakeRequest.getDefaultInstance()).getTrustedCasList())
                .containsExactly("none");

        X509Certificate remoteCa = TestVolumes.newCa().certificate();
        server.security.adopt(new SecurityVolume(
                base.settings(),
                base.node(),
                base.trust(),
                base.server(),
                base.clientCas(),
                Optional.of(new Credentials(List.of(remoteCa), TlsNames.NODE, Optional.of(TOKEN), Optional.empty()))));
        assertThat(link.handshake(HandshakeRequest.getDefaultInstance()).getTrustedCasList())
                .containsExactly(Certificates.fingerprint(remoteCa));
    }

    @Test
    void noRequestReachesAKeyOutsideThePrefix() throws Exception {
        GetRequest get = GetRequest.newBuilder().setKey(FOREIGN).build();
        assertForbidden(KvServiceGrpc.getGetMethod(), get, "Read");
        assertForbidden(
                KvServiceGrpc.getPutMethod(),
                PutRequest.newBuilder().setKey(FOREIGN).setIfVersion(1).build(),
                "Write");
        assertForbidden(
                KvServiceGrpc.getDeleteMethod(),
                DeleteRequest.newBuilder().setKey(FOREIGN).build(),
                "Write");
        assertForbidden(
                KvServiceGrpc.getListKeysMethod(),
                ListKeysRequest.newBuilder()
                        .setAfter(OWN)
                        .setStoredRecords(true)
                        .build(),
                "Read");
        assertForbidden(
                KvServiceGrpc.getWatchMethod(),
                WatchRequest.newBuilder().setKey(FOREIGN).build(),
                "Read");
        for (ByteString prefix : List.of(ByteString.EMPTY, bytes("shop"), FOREIGN)) {
            assertForbidden(
                    KvServiceGrpc.getFindKeysMethod(),
                    FindKeysRequest.newBuilder().setPrefix(prefix).setAfter(OWN).build(),
                    "Read");
            assertForbidden(
                    KvServiceGrpc.getFindKeysMethod(),
                    FindKeysRequest.newBuilder()
                            .setPrefix(prefix)
                            .setValues(true)
                            .build(),
                    "Read");
            assertForbidden(
                    KvServiceGrpc.getWatchMethod(),
                    WatchRequest.newBuilder()
                            .setPrefix(prefix)
                            .setOmitValues(true)
                            .build(),
                    "Read");
        }
        // If a field is repeated, protobuf keeps the last value.
        ByteString twoKeys =
                GetRequest.newBuilder().setKey(OWN).build().toByteString().concat(get.toByteString());
        assertForbidden(
                RelayServiceGrpc.getRelayMethod(),
                RelayRequest.newBuilder()
                        .setStoreId(RpcFixture.NODE.getStoreId())
                        .setMethod("kvcluster.v1.KvService/Get")
                        .setRequest(twoKeys)
                        .build(),
                "Read");
        assertThat(server.node.store.receivedCommands).isEmpty();
    }

    @Test
    void eachOperationOfABatchIsChecked() throws Exception {
        BatchResponse response = (BatchResponse) call(
                shop,
                KvServiceGrpc.getBatchMethod(),
                BatchRequest.newBuilder()
                        .addOperations(BatchOperation.newBuilder()
                                .setGet(BatchGet.newBuilder().setKey(OWN)))
                        .addOperations(BatchOperation.newBuilder()
                                .setGet(BatchGet.newBuilder().setKey(FOREIGN)))
                        .addOperations(BatchOperation.newBuilder()
                                .setPut(BatchPut.newBuilder().setKey(FOREIGN).setIfVersion(1)))
                        .addOperations(BatchOperation.newBuilder()
                                .setDelete(BatchDelete.newBuilder().setKey(FOREIGN)))
                        .build());
        assertThat(response.getResults(0).hasGot()).isTrue();
        assertThat(response.getResultsList().subList(1, 4)).allSatisfy(result -> {
            assertThat(result.getFailure().getReason()).isEqualTo(Reason.FORBIDDEN);
            assertThat(result.getFailure().getNotApplied()).isTrue();
        });
        assertThat(server.node.store.receivedCommands).hasSize(1);
    }

    @Test
    void aConditionalWriteAlsoNeedsRead() throws Exception {
        adopt(USER.toBuilder().clearAllow().addAllow(Permission.WRITE).build());
        PutRequest put = PutRequest.newBuilder().setKey(OWN).build();
        assertThat(call(shop, KvServiceGrpc.getPutMethod(), put)).isInstanceOf(WriteResponse.class);
        assertForbidden(
                KvServiceGrpc.getPutMethod(), put.toBuilder().setIfVersion(0).build(), "Read");
        assertForbidden(
                KvServiceGrpc.getPutMethod(), put.toBuilder().setIfExists(true).build(), "Read");
        assertForbidden(
                KvServiceGrpc.getDeleteMethod(),
                DeleteRequest.newBuilder().setKey(OWN).setIfVersion(1).build(),
                "Read");
    }

    @Test
    void aProbeIsPerformedButRevealsNothing() throws Exception {
        server.node.store.values.put(Key.of("kvcluster.probe.1"), new byte[] {1});
        GetRequest probe = GetRequest.newBuilder()
                .setKey(bytes("kvcluster.probe.1"))
                .setConsistency(Consistency.QUORUM)
                .build();
        RecordedCall.End existing = (RecordedCall.End) call(shop, KvServiceGrpc.getGetMethod(), probe);
        assertThat(existing.reason()).isEqualTo("NOT_FOUND");
        assertThat(existing.details()).doesNotContainKey("context");
        assertThat(call(
                        shop,
                        KvServiceGrpc.getGetMethod(),
                        probe.toBuilder().setKey(bytes("kvcluster.probe.2")).build()))
                .isEqualTo(existing);
        assertThat(server.node.store.receivedCommands).hasSize(2);
        assertForbidden(
                KvServiceGrpc.getGetMethod(),
                probe.toBuilder().setConsistency(Consistency.STRONG).build(),
                "Read");
        assertForbidden(
                KvServiceGrpc.getPutMethod(),
                PutRequest.newBuilder()
                        .setKey(probe.getKey())
                        .setConsistency(Consistency.QUORUM)
                        .build(),
                "Write");
    }

    @Test
    void revokingATokenEndsItsStreams() throws Exception {
        RecordedCall<SessionRequests, SessionAnswers> session = session(shop);
        RecordedCall<WatchRequest, WatchResponse> watch = RecordedCall.of(
                shop,
                KvServiceGrpc.getWatchMethod(),
                WatchRequest.newBuilder().setKey(OWN).build());
        RecordedCall<ServerReflectionRequest, ServerReflectionResponse> reflection =
                new RecordedCall<>(shop, ServerReflectionGrpc.getServerReflectionInfoMethod());
        reflection.send(ServerReflectionRequest.newBuilder().setListServices("").build());
        assertThat(watch.next()).isInstanceOf(WatchResponse.class);
        assertThat(reflection.next()).isInstanceOf(ServerReflectionResponse.class);

        adopt(ACCOUNT);

        assertThat(session.next()).isEqualTo(CLOSING);
        for (RecordedCall<?, ?> stream : List.of(session, watch, reflection)) {
            assertThat(((RecordedCall.End) stream.next()).reason()).isEqualTo("UNAUTHENTICATED");
        }
        server.node.watcher.next().awaitCancel();
    }

    @Test
    void aSessionUsesTheCurrentRulesForEachRequest() throws Exception {
        RecordedCall<SessionRequests, SessionAnswers> session = session(shop);
        adopt(USER.toBuilder().setPrefixes(0, "shop0").build());
        assertThat(get(session, OWN).getFailure().getReason()).isEqualTo(Reason.FORBIDDEN);
        assertThat(get(session, FOREIGN).hasGot()).isTrue();
    }

    @Test
    void aSessionGetsNoticeBeforeItsTokenExpiresAndEndsAfterwards() throws Exception {
        Duration lifetime = Duration.ofHours(1);
        String token = ProtectedServer.ISSUER.sign(
                TestIssuer.claims("shop/api", Instant.now().plus(lifetime)));
        RecordedCall<SessionRequests, SessionAnswers> session = session(ProtectedServer.withToken(server.tls(), token));

        server.skip(lifetime.minus(SessionAccess.NOTICE));
        assertThat(session.next()).isEqualTo(CLOSING);
        assertThat(get(session, OWN).hasGot()).isTrue();

        server.skip(SessionAccess.NOTICE);
        assertThat(((RecordedCall.End) session.next()).reason()).isEqualTo("UNAUTHENTICATED");
    }

    @Test
    void callsThatWaitForVerificationAreServed() throws Exception {
        Channel tls = server.tls();
        List<RecordedCall<GetRequest, GetResponse>> calls = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            String token = ProtectedServer.ISSUER.sign(
                    TestIssuer.claims("shop/api", Instant.now().plusSeconds(3_600)));
            calls.add(RecordedCall.of(
                    ProtectedServer.withToken(tls, token),
                    KvServiceGrpc.getGetMethod(),
                    GetRequest.newBuilder().setKey(OWN).build()));
            new RecordedCall<>(ProtectedServer.withToken(tls, token), KvServiceGrpc.getSessionMethod()).cancel();
        }
        for (RecordedCall<GetRequest, GetResponse> call : calls) {
            assertThat(call.next()).isInstanceOf(GetResponse.class);
        }
        org.awaitility.Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> server.node.grpc.inFlightRequests() == 0);
    }

    @Test
    void theServerNameSelectsTheCertificate() throws Exception {
        CertificateAuthority publicCa = TestVolumes.newCa();
        SecurityVolume base = ProtectedServer.volume(ClientAuthMode.DISABLED);
        server.security.adopt(new SecurityVolume(
                base.settings(),
                base.node(),
                base.trust(),
                Optional.of(TestVolumes.issue(publicCa, "own", "kv.example.com")),
                List.of(),
                Optional.empty()));
        GetRequest get = GetRequest.newBuilder().setKey(OWN).build();
        assertThat(call(server.tls(publicCa, "kv.example.com", Optional.empty()), KvServiceGrpc.getGetMethod(), get))
                .isInstanceOf(GetResponse.class);
        assertThat(call(server.tls(), KvServiceGrpc.getGetMethod(), get)).isInstanceOf(GetResponse.class);
        assertThat(call(server.tls(publicCa, TlsNames.NODE, Optional.empty()), KvServiceGrpc.getGetMethod(), get))
                .isEqualTo(new RecordedCall.End("UNAVAILABLE", Map.of()));
    }

    private <Q> void assertForbidden(MethodDescriptor<Q, ?> method, Q request, String permission) throws Exception {
        assertThat(call(shop, method, request))
                .as("%s", request)
                .isEqualTo(new RecordedCall.End(
                        "FORBIDDEN",
                        Map.of(
                                "identity",
                                "user:shop",
                                "permission",
                                permission,
                                "mayHaveBeenApplied",
                                "false",
                                "retryable",
                                "false")));
    }

    private static <Q> Object call(Channel channel, MethodDescriptor<Q, ?> method, Q request)
            throws InterruptedException {
        return RecordedCall.of(channel, method, request).next();
    }

    private static RecordedCall<SessionRequests, SessionAnswers> session(Channel channel) throws InterruptedException {
        RecordedCall<SessionRequests, SessionAnswers> session =
                new RecordedCall<>(channel, KvServiceGrpc.getSessionMethod());
        assertThat(get(session, OWN).hasGot()).isTrue();
        return session;
    }

    private static SessionAnswer get(RecordedCall<SessionRequests, SessionAnswers> session, ByteString key)
            throws InterruptedException {
        session.send(SessionRequests.newBuilder()
                .addRequests(SessionRequest.newBuilder()
                        .setId(1)
                        .setGet(GetRequest.newBuilder().setKey(key)))
                .build());
        return ((SessionAnswers) session.next()).getAnswers(0);
    }

    private void adopt(AccessRule... rules) {
        server.security.adopt(ProtectedServer.volume(ClientAuthMode.REQUIRED, rules));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
