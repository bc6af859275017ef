package io.kvcluster.e2e.security;

import static io.kvcluster.e2e.security.SecuredCluster.assertRefused;
import static io.kvcluster.e2e.security.SecuredCluster.assertServed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.client.Address;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvLock;
import io.kvcluster.client.Level;
import io.kvcluster.client.LockOptions;
import io.kvcluster.client.LockOutcome;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.Watch;
import io.kvcluster.client.WatchEvent;
import io.kvcluster.client.WatchException;
import io.kvcluster.client.WatchOptions;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.CredentialsFiles;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Secrets;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.earlier.Release;
import io.kvcluster.e2e.earlier.Shell;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.Pem;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The features of a cluster that requires authentication. Each step builds on the previous ones, so that the cluster starts only once. */
@Scenario
@Tag(Scenario.SECURITY)
@Tag(Scenario.LENGTHY)
final class ProtectedClusterE2E {
    private static final String QUORUM = "consistency=quorum";
    private static final int KEYS = 50;
    private static final Duration DAY = Duration.ofDays(1);

    private final Target target;
    private final Cluster cluster;
    private final SecuredCluster secured;
    private final User shop = User.of("shop", "shop/");
    private final User revoked = User.of("revoked", "shop/");

    @TempDir
    private Path directory;

    ProtectedClusterE2E(Target target) {
        this.target = target;
        this.cluster = new Cluster(target, "protected");
        this.secured = new SecuredCluster(cluster);
    }

    @Test
    void commandsLocksWatchesAndOwnCertificatesWork() throws Exception {
        try (LeakCheck leaks = new LeakCheck(cluster)) {
            List.of(shop, revoked).forEach(user -> leaks.addSecret(user.name(), user.token()));
            cluster.apply(Spec.of(target)
                    .with("partitions", 16)
                    .requiringAuthentication(List.of(shop.rule(), revoked.rule())));
            cluster.awaitSettled();
            exportAndImportWork(leaks);
            locksNeedARuleForTheirKey();
            revocationEndsAWatch();
            credentialFilesMayComeFromWindows();
            mistakenPrefixesAreExplained();
            ownCertificatesWork();
            leaks.collect();
            deletingTheAdminSecretReplacesTheToken();
            leaks.assertNoLeak();
        }
        cluster.delete();
    }

    private void exportAndImportWork(LeakCheck leaks) throws IOException {
        NodeClient node = cluster.nodes().getFirst();
        for (int i = 0; i < KEYS; i++) {
            assertServed(node.put("shop/" + i, "value " + i, QUORUM));
        }
        assertServed(node.put("other", "hidden", QUORUM));
        Shell kv = new Shell(
                Release.current(),
                cluster.seeds().stream().map(Address::toString).collect(Collectors.joining(",")));
        String admin =
                "--credentials=" + CredentialsFiles.write(cluster.admin().orElseThrow(), directory.resolve("admin"));
        String user =
                "--credentials=" + CredentialsFiles.write(secured.credentials(shop.token()), directory.resolve("shop"));
        Path exported = directory.resolve("all.jsonl");
        Path refused = directory.resolve("refused.jsonl");

        Shell.CommandResult forbidden = kv.run("export", refused.toString(), user);
        assertThat(forbidden.code()).isNotZero();
        assertThat(forbidden.err()).contains("FORBIDDEN", "user:shop");
        Shell.CommandResult plaintext = kv.run("get", "other");
        assertThat(plaintext.err()).contains("TLS_REQUIRED", "--credentials");

        List<Shell.CommandResult> results = new ArrayList<>(List.of(forbidden, plaintext));
        results.add(kv.runSuccessfully("export", exported.toString(), admin));
        assertThat(Files.readAllLines(exported)).hasSize(KEYS + 1);
        results.add(kv.runSuccessfully("delete", "--prefix", "shop/", user));
        assertThat(node.get("shop/7", "consistency=all").status()).isEqualTo(404);
        String acknowledged = directory.resolve("acknowledged.jsonl").toString();
        results.add(kv.runSuccessfully("import", exported.toString(), "--acked", acknowledged, admin));
        results.add(kv.runSuccessfully("repair", admin));
        results.add(kv.runSuccessfully("verify", "--replicas", "--acked", acknowledged, admin));
        assertThat(node.get("shop/7", QUORUM).value()).isEqualTo("value 7");
        leaks.addOutput("kv", results.toString());
    }

