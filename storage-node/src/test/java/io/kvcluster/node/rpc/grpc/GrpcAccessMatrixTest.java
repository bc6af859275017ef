package io.kvcluster.node.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.kvcluster.node.access.TestIssuer;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.kv.BatchDelete;
import io.kvcluster.proto.kv.BatchGet;
import io.kvcluster.proto.kv.BatchOperation;
import io.kvcluster.proto.kv.BatchPut;
import io.kvcluster.proto.kv.BatchRequest;
import io.kvcluster.proto.kv.BatchResponse;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.GetMappingRequest;
import io.kvcluster.proto.kv.GetNodesRequest;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.GetRingRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.ListKeysRequest;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.RelayRequest;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.SessionRequests;
import io.kvcluster.proto.kv.TxnGet;
import io.kvcluster.proto.kv.TxnOperation;
import io.kvcluster.proto.kv.TxnPut;
import io.kvcluster.proto.kv.TxnRequest;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.peer.PeerServiceGrpc;
import io.kvcluster.proto.repair.GetRepairRequest;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.security.AccessRule;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Calls every method that the server has as every kind of caller, in every mode. */
class GrpcAccessMatrixTest {
    private enum Right {
        HEALTH,
        IDENTITY,
        READ_SHOP,
        WRITE_SHOP,
        UNDO_SHOP,
        READ_ALL,
        REPLICATE,
        ADMIN
    }

    /** @param otherwise the reason for a method that needs another right */
    private record Client(String name, Channel channel, String otherwise, Set<Right> rights) {}

    private record Case(Right right, Message request) {}

    private static final ByteString KEY = ByteString.copyFromUtf8("shop/1");
    private static final GetRequest GET = GetRequest.newBuilder().setKey(KEY).build();
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
    private static final TxnRequest TXN_GET = TxnRequest.newBuilder()
            .addOperations(TxnOperation.newBuilder().setKey(KEY).setGet(TxnGet.getDefaultInstance()))
            .build();
    private static final TxnRequest TXN_PUT = TxnRequest.newBuilder()
            .addOperations(TxnOperation.newBuilder().setKey(KEY).setPut(TxnPut.getDefaultInstance()))
            .build();
    private static final Set<String> DENIALS = Set.of("UNAUTHENTICATED", "FORBIDDEN", "TLS_REQUIRED");
    private static final String SERVED = "served";

