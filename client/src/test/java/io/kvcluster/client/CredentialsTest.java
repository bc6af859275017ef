package io.kvcluster.client;

import static io.kvcluster.client.FakeWatches.progress;
import static io.kvcluster.client.FakeWatches.synced;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.grpc.ConnectivityState;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.GetRingResponse;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.Pem;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS and identities on real connections. Operations may take an hour, so a retry loop fails the test. */
@Timeout(120)
class CredentialsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final RequestOptions QUORUM =
            RequestOptions.DEFAULT.at(Level.QUORUM).within(HOUR);

    private final FakeAccess access = new FakeAccess();
    private final FakeCluster cluster = FakeCluster.protectedBy(access, 2);
    private final List<KvClient> clients = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        clients.forEach(KvClient::close);
        cluster.close();
    }

    @Test
    void aTokenAuthenticatesCallsAndSessions() throws IOException {
        Credentials user = access.newUser();
        KvClient client = connect(user);
        awaitSession(client, token(user));
        assertThat(access.calls()).extracting(FakeAccess.Call::identity).containsOnly(token(user));
        assertThat(client.accessError()).isEmpty();
        assertThat(KvClientConfig.of(cluster.seed(0)).withCredentials(user).toString())
                .doesNotContain(token(user));
    }

    @Test
    void everyOperationReportsARejectionAtOnce() throws IOException {
        assertRejected(connect(access.credentials(Token.generate())), "UNAUTHENTICATED", "fake says");

        Credentials powerless = access.newUser();
        access.forbidden.add(token(powerless));
        assertRejected(connect(powerless), "FORBIDDEN", "fake says");

        try (FakeCluster strict = FakeCluster.protectedBy(new FakeAccess().rejectingPlaintext(), 1)) {
            assertRejected(connect(KvClientConfig.of(strict.seed(0))), "TLS_REQUIRED", "fake says");
        }
    }

    @Test
    void aWrongCaOrNameIsExplained() throws IOException {
        Credentials user = access.newUser();
        assertRejected(connect(new FakeAccess().newUser()), "TLS_FAILED", "is not trusted by the credentials' ca.crt");
        assertRejected(
                connect(new Credentials(user.trust(), "kv.example.com", user.token(), Optional.empty())),
                "TLS_FAILED",
                "not valid for the name kv.example.com; set the credentials' server-name to one of [node.kvcluster.internal]");
        assertThat(access.calls()).isEmpty();
    }

    @Test
    void anExpiredServerCertificateIsExplained() throws IOException {
        access.present(access.ca.issue(
                "node", List.of(TlsNames.NODE), Instant.now().minus(Duration.ofDays(2)), FakeAccess.VALIDITY));
        restart();
        assertRejected(connect(access.newUser()), "TLS_FAILED", "its certificate expired at 20");
    }

    @Test
    void anHttpsPortIsReportedAsTheWrongPort() throws Exception {
        Credentials user = access.newUser();
        SSLContext context = SSLContext.getInstance("TLS");
        KeyedCertificate certificate = CertificateAuthority.create("https", Instant.now(), Duration.ofDays(1))
                .issue("https", List.of(user.serverName()), Instant.now(), Duration.ofDays(1));
        context.init(new KeyManager[] {TlsManagers.keyManager(certificate)}, null, null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters connection) {
                SSLParameters parameters = context.getDefaultSSLParameters();
                parameters.setApplicationProtocols(new String[] {"http/1.1"});
                connection.setSSLParameters(parameters);
            }
        });
        server.start();
        try {
            Address address = new Address("127.0.0.1", server.getAddress().getPort());
            assertRejected(
                    connect(KvClientConfig.of(address).withCredentials(user)), "TLS_FAILED", "use the gRPC port");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aTokenIsNeverSentToAServerWithoutTls() {
        FakeAccess plaintext = new FakeAccess().rejectingPlaintext();
        try (FakeCluster open = FakeCluster.protectedBy(plaintext, 1)) {
            KvClient client = connect(KvClientConfig.of(open.seed(0)).withCredentials(access.newUser()));
            assertRejected(client, "TLS_FAILED", "does not use TLS on this port");
            assertThat(plaintext.calls()).isEmpty();
        }
    }

    @Test
    void aRejectedClientCertificateIsExplained() {
        KeyedCertificate expired =
                access.ca.issue("edge", List.of(), Instant.now().minus(Duration.ofDays(2)), FakeAccess.VALIDITY);
        KvClient client = connect(KvClientConfig.of(cluster.seed(0)).withCredentials(access.credentials(expired)));
        assertThat(client.put(KEY, KEY, QUORUM))
                .isInstanceOfSatisfying(
                        WriteOutcome.NotApplied.class,
                        refused -> assertThat(refused.message())
                                .contains("rejected the client certificate", "spec.security.clientCa"));

        assertThatThrownBy(() -> connect(access.credentials(expired)))
                .hasMessageContaining("cannot use the credentials in " + directory + ": tls.crt is valid from");
    }

    @Test
    void aSeedOfAnotherClusterDoesNotFailOperations() {
        try (FakeCluster other = FakeCluster.protectedBy(new FakeAccess(), 1)) {
            KvClient client = connect(KvClientConfig.of(other.seed(0), other.seed(0), cluster.seed(0))
                    .withCredentials(access.newUser()));
            assertThat(client.put(KEY, KEY, QUORUM)).isInstanceOf(WriteOutcome.Applied.class);
            assertThat(client.awaitConnected(HOUR)).isTrue();
        }
    }

    @Test
    void aReplacedTokenIsUsedEvenIfTheOldOneIsRevokedBeforeTheNextPoll() throws IOException {
        Credentials user = access.newUser();
        KvClient client = connect(user);
        awaitSession(client, token(user));
        for (int i = 0; i < 5; i++) {
            Credentials next = access.newUser();
            FakeAccess.write(directory, next);
            access.admitted.remove(token(user));
            assertThat(client.batch(List.of(new BatchItem.Get(KEY)), QUORUM))
                    .hasOnlyElementsOfType(GetOutcome.Found.class);
            awaitSession(client, token(next));
            user = next;
        }
    }

    @Test
    void thePreviousTokenIsUsedUntilTheNodesAcceptTheNewOne() throws Exception {
        Credentials user = access.newUser();
        KvClient client = connect(user);
        awaitSession(client, token(user));

        Credentials next = access.credentials(Token.generate());
        FakeAccess.write(directory, next);
        await().atMost(PATIENCE).until(() -> {
            assertThat(client.put(KEY, KEY, QUORUM)).isInstanceOf(WriteOutcome.Applied.class);
            return access.calls().stream().anyMatch(call -> call.identity().equals(token(next)));
        });
        access.forgetCalls();
        assertThat(client.batch(List.of(new BatchItem.Get(KEY)), QUORUM)).hasOnlyElementsOfType(GetOutcome.Found.class);
        FakeWatches server =
                cluster.watches().then(call -> call.send(synced("a"))).then(call -> call.send(progress("b")));
        Watch watch = client.watch(WatchOptions.key(KEY).within(HOUR));
        assertThat(watch.next()).isEqualTo(new WatchEvent.Synced("a"));
        awaitSession(client, token(user));

        access.forgetCalls();
        access.admitted.add(token(next));
        awaitSession(client, token(next));

        access.admitted.remove(token(user));
        server.calls().getLast().fail(Status.Code.UNAUTHENTICATED, Reason.UNAUTHENTICATED);
        assertThat(watch.next()).isEqualTo(new WatchEvent.Progress("b"));
        assertThat(client.put(KEY, KEY, QUORUM)).isInstanceOf(WriteOutcome.Applied.class);
    }

    @Test
    void thePreviousTokenIsNotSentToAnotherCluster() {
        ChannelSecurity security = new ChannelSecurity(access.newUser());
        Credentials other = new FakeAccess().newUser();
        security.update(other);
        TokenRotation.Selector selector = security.tokens().new Selector();
        selector.onRefused(token(other));
        assertThat(selector.next()).isEqualTo(token(other));
    }

    @Test
    void followsCredentialsInMemory() {
        AtomicReference<Credentials> current = new AtomicReference<>(access.newUser());
        clients.add(KvClient.connectFollowing(KvClientConfig.of(cluster.seed(0)), current::get));
        awaitSession(clients.getLast(), token(current.get()));
        current.set(access.newUser());
        awaitSession(clients.getLast(), token(current.get()));
    }

    @Test
    void aDirectoryCanHaveTheAddressAndFurtherFiles() throws IOException {
        FakeAccess.write(directory, access.newUser());
        Files.writeString(directory.resolve("type"), "kvcluster");
        Files.writeString(directory.resolve("host"), cluster.seed(0).host() + "\n");
        assertThatThrownBy(() -> KvClientConfig.fromCredentials(directory))
                .hasMessageContaining("must have the files host and port");
        Files.writeString(directory.resolve("port"), "grpc");
        assertThatThrownBy(() -> KvClientConfig.fromCredentials(directory))
                .hasMessageContaining("port is 'grpc', but must be 1..65535");

        Files.writeString(directory.resolve("port"), cluster.seed(0).port() + "\n");
        assertThat(connect(KvClientConfig.fromCredentials(directory)).put(KEY, KEY, QUORUM))
                .isInstanceOf(WriteOutcome.Applied.class);
    }

    @Test
    void aReplacedClientCertificateRenewsTheConnections() throws IOException {
        access.admitted.addAll(List.of("old", "new"));
        KvClient client =
                connect(access.credentials(access.ca.issue("old", List.of(), Instant.now(), FakeAccess.VALIDITY)));
        awaitSession(client, "old");
        FakeAccess.write(
                directory, access.credentials(access.ca.issue("new", List.of(), Instant.now(), FakeAccess.VALIDITY)));
        awaitSession(client, "new");
    }

    @Test
    void aReplacedCaAppliesToNewConnections() throws IOException {
        Credentials user = access.newUser();
        KvClient client = connect(user);
        awaitSession(client, token(user));

        CertificateAuthority next = new FakeAccess().ca;
        Files.writeString(directory.resolve(Credentials.CA), Pem.write(List.of(next.certificate())));
        access.present(next.issue("node", List.of(TlsNames.NODE), Instant.now(), FakeAccess.VALIDITY));
        restart();
        assertThat(client.get(KEY, QUORUM)).isInstanceOf(GetOutcome.Found.class);
    }

    /** gRPC defers the reset of a channel while another thread runs the channel's tasks. */
    @Test
    void aHandshakeFailureOfThePreviousCaIsRetryableUntilTheChannelIsReset() throws IOException {
        FakeAccess.write(directory, access.newUser());
        Path ca = directory.resolve(Credentials.CA);
        Files.writeString(ca, Pem.write(List.of(new FakeAccess().ca.certificate())));
        CredentialFiles files = new CredentialFiles(directory);
        ChannelSecurity security = new ChannelSecurity(files.credentials());
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try (NettyConnector connector = new NettyConnector(1, false, security::secure);
                CredentialReloader reloader = new CredentialReloader(files, security)) {
            Connection connection = connector.apply(cluster.seed(0));
            Node node = new Node(cluster.seed(0), List.of(connection), reloader, System::nanoTime);
            reloader.start(node::renew, node::renewSessions);
            try {
                assertThat(handshakeFailure(node).retryable()).isFalse();
                deferTasks(connection, release);
                Files.writeString(ca, Pem.write(List.of(access.ca.certificate())));
                await().atMost(PATIENCE).until(() -> reloader.generation() > 0);

                assertThat(handshakeFailure(node).retryable()).isTrue();

                release.complete(true);
                await().atMost(PATIENCE).until(() -> getRing(node) instanceof UnaryCall.CallResult.Success);
            } finally {
                release.complete(true);
                node.close();
            }
        }
    }

    @Test
    void aWatchWaitsForTheResetOfTheChannelUntilItsDeadline() throws IOException {
        FakeAccess.write(directory, access.newUser());
        Path ca = directory.resolve(Credentials.CA);
        Files.writeString(ca, Pem.write(List.of(new FakeAccess().ca.certificate())));
        List<Connection> connections = new CopyOnWriteArrayList<>();
        KvClient client = KvClient.connectReloading(
                KvClientConfig.of(cluster.seed(0)), new CredentialFiles(directory), connection -> {
                    connections.add(connection);
                    return connection;
                });
        clients.add(client);
        WatchOptions patient = WatchOptions.key(KEY).within(HOUR);
        WatchOptions impatient = patient.within(Duration.ofMillis(300));
        assertThatThrownBy(() -> client.watch(patient)).hasMessageContaining("is not trusted");
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try {
            connections.forEach(connection -> deferTasks(connection, release));
            Files.writeString(ca, Pem.write(List.of(access.ca.certificate())));
            assertThatThrownBy(() -> client.watch(impatient)).hasMessageContaining("is not trusted");

            CompletableFuture<Watch> opening =
                    CompletableFuture.supplyAsync(() -> client.watch(patient), Thread::startVirtualThread);
            assertThatThrownBy(() -> client.watch(impatient)).hasMessageContaining("is not trusted");
            release.complete(true);

            assertThat(opening).succeedsWithin(PATIENCE);
        } finally {
            release.complete(true);
        }
    }

    /** Occupies the channel's task queue until {@code release} completes. */
    private static void deferTasks(Connection connection, CompletableFuture<Boolean> release) {
        CompletableFuture<Boolean> busy = new CompletableFuture<>();
        Thread.startVirtualThread(() -> connection.channel().notifyWhenStateChanged(ConnectivityState.SHUTDOWN, () -> {
            busy.complete(true);
            release.join();
        }));
        busy.join();
    }

    private static CallFailure handshakeFailure(Node node) {
        CallFailure failure = ((UnaryCall.CallResult.Failed<?>) getRing(node)).failure();
        assertThat(failure.reason()).isEqualTo("TLS_FAILED");
        return failure;
    }

    private static UnaryCall.CallResult<GetRingResponse> getRing(Node node) {
        CompletableFuture<UnaryCall.CallResult<GetRingResponse>> result = new CompletableFuture<>();
        node.sendUntraced(
                ClusterServiceGrpc.getGetRingMethod(), Discovery.RING_REQUEST, PATIENCE.toNanos(), result::complete);
        return result.join();
    }

    @Test
    void operationsContinueWhenASessionClosesBeforeItsCredentialExpires() throws IOException {
        Credentials user = access.newUser();
        KvClient client = connect(user);
        awaitSession(client, token(user));
        int before = sessions().size();
        sessions().forEach(CredentialsTest::sendClosing);
        await().atMost(PATIENCE).until(() -> {
            assertThat(client.put(KEY, KEY, QUORUM)).isInstanceOf(WriteOutcome.Applied.class);
            return sessions().size() > before;
        });
    }

    @Test
    void aRequestThatARevokedSessionRejectsIsSentAgainInANewCall() throws IOException {
        Credentials user = access.newUser();
        KvClient client = connect(user);
        awaitSession(client, token(user));
        FakeNode.Behaviour revoked = new FakeNode.Behaviour.Refuse(Status.Code.UNAUTHENTICATED, Reason.UNAUTHENTICATED);

        cluster.primaryOf("k").script(revoked);
        assertThat(client.put(KEY, KEY, QUORUM)).isInstanceOf(WriteOutcome.Applied.class);

        awaitSession(client, token(user));
        cluster.nodes().forEach(node -> node.always(revoked));
        assertThat(client.put(KEY, KEY, QUORUM))
                .isInstanceOfSatisfying(
                        WriteOutcome.NotApplied.class,
                        refused -> assertThat(refused.retryable()).isFalse());
    }

    @Test
    void aWriteInASessionThatLosesAccessHasAnUnknownOutcome() throws IOException {
        Credentials user = access.newUser();
        KvClient client = connect(user);
        awaitSession(client, token(user));
        FakeNode node = cluster.primaryOf("k");
        int puts = node.puts();
        node.script(new FakeNode.Behaviour.Hang(true));
        CompletableFuture<WriteOutcome> write = client.putAsync(KEY, KEY, QUORUM);
        await().atMost(PATIENCE).until(() -> node.puts() > puts);

        sessions().forEach(session -> FakeAccess.reject(session, Status.Code.UNAUTHENTICATED, Reason.UNAUTHENTICATED));
        assertThat(write.join())
                .isInstanceOfSatisfying(
                        WriteOutcome.Unknown.class,
                        unknown ->
                                assertThat(unknown.message()).contains("ended the session: fake says UNAUTHENTICATED"));
    }

    @Test
    void aWatchResumesOnlyWithAChangedToken() throws Exception {
        KvClient client = connect(access.newUser());
        FakeWatches server =
                cluster.watches().then(call -> call.send(synced("a"))).then(call -> call.send(progress("b")));
        Watch watch = client.watch(WatchOptions.key(KEY).within(HOUR));
        assertThat(watch.next()).isEqualTo(new WatchEvent.Synced("a"));

        access.admitted.clear();
        FakeAccess.write(directory, access.newUser());
        server.calls().getLast().fail(Status.Code.UNAUTHENTICATED, Reason.UNAUTHENTICATED);
        assertThat(watch.next()).isEqualTo(new WatchEvent.Progress("b"));
        assertThat(server.calls().getLast().request.getResume()).isEqualTo("a");

        access.admitted.clear();
        server.calls().getLast().fail(Status.Code.UNAUTHENTICATED, Reason.UNAUTHENTICATED);
        assertThatThrownBy(watch::next).hasMessage("fake says UNAUTHENTICATED");
        assertThat(server.calls()).hasSize(2);
    }

    @Test
    void aWatchEndsIfTheChangedTokenIsRejectedToo() throws Exception {
        Watch watch = connect(access.newUser()).watch(WatchOptions.key(KEY).within(HOUR));
        watch.next();
        access.admitted.clear();
        FakeAccess.write(directory, access.credentials(Token.generate()));
        cluster.watches().calls().getLast().fail(Status.Code.UNAUTHENTICATED, Reason.UNAUTHENTICATED);
        assertThatThrownBy(watch::next).hasMessage("fake says UNAUTHENTICATED");
    }

    @Test
    void invalidOrMissingFilesKeepThePreviousCredentials() throws IOException {
        Credentials user = access.newUser();
        CredentialFiles files = new CredentialFiles(FakeAccess.write(directory, user));
        for (String name : List.of(Credentials.TOKEN, Credentials.CA, Credentials.SERVER_NAME)) {
            Files.writeString(directory.resolve(name), "");
            assertThat(files.readChange()).isEmpty();
            Files.delete(directory.resolve(name));
            assertThat(files.readChange()).isEmpty();
            assertThat(files.credentials()).isEqualTo(user);
            FakeAccess.write(directory, user);
        }
        Credentials next = access.newUser();
        FakeAccess.write(directory, next);
        assertThat(files.readChange()).contains(next);
        assertThat(files.readChange()).isEmpty();
    }

    private static void assertRejected(KvClient client, String reason, String message) {
        assertThat(client.put(KEY, KEY, QUORUM)).isInstanceOfSatisfying(WriteOutcome.NotApplied.class, refused -> {
            assertThat(refused.reason()).isEqualTo(reason);
            assertThat(refused.message()).contains(message);
            assertThat(refused.retryable()).isFalse();
        });
        assertThat(client.awaitRing(HOUR)).isEmpty();
        assertThat(client.awaitConnected(HOUR)).isFalse();
        assertThat(List.of(
                        client.accessError(),
                        client.get(KEY, QUORUM),
                        client.batch(List.of(new BatchItem.Get(KEY)), QUORUM),
                        client.values(KEY, ByteString.EMPTY, 1, HOUR),
                        client.lock(KEY, HOUR)))
                .allSatisfy(outcome -> assertThat(outcome.toString()).contains(reason, message));
        assertThatThrownBy(() -> client.watch(WatchOptions.key(KEY).within(HOUR)))
                .hasMessageContaining(message);
    }

    /** Writes until a write has used a session of this identity. No write may fail. */
    private void awaitSession(KvClient client, String identity) {
        assertThat(client.awaitConnected(HOUR)).isTrue();
        FakeNode node = cluster.primaryOf("k");
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).until(() -> {
            boolean opened = access.calls().stream()
                    .anyMatch(call -> call.isSession() && call.identity().equals(identity));
            int before = node.sessionRequests();
            assertThat(client.put(KEY, KEY, QUORUM)).isInstanceOf(WriteOutcome.Applied.class);
            return opened && node.sessionRequests() > before;
        });
    }

    private List<ServerCall<?, ?>> sessions() {
        return access.calls().stream()
                .filter(FakeAccess.Call::isSession)
                .<ServerCall<?, ?>>map(FakeAccess.Call::call)
                .toList();
    }

    @SuppressWarnings("unchecked")
    private static void sendClosing(ServerCall<?, ?> session) {
        ((ServerCall<?, SessionAnswers>) session)
                .sendMessage(SessionAnswers.newBuilder().setClosing(true).build());
    }

    private void restart() {
        for (int node = 0; node < cluster.nodes().size(); node++) {
            cluster.kill(node);
            cluster.start(node);
        }
    }

    private static String token(Credentials credentials) {
        return credentials.token().orElseThrow().reveal();
    }

    private KvClient connect(Credentials credentials) throws IOException {
        clients.forEach(KvClient::close); // They would reload the directory.
        clients.clear();
        return connect(KvClientConfig.of(cluster.seed(0)).withCredentials(FakeAccess.write(directory, credentials)));
    }

    private KvClient connect(KvClientConfig config) {
        clients.add(KvClient.connect(config));
        return clients.getLast();
    }
}