    private void locksNeedARuleForTheirKey() {
        LockOptions once = LockOptions.of(Duration.ofSeconds(30)).withMaxWait(Duration.ZERO);
        ByteString name = ByteString.copyFromUtf8("shop/lock");
        try (KvClient client = cluster.connect(secured.credentials(shop.token()));
                KvClient admin = cluster.connect()) {
            LockOutcome outcome = client.lock(name, once);
            assertThat(outcome).isInstanceOf(LockOutcome.Acquired.class);
            try (KvLock _ = ((LockOutcome.Acquired) outcome).lock()) {
                assertThat(admin.lock(name, once)).isInstanceOf(LockOutcome.Busy.class);
            }
            assertThat(admin.lock(name, once))
                    .isInstanceOfSatisfying(
                            LockOutcome.Acquired.class,
                            acquired -> acquired.lock().close());
            assertThat(client.lock(ByteString.copyFromUtf8("other-lock"), once))
                    .isInstanceOfSatisfying(
                            LockOutcome.Failed.class,
                            failed -> assertThat(failed.reason()).isEqualTo("FORBIDDEN"));
        }
    }

    private void revocationEndsAWatch() throws InterruptedException {
        WatchOptions options = WatchOptions.prefix(ByteString.copyFromUtf8("shop/watched/"));
        try (KvClient revokedClient = cluster.connect(secured.credentials(revoked.token()));
                KvClient keptClient = cluster.connect(secured.credentials(shop.token()));
                Watch revokedWatch = revokedClient.watch(options);
                Watch keptWatch = keptClient.watch(options)) {
            assertServed(cluster.nodes().getFirst().put("shop/watched/before", "value", QUORUM));
            assertThat(nextPut(revokedWatch)).isEqualTo("shop/watched/before");
            assertThat(nextPut(keptWatch)).isEqualTo("shop/watched/before");

            secured.change(Map.of("access", List.of(shop.rule())));
            assertServed(cluster.nodes().getFirst().put("shop/watched/after", "value", QUORUM));
            assertThat(nextPut(keptWatch)).isEqualTo("shop/watched/after");
            assertThatThrownBy(() -> nextPut(revokedWatch))
                    .isInstanceOfSatisfying(
                            WatchException.class,
                            ended -> assertThat(ended.reason()).isEqualTo("UNAUTHENTICATED"));
        }
    }

    private String nextPut(Watch watch) throws InterruptedException {
        long end = System.nanoTime() + target.patience().toNanos();
        while (System.nanoTime() < end) {
            if (watch.next(Duration.ofSeconds(1)).orElse(null) instanceof WatchEvent.Put put) {
                return put.key().toStringUtf8();
            }
        }
        throw new AssertionError("no put within " + target.patience());
    }