    /** Written from the security guide, not from the server's table. */
    private static final Map<String, List<Case>> CASES = Map.ofEntries(
            method("grpc.health.v1.Health/Check", Right.HEALTH, HealthCheckRequest.getDefaultInstance()),
            method("grpc.health.v1.Health/Watch", Right.HEALTH, HealthCheckRequest.getDefaultInstance()),
            method(
                    "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
                    Right.IDENTITY,
                    ServerReflectionRequest.newBuilder().setListServices("").build()),
            method(
                    "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
                    Right.IDENTITY,
                    ServerReflectionRequest.newBuilder().setListServices("").build()),
            method("kvcluster.v1.ClusterService/GetRing", Right.IDENTITY, GetRingRequest.getDefaultInstance()),
            method("kvcluster.v1.ClusterService/GetNodes", Right.IDENTITY, GetNodesRequest.getDefaultInstance()),
            method(
                    "kvcluster.v1.ClusterService/GetMapping",
                    Right.IDENTITY,
                    GetMappingRequest.newBuilder().setKey(KEY).build()),
            method("kvcluster.v1.RepairService/GetRepair", Right.IDENTITY, GetRepairRequest.getDefaultInstance()),
            method("kvcluster.v1.RepairService/StartRepair", Right.ADMIN, RepairRequest.getDefaultInstance()),
            method(
                    "kvcluster.v1.ArchiveService/ReadArchive",
                    Right.UNDO_SHOP,
                    ReadArchiveRequest.newBuilder().setKey(KEY).build()),
            method("kvcluster.v1.ReplicationService/Handshake", Right.REPLICATE, HandshakeRequest.getDefaultInstance()),
            method("kvcluster.v1.ReplicationService/Import", Right.REPLICATE, ImportRequest.getDefaultInstance()),
            method("kvcluster.v1.KvService/Get", Right.READ_SHOP, GET),
            method("kvcluster.v1.KvService/Put", Right.WRITE_SHOP, PUT),
            method(
                    "kvcluster.v1.KvService/Delete",
                    Right.WRITE_SHOP,
                    DeleteRequest.newBuilder().setKey(KEY).build()),
            method("kvcluster.v1.KvService/ListKeys", Right.READ_ALL, ListKeysRequest.getDefaultInstance()),
            method(
                    "kvcluster.v1.KvService/FindKeys",
                    Right.READ_SHOP,
                    FindKeysRequest.newBuilder().setPrefix(KEY).build()),
            method(
                    "kvcluster.v1.KvService/Watch",
                    Right.READ_SHOP,
                    WatchRequest.newBuilder().setKey(KEY).build()),
            Map.entry(
                    "kvcluster.v1.KvService/Txn",
                    List.of(new Case(Right.READ_SHOP, TXN_GET), new Case(Right.WRITE_SHOP, TXN_PUT))),
            Map.entry(
                    "kvcluster.v1.KvService/Batch",
                    List.of(
                            new Case(
                                    Right.READ_SHOP,
                                    batch(BatchOperation.newBuilder()
                                            .setGet(BatchGet.newBuilder().setKey(KEY)))),
                            new Case(
                                    Right.WRITE_SHOP,
                                    batch(BatchOperation.newBuilder()
                                            .setPut(BatchPut.newBuilder().setKey(KEY)))),
                            new Case(
                                    Right.WRITE_SHOP,
                                    batch(BatchOperation.newBuilder()
                                            .setDelete(BatchDelete.newBuilder().setKey(KEY)))))),
            Map.entry(
                    "kvcluster.v1.KvService/Session",
                    List.of(
                            new Case(
                                    Right.READ_SHOP,
                                    session(SessionRequest.newBuilder().setGet(GET))),
                            new Case(
                                    Right.READ_SHOP,
                                    session(SessionRequest.newBuilder().setTxn(TXN_GET))),
                            new Case(
                                    Right.WRITE_SHOP,
                                    session(SessionRequest.newBuilder().setTxn(TXN_PUT))),
                            new Case(
                                    Right.WRITE_SHOP,
                                    session(SessionRequest.newBuilder().setPut(PUT))),
                            new Case(
                                    Right.WRITE_SHOP,
                                    session(SessionRequest.newBuilder()
                                            .setDelete(
                                                    DeleteRequest.newBuilder().setKey(KEY)))))),
            Map.entry(
                    "kvcluster.v1.RelayService/Relay",
                    List.of(
                            new Case(Right.READ_SHOP, relay("KvService/Get", GET)),
                            new Case(
                                    Right.UNDO_SHOP,
                                    relay(
                                            "ArchiveService/ReadArchive",
                                            ReadArchiveRequest.newBuilder()
                                                    .setKey(KEY)
                                                    .build())),
                            new Case(Right.READ_ALL, relay("KvService/ListKeys", ListKeysRequest.getDefaultInstance())),
                            new Case(
                                    Right.IDENTITY,
                                    relay("RepairService/GetRepair", GetRepairRequest.getDefaultInstance())),
                            new Case(
                                    Right.ADMIN,
                                    relay("RepairService/StartRepair", RepairRequest.getDefaultInstance())))));

    private static final List<AccessRule> rules = new ArrayList<>();
    private static final List<Client> clients = new ArrayList<>();
    private static ProtectedServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new ProtectedServer();
        server.node.watcher.acceptWatches();
        server.node.replication.completeImports();
        Channel tls = server.tls();
        Instant later = Instant.now().plusSeconds(86_400);
        rules.add(shop(Permission.READ, Permission.WRITE)
                .setServiceAccount("shop/api")
                .build());
        rules.add(shop(Permission.READ).setCertificate("edge").build());

