package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.kvcluster.client.FakeAccess;
import io.kvcluster.client.FakeCluster;
import io.kvcluster.client.FakeNode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.Pem;
import io.kvcluster.security.TlsNames;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands against a protected cluster. Their timeout is an hour, so a retry loop fails the test. */
@Timeout(120)
class CredentialCommandsTest {
    private final FakeAccess access = new FakeAccess();
    private final FakeCluster cluster = FakeCluster.protectedBy(access, 1);

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void theDirectoryNamesTheServerUnlessAnotherIsGiven() throws IOException {
        Path credentials = FakeAccess.write(directory.resolve("c"), access.newUser());
        Files.writeString(credentials.resolve("uri"), "https://example.invalid");
        Files.writeString(credentials.resolve("host"), cluster.seed(0).host());
        Files.writeString(credentials.resolve("port"), cluster.seed(0).port() + "\n");
        Kv put = Kv.run("put", "k", "v", "--timeout=60s", "--credentials=" + credentials);
        assertThat(put.code()).as(put.err()).isZero();

        Files.writeString(credentials.resolve("port"), "grpc");
        assertThat(Kv.run("get", "k", "--credentials=" + credentials).err()).contains("port is 'grpc'");
        assertThat(run(credentials, "get k").code()).isZero();
    }

    @Test
    void everyCommandReportsARejectedTokenWithItsRemedy() throws IOException {
        Token token = Token.generate();
        Path credentials = FakeAccess.write(directory.resolve("c"), access.credentials(token));
        Path batch = Files.writeString(directory.resolve("batch"), "{\"op\":\"get\",\"key\":\"k\"}\n");
        Path records = Files.writeString(directory.resolve("in.jsonl"), "{\"key\":\"k\",\"value\":\"v\"}\n");
        for (String command : List.of(
                "get k",
                "get --prefix k",
                "put k v",
                "delete k",
                "keys",
                "watch k",
                "batch " + batch,
                "import " + records,
                "export " + directory.resolve("quorum"),
                "export -c local " + directory.resolve("local"),
                "verify --equal",
                "status",
                "ring",
                "nodes",
                "mapping k",
                "repair",
                "bench")) {
            Kv kv = run(credentials, command);
            assertThat(kv.code()).as(command + ": " + kv.err()).isEqualTo(1);
            assertThat(kv.err()).as(command).contains("fake says UNAUTHENTICATED", "Check the token or certificate");
            assertThat(kv.out() + kv.err()).doesNotContain(token.reveal());
        }
    }

    @Test
    void verifyReportsARejectedTokenBeforeTheRequestForTheRingIsRejected() throws IOException {
        access.ignoreRingRequests();
        Kv kv = run(FakeAccess.write(directory, access.credentials(Token.generate())), "verify --equal");
        assertThat(kv.err()).contains("fake says UNAUTHENTICATED");
        assertThat(kv.code()).isEqualTo(1);
    }

    @Test
    void anExportWithoutPermissionFailsInsteadOfReportingLostData() throws IOException {
        Path credentials = FakeAccess.write(directory, access.newUser());
        cluster.node(0).always(new FakeNode.Behaviour.Refuse(Status.Code.PERMISSION_DENIED, Reason.FORBIDDEN));
        for (String command :
                List.of("export " + directory.resolve("quorum"), "export -c local " + directory.resolve("local"))) {
            Kv export = run(credentials, command);
            assertThat(export.code()).isEqualTo(1);
            assertThat(export.err()).as(command).contains("the keys cannot be listed: fake says FORBIDDEN");
        }
    }

    @Test
    void aTokenInPlaceOfADirectoryIsRejectedAndNotPrinted() {
        String token = Token.generate().reveal();
        for (Kv kv : List.of(Kv.run("get", "k", "--credentials", token), Kv.run("token", "hash", token))) {
            assertThat(kv.code()).isEqualTo(2);
            assertThat(kv.err()).doesNotContain(token);
        }
        assertThat(run(directory, "get k").err()).contains(directory + ": server-name is missing");
    }