    private void credentialFilesMayComeFromWindows() throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            Path saved = Files.createDirectory(directory.resolve(charset.name()));
            for (var file : secured.credentials(shop.token()).files().entrySet()) {
                String text = "\uFEFF" + (file.getValue() + "\n").replace("\n", "\r\n");
                Files.writeString(saved.resolve(file.getKey()), text, charset);
            }
            try (KvClient client = cluster.connect(saved)) {
                assertThat(client.get(ByteString.copyFromUtf8("shop/7"), RequestOptions.DEFAULT.at(Level.QUORUM)))
                        .isInstanceOf(GetOutcome.Found.class);
            }
        }
    }

    private void mistakenPrefixesAreExplained() {
        User glob = User.of("glob", "shop/*");
        User reports = User.of("reports", "reports/");
        Map<String, Object> unrestricted = Maps.filterKeys(reports.rule(), field -> !field.equals("prefixes"));
        String misspelled = Serialization.asJson(unrestricted).replace("}", ",\"prefixs\":[\"reports/\"]}");
        assertThatThrownBy(() -> cluster.resource()
                        .patch(
                                PatchContext.of(PatchType.JSON),
                                "[{\"op\":\"add\",\"path\":\"/spec/security/access/-\",\"value\":" + misspelled + "}]"))
                .hasMessageContaining("needs prefixes or allKeys");

        secured.change(Map.of("access", List.of(shop.rule(), glob.rule())));
        NodeClient node = cluster.nodes().getFirst();
        assertRefused(node.as(secured.credentials(reports.token())).put("hr/1", "x", QUORUM), 401, "UNAUTHENTICATED");
        assertThat(node.as(secured.credentials(glob.token()))
                        .get("shop/7", QUORUM)
                        .text())
                .contains("FORBIDDEN", "no wildcards");

        Map<String, Object> allKeys = new HashMap<>(unrestricted);
        allKeys.put("allKeys", true);
        secured.change(Map.of("access", List.of(shop.rule(), allKeys)));
        assertThat(secured.state().accessToAllKeys())
                .containsExactlyInAnyOrder("user:admin", "user:" + cluster.name() + "-app", "user:reports");
    }

    private void ownCertificatesWork() {
        CertificateAuthority company = CertificateAuthority.create("company", Instant.now(), DAY.multipliedBy(365));
        KeyedCertificate server = company.issue("kv", List.of("kv.example.com"), Instant.now(), DAY.multipliedBy(90));
        List<X509Certificate> trust = List.of(company.certificate());
        KeyedCertificate partners = TestCertificate.ca("partners").selfSigned();
        Credentials existing = secured.credentials(shop.token());
        Secret secret = Secrets.write(
                target,
                "company-tls",
                Map.of(
                        "tls.crt",
                        Pem.write(server.chain()),
                        "tls.key",
                        Pem.write(server.key()),
                        "ca.crt",
                        Pem.write(trust)));
        ConfigMap clientCa = target.client()
                .configMaps()
                .inNamespace(target.namespace())
                .resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withName("company-ca")
                        .endMetadata()
                        .addToData("ca.crt", "\uFEFF" + Pem.write(trust) + Pem.write(partners.chain()))
                        .build())
                .createOr(found -> found.update());
        secured.change(Map.of(
                "tls", Map.of("secretName", "company-tls", "serverName", "kv.example.com"),
                "clientCa", "company-ca",
                "access",
                        List.of(
                                shop.rule(),
                                Map.of("certificate", "edge", "allow", List.of("Read"), "allKeys", true))));

        Credentials edge = new Credentials(
                trust,
                "kv.example.com",
                Optional.empty(),
                Optional.of(company.issue("edge", List.of(), Instant.now(), DAY)));
        assertThat(secured.servedCertificates(secured.anonymous())).containsExactly(server.certificate());
        NodeClient node = cluster.nodes().getFirst();
        assertThat(node.as(edge).get("other", QUORUM).value()).isEqualTo("hidden");
        assertRefused(node.as(edge).put("other", "changed", QUORUM), 403, "FORBIDDEN");
        assertThat(secured.sum("kvstore_certificate_lifetime_seconds", "server"))
                .isEqualTo(cluster.nodes().size()
                        * DAY.multipliedBy(90)
                                .plus(CertificateAuthority.BACKDATING)
                                .toSeconds());

        KeyedCertificate issuer = TestCertificate.ca("issuer").issuedBy(partners);
        KeyedCertificate expired =
                TestCertificate.ca("issuer").shiftedByDays(-60).issuedBy(partners);
        KeyedCertificate leaf = TestCertificate.leaf("edge").issuedBy(issuer);
        KeyedCertificate issuedByLeaf = TestCertificate.leaf("edge").issuedBy(leaf);
        Function<KeyedCertificate, Credentials> presenting =
                chain -> new Credentials(trust, edge.serverName(), Optional.empty(), Optional.of(chain));
        Credentials unordered = presenting.apply(TestCertificate.chain(leaf, partners, expired, leaf, server, issuer));
        assertServed(node.as(unordered).get("other", QUORUM));
        for (KeyedCertificate broken : List.of(
                TestCertificate.chain(leaf, partners, expired), TestCertificate.chain(issuedByLeaf, issuer, leaf))) {
            assertRefused(node.as(presenting.apply(broken)).get("other", QUORUM), 401, "UNAUTHENTICATED");
        }
        for (Credentials credentials : List.of(edge, unordered, existing)) {
            try (KvClient client = cluster.connect(credentials)) {
                assertThat(client.get(ByteString.copyFromUtf8("shop/7"), RequestOptions.DEFAULT.at(Level.QUORUM)))
                        .isInstanceOf(GetOutcome.Found.class);
            }
        }

        // The operator keeps its last copy.
        target.client().resourceList(secret, clientCa).delete();
    }

    private void deletingTheAdminSecretReplacesTheToken() {
        NodeClient before = cluster.nodes().getFirst();
        target.client()
                .secrets()
                .inNamespace(target.namespace())
                .withName(cluster.name() + "-admin")
                .delete();
        await("the old admin token is refused")
                .atMost(target.patience())
                .pollInterval(Duration.ofMillis(500))
                .until(() -> before.get("other", QUORUM).status() == 401);
        assertThat(cluster.node(before.name()).get("other", QUORUM).value()).isEqualTo("hidden");
    }
}