        String admin = user("admin", AccessRule.newBuilder().addAllow(Permission.ADMIN));
        client("plaintext", server.plaintext(), "TLS_REQUIRED");
        client("plaintext with a token", ProtectedServer.withToken(server.plaintext(), admin), "TLS_REQUIRED");
        client("anonymous", tls, "UNAUTHENTICATED");
        client("unknown token", ProtectedServer.withToken(tls, Token.generate().reveal()), "UNAUTHENTICATED");
        client("expired account", account(tls, TestIssuer.claims("shop/api", Instant.now())), "UNAUTHENTICATED");
        client(
                "other audience",
                account(tls, TestIssuer.claims("shop/api", later).audience("other")),
                "UNAUTHENTICATED");
        client("foreign certificate", server.tls(TestVolumes.issue(TestVolumes.newCa(), "edge")), "UNAUTHENTICATED");
        client(
                "operator",
                server.tls(TestVolumes.issue(ProtectedServer.CA, "edge", TlsNames.OPERATOR)),
                "UNAUTHENTICATED");
        client("account without a rule", account(tls, TestIssuer.claims("shop/other", later)), "FORBIDDEN");
        client(
                "certificate that names a node",
                server.tls(TestVolumes.issue(ProtectedServer.CLIENT_CA, "node", TlsNames.NODE)),
                "FORBIDDEN");
        known(
                "other prefix",
                ProtectedServer.withToken(
                        tls,
                        user("other", shop(Permission.READ, Permission.WRITE).setPrefixes(0, "other/"))));
        known("reader", ProtectedServer.withToken(tls, user("reader", shop(Permission.READ))), Right.READ_SHOP);
        known("writer", ProtectedServer.withToken(tls, user("writer", shop(Permission.WRITE))), Right.WRITE_SHOP);
        known(
                "undoer",
                ProtectedServer.withToken(
                        tls, user("undoer", shop(Permission.READ, Permission.WRITE, Permission.UNDO))),
                Right.READ_SHOP,
                Right.WRITE_SHOP,
                Right.UNDO_SHOP);
        known(
                "undoer without Write",
                ProtectedServer.withToken(tls, user("no-write", shop(Permission.READ, Permission.UNDO))),
                Right.READ_SHOP);
        known(
                "undoer without Read",
                ProtectedServer.withToken(tls, user("no-read", shop(Permission.WRITE, Permission.UNDO))),
                Right.WRITE_SHOP);
        known(
                "exporter",
                ProtectedServer.withToken(
                        tls, user("exporter", shop(Permission.READ).clearPrefixes())),
                Right.READ_SHOP,
                Right.READ_ALL);
        known(
                "link",
                ProtectedServer.withToken(
                        tls, user("link", AccessRule.newBuilder().addAllow(Permission.REPLICATE))),
                Right.REPLICATE);
        known("account", account(tls, TestIssuer.claims("shop/api", later)), Right.READ_SHOP, Right.WRITE_SHOP);
        known("certificate", server.tls(TestVolumes.issue(ProtectedServer.CLIENT_CA, "edge")), Right.READ_SHOP);
        known(
                "node",
                server.tls(TestVolumes.issue(ProtectedServer.CA, "any", TlsNames.NODE)),
                Right.READ_SHOP,
                Right.READ_ALL,
                Right.UNDO_SHOP,
                Right.ADMIN);
        known("admin", ProtectedServer.withToken(tls, admin), Right.values());
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @Test
    void everyMethodHasAnExpectation() {
        assertThat(methods().map(MethodDescriptor::getFullMethodName))
                .containsExactlyInAnyOrderElementsOf(CASES.keySet());
    }

    @Test
    void aMethodWithoutADeclaredPermissionPreventsStartup() {
        assertThatThrownBy(() -> GrpcPermissions.requireDeclared(
                        List.of(new PeerServiceGrpc.PeerServiceImplBase() {}.bindService())))
                .hasMessageContaining("PeerService/Connect must declare its permission");
    }

    @TestFactory
    @Tag("tier2")
    @Tag("security")
    Stream<DynamicTest> everyCallerGetsExactlyItsPermissions() {
        return Stream.of(ClientAuthMode.REQUIRED, ClientAuthMode.PERMISSIVE, ClientAuthMode.DISABLED)
                .flatMap(mode -> methods()
                        .map(method -> DynamicTest.dynamicTest(mode + " " + method.getFullMethodName(), () -> {
                            server.security.adopt(ProtectedServer.volume(mode, rules.toArray(AccessRule[]::new)));
                            for (Case each : CASES.get(method.getFullMethodName())) {
                                for (Client client : clients) {
                                    check(mode, method, each, client);
                                }
                            }
                        })));
    }