    @Test
    void eachComparedClusterGetsItsOwnCredentials() throws IOException {
        FakeAccess otherAccess = new FakeAccess();
        try (FakeCluster other = FakeCluster.protectedBy(otherAccess, 1)) {
            Path own = FakeAccess.write(directory.resolve("own"), access.newUser());
            String verify = "verify --against " + other.seed(0) + " --against-credentials ";
            assertThat(run(own, verify + FakeAccess.write(directory.resolve("other"), otherAccess.newUser()))
                            .out())
                    .contains("no differences");

            Kv wrong = run(own, verify + own);
            assertThat(wrong.code()).isEqualTo(3);
            assertThat(wrong.err()).contains("is not trusted", "Check --against-credentials");
        }
    }

    @Test
    void loginWritesPrivateCredentialsThatWork() throws IOException {
        try (FakeKubernetes kubernetes = new FakeKubernetes(directory.resolve("state"))) {
            Path login = directory.resolve("login");
            assertThat(kubernetes.run("login").err()).contains("namespace default has no KvCluster");
            kubernetes.put("kvclusters/demo", "{}");
            assertThat(kubernetes.run("login", "--directory=" + login).err())
                    .contains("Secret demo-admin was not found");

            Credentials admin = access.newUser();
            kubernetes.put("secrets/demo-admin", secret(admin));
            Kv kv = kubernetes.run("login", "--directory=" + login);
            assertThat(kv.out()).isEqualTo("export KV_CREDENTIALS='" + login + "'\n");
            assertThat(kv.err()).doesNotContain(admin.token().orElseThrow().reveal());
            assertThat(mode(login)).isEqualTo("rwx------");
            assertThat(mode(login.resolve("token"))).isEqualTo("rw-------");
            assertThat(run(login, "put k v").code()).isZero();

            kubernetes.put("secrets/demo-admin", secret(access.newUser()));
            assertThat(kubernetes.run("login", "--directory=" + login).err()).contains("has other credentials");
            access.admitted.remove(admin.token().orElseThrow().reveal());
            assertThat(kubernetes
                            .run("login", "--directory=" + login, "--force")
                            .code())
                    .isZero();
            assertThat(run(login, "get k").out()).contains("v");
        }
    }

    @Test
    void aNewTokenAndTheTrustFilesFormADirectory() throws Exception {
        Path own = directory.resolve("own");
        Kv created = Kv.run("token", "new", "--directory=" + own, "--user=shop");
        Token token = Token.parse("token", Files.readString(own.resolve("token")));
        assertThat(created.out()).contains("user: \"shop\"", token.sha256()).doesNotContain(token.reveal());
        assertThat(created.out()).contains("prefixes: [\"shop/\"]");
        assertThat(Kv.run("token", "new", "--directory=" + own).code()).isEqualTo(1);

        try (FakeKubernetes kubernetes = new FakeKubernetes(directory.resolve("state"))) {
            kubernetes.put("kvclusters/demo", "{}");
            ObjectNode trust = Output.object().put("kind", "ConfigMap");
            trust.putObject("data")
                    .put("ca.crt", Pem.write(List.of(access.ca.certificate())))
                    .put("server-name", TlsNames.NODE);
            kubernetes.put("configmaps/demo-trust", trust.toString());
            assertThat(kubernetes
                            .run("login", "--trust-only", "--directory=" + own)
                            .code())
                    .isZero();
        }
        access.admitted.add(token.reveal());
        assertThat(run(own, "put k v").code()).isZero();
    }

    @Test
    void tokenNewPrintsTheTokenAndItsHash() throws Exception {
        JsonNode json = Kv.run("token", "new", "-o", "json").json();
        assertThat(json.path("tokenSha256").asText())
                .isEqualTo(Token.parse("token", json.path("token").asText()).sha256());
        assertThat(Kv.run("token", "new", "--user=admin").code()).isEqualTo(2);
        assertThat(Kv.run("token").code()).isEqualTo(2);
    }

    /** Returns the Secret in JSON. */
    static String secret(Credentials credentials) {
        ObjectNode secret = Output.object().put("kind", "Secret");
        credentials
                .files()
                .forEach((name, content) -> secret.withObjectProperty("data")
                        .put(name, Base64.getEncoder().encodeToString(content.getBytes(StandardCharsets.UTF_8))));
        return secret.toString();
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private Kv run(Path credentials, String command) {
        return Kv.run(
                (command + " --timeout=1h --server=" + cluster.seed(0) + " --credentials=" + credentials).split(" "));
    }
}