    private static <Q> void check(ClientAuthMode mode, MethodDescriptor<Q, ?> method, Case each, Client client)
            throws Exception {
        boolean allowed = each.right() == Right.HEALTH || client.rights().contains(each.right());
        boolean enforced = mode == ClientAuthMode.REQUIRED;
        server.counted.clear();
        server.node.store.receivedCommands.clear();
        RecordedCall<Q, ?> call = RecordedCall.of(
                client.channel(),
                method,
                method.parseRequest(each.request().toByteString().newInput()));
        String reason = reason(call.next());
        call.cancel();

        String description = client.name() + " needs " + each.right();
        assertThat(DENIALS.contains(reason) ? reason : SERVED)
                .as(description)
                .isEqualTo(allowed || !enforced ? SERVED : client.otherwise());
        assertThat(reason).as(description).isNotIn("UNKNOWN", "INTERNAL", "UNAVAILABLE", "UNIMPLEMENTED");
        assertThat(server.counted)
                .as(description)
                .containsExactlyElementsOf(
                        allowed || mode == ClientAuthMode.DISABLED
                                ? List.of()
                                : List.of(client.otherwise() + " " + enforced));
        if (enforced && !allowed) {
            assertThat(server.node.store.receivedCommands).as(description).isEmpty();
        }
    }

    private static String reason(Object response) {
        return switch (response) {
            case RecordedCall.End end -> end.reason();
            case BatchResponse batch ->
                batch.getResults(0).getFailure().getReason().name();
            case SessionAnswers answers ->
                answers.getAnswers(0).getFailure().getReason().name();
            default -> SERVED;
        };
    }

    private static Stream<MethodDescriptor<?, ?>> methods() {
        return server.node.grpc.services().stream()
                .flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                .map(GrpcAccessMatrixTest::withBytes);
    }

    private static MethodDescriptor<?, ?> withBytes(MethodDescriptor<?, ?> method) {
        return Stream.of(KvServiceGrpc.getBatchMethod(), KvServiceGrpc.getSessionMethod())
                .filter(typed -> typed.getFullMethodName().equals(method.getFullMethodName()))
                .<MethodDescriptor<?, ?>>map(typed -> typed)
                .findFirst()
                .orElseGet(() -> method.toBuilder(
                                GrpcRelay.SerializedMarshaller.INSTANCE, GrpcRelay.SerializedMarshaller.INSTANCE)
                        .build());
    }

    private static Map.Entry<String, List<Case>> method(String name, Right right, Message request) {
        return Map.entry(name, List.of(new Case(right, request)));
    }

    private static Message batch(BatchOperation.Builder operation) {
        return BatchRequest.newBuilder().addOperations(operation).build();
    }

    private static Message session(SessionRequest.Builder request) {
        return SessionRequests.newBuilder().addRequests(request.setId(1)).build();
    }

    /** No member has the store ID, so an authorized call ends with PEER_LOST. */
    private static Message relay(String method, Message request) {
        return RelayRequest.newBuilder()
                .setStoreId("absent")
                .setMethod("kvcluster.v1." + method)
                .setRequest(request.toByteString())
                .build();
    }

    private static AccessRule.Builder shop(Permission... allow) {
        return AccessRule.newBuilder().addAllAllow(List.of(allow)).addPrefixes("shop/");
    }

    private static String user(String name, AccessRule.Builder rule) {
        Token token = Token.generate();
        rules.add(rule.setUser(name).addTokenSha256(token.sha256()).build());
        return token.reveal();
    }

    private static Channel account(Channel channel, com.nimbusds.jwt.JWTClaimsSet.Builder claims) {
        return ProtectedServer.withToken(channel, ProtectedServer.ISSUER.sign(claims));
    }

    private static void client(String name, Channel channel, String denial) {
        clients.add(new Client(name, channel, denial, Set.of()));
    }

    private static void known(String name, Channel channel, Right... rights) {
        Set<Right> all = EnumSet.of(Right.IDENTITY, rights);
        clients.add(new Client(name, channel, "FORBIDDEN", all));
    }
}
