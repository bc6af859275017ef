package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RestoreCommandTest {
    private static final String PROTECTED = """
            apiVersion: kvcluster.io/v1beta1
            kind: KvCluster
            metadata: {name: shop, annotations: {kvcluster.io/last-valid-spec: '{}'}}
            spec:
              backup: {s3: {bucket: now, secretName: keys}}
              link: {role: Primary, address: 'west:50051', credentialsSecret: west}
              service: {type: NodePort, nodePorts: {grpc: 30051}}
              security:
                access: [{user: app, tokenSha256: abc, allow: [Read], prefixes: [a/]}]
                clientCa: partners
                tls: {secretName: shop-tls}
            status: {security: {clientAuth: Required}}
            """;

    @TempDir
    private Path folder;

    private FakeKubernetes api;

    @BeforeEach
    void start() throws IOException {
        api = new FakeKubernetes(folder.resolve("state"));
        api.put("kvclusters/demo", """
                spec:
                  replicas: 3
                  replicationFactor: 3
                  quorums: {read: 2, write: 2}
                  topology: {zones: [a, b, c]}
                  conflictResolution: Siblings
                  stopped: true
                  backup: {s3: {bucket: now}, rpo: 30s}
                  bootstrap: {restore: {s3: {bucket: old}, cluster: older, backup: first}}
                status: {ring: {clusterId: id-2}, backup: {earlierData: []}}
                """);
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void createsOnlyTheNewClusterAndWaitsUntilItIsReady() throws IOException {
        api.script(
                "{restore: {phase: Completed}}",
                "{restore: {phase: Completed, completeUntil: '2026-05-01T09:59:59Z'}, conditions: [{type: Ready, status: 'True'}]}");
        Kv restore = api.run(
                "restore", "--name=new", "--time=2026-05-01T12:00:00.5+02:00", "--replicas=1", "--partitions=8");
        assertThat(restore.code()).as(restore.err()).isZero();
        assertThat(restore.out()).contains("complete until 2026-05-01T09:59:59Z");
        assertThat(api.writes()).containsExactly("POST kvclusters/new");
        assertThat(api.get("kvclusters/new").path("spec")).isEqualTo(FakeKubernetes.yaml("""
                replicas: 1
                replicationFactor: 1
                partitions: 8
                topology: {zones: [a]}
                conflictResolution: Siblings
                bootstrap: {restore: {s3: {bucket: now}, cluster: demo, clusterId: id-2, time: "2026-05-01T10:00:00.500Z"}}
                """));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{restore: {phase: Failed, message: the cause}}",
                "{restore: {phase: Skipped, message: the cause}, conditions: [{type: Ready, status: 'True'}]}",
                "{phase: Invalid, blockedBy: [{message: the cause, remedy: fix it}]}"
            })
    void failsWithTheStatusMessage(String status) {
        api.script(status);
        Kv restore = api.run("restore", "--name=new", "--limit=1m", "-o", "json");
        assertThat(restore.code()).isEqualTo(1);
        assertThat(restore.err()).contains("new was not restored: the cause");
        assertThat(restore.json().path("ready").asBoolean()).isFalse();
    }

    @Test
    void aFailureBeforeTheImportListsTheVolumesWithoutDeletingThem() {
        api.script("{restore: {phase: Failed, message: the cause}}");
        assertThat(api.run("restore", "--name=new", "--limit=1m").err())
                .contains("kubectl get pvc -l kvcluster.io/cluster=new")
                .doesNotContain("delete pvc");
    }

    @Test
    void namedBackupSelectsTheClusterThatItWasTakenFrom() throws IOException {
        api.put("kvclusters/other", "spec: {}");
        api.put("kvbackups/b", "{spec: {cluster: demo}, status: {clusterId: id-1}}");
        JsonNode spec = api.run(
                        "restore",
                        "--name=new",
                        "--backup=b",
                        "--mode=singleleader",
                        "--replicas=5",
                        "--dry-run",
                        "-o",
                        "json")
                .json()
                .path("spec");
        assertThat(spec.at("/bootstrap/restore"))
                .isEqualTo(FakeKubernetes.yaml("{s3: {bucket: now}, cluster: demo, clusterId: id-1, backup: b}"));
        assertThat(spec.path("mode").asText()).isEqualTo("SingleLeader");
        assertThat(spec.path("replicationFactor").asInt()).isEqualTo(5);
        assertThat(api.writes()).isEmpty();
    }

    @Test
    void manifestOfALostClusterSuppliesItsArchiveAndMissingObjects() throws IOException {
        api.put("persistentvolumes/backups", "spec: {}");
        Kv restore = api.run("restore", "-f", "../examples/backup-directory.yaml", "--name=new", "--no-wait");
        assertThat(restore.code()).as(restore.err()).isZero();
        assertThat(api.writes()).containsExactly("POST persistentvolumeclaims/backups", "POST kvclusters/new");
        JsonNode spec = api.get("kvclusters/new").path("spec");
        assertThat(spec.at("/bootstrap/restore"))
                .isEqualTo(FakeKubernetes.yaml("{volume: {claimName: backups}, cluster: demo}"));
        assertThat(spec.has("backup"))
                .as("a copy writes to the source's archive")
                .isFalse();
    }

    @Test
    void createsTheNamespaceFirstAndListsTheObjectsThatItSkips() throws IOException {
        Path file = Files.writeString(folder.resolve("all.yaml"), """
                ---
                # Source: an empty template
                ---
                {}
                ---
                kind: List
                items:
                - {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: other}}
                - {apiVersion: kvcluster.io/v1beta1, kind: KvBackup, metadata: {name: first}}
                - {apiVersion: kvcluster.io/v1beta1, kind: KvCluster, metadata: {name: carts}}
                - kind: SecretList
                  items:
                  - {apiVersion: v1, kind: Secret, metadata: {name: keys}}
                  - {apiVersion: v1, kind: Secret, metadata: {name: web, namespace: other}}
                ---
                apiVersion: kvcluster.io/v1beta1
                kind: KvCluster
                metadata: {name: orders, namespace: default}
                spec: {backup: {volume: {claimName: backups}}}
                ---
                {apiVersion: v1, kind: Namespace, metadata: {name: default}}
                ---
                """);
        assertThat(api.run("restore", "-f", file.toString()).err()).contains("carts, orders");

        Kv restore = api.run("restore", "orders", "-f", file.toString(), "--no-wait", "-o", "json");
        assertThat(restore.code()).as(restore.err()).isZero();
        assertThat(restore.err()).contains("Deployment/web, KvBackup/first, KvCluster/carts, Secret/web");
        assertThat(api.writes())
                .containsExactly("POST namespaces/default", "POST secrets/keys", "POST kvclusters/orders");
    }

    @Test
    void optionsLocateTheArchiveOfALostCluster() throws IOException {
        assertThat(api.run("restore", "lost", "--s3-bucket=kvs", "--s3-secret=keys", "--dry-run", "-o", "json")
                        .json()
                        .path("spec"))
                .isEqualTo(FakeKubernetes.yaml(
                        "{bootstrap: {restore: {s3: {bucket: kvs, secretName: keys}, cluster: lost}}}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            demo                                    | 1 | KvCluster demo already exists
            lost                                    | 1 | KvCluster lost was not found
            lost --directory=no/such/directory      | 2 | but must be an existing directory
            lost --volume=v --s3-bucket=b           | 2 | only one of --directory
            lost --s3-region=r                      | 2 | require --s3-bucket
            --name=New                              | 2 | --name is 'New', but must
            --name=n --time=2026-05-01T10:00:00     | 2 | must be an RFC 3339 time with a zone
            --name=n --time=2026-05-01T10:00Z --backup=b | 2 | only one of --time and --backup
            --name=n --mode=leader                  | 2 | --mode is 'leader', but must
            -f pom.xml                              | 2 | pom.xml
            """)
    void refusesWithoutCreatingAnything(String arguments, int code, String message) {
        Kv restore = api.run(("restore " + arguments).split(" ", -1));
        assertThat(restore.err()).contains(message);
        assertThat(restore.code()).isEqualTo(code);
        assertThat(api.writes()).isEmpty();
    }

    @Test
    void aNameWithSeveralIdsRequiresTheClusterId() throws IOException {
        api.put("kvclusters/shop", """
                spec: {backup: {s3: {bucket: now}}}
                status:
                  ring: {clusterId: id-new}
                  backup: {earlierData: ['the archive also has cluster id-old (default/shop)']}
                """);

        Kv refused = api.run("restore", "shop", "--name=new", "--no-wait");

        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("--cluster-id is required", "id-new", "id-old");
        assertThat(api.writes()).isEmpty();
        assertThat(dryRun("shop", "--name=new", "--cluster-id=id-old").findValuesAsText("clusterId"))
                .containsExactly("id-old");
        assertThat(dryRun("shop", "--name=new", "--backup=first").findValuesAsText("clusterId"))
                .as("the backup selects the cluster")
                .isEmpty();
    }

    @Test
    void aClusterThatHasNotListedItsArchiveYetIsLookedUpByName() throws IOException {
        api.put("kvclusters/shop", "{spec: {backup: {s3: {bucket: now}}}, status: {ring: {clusterId: id-new}}}");

        assertThat(dryRun("shop", "--name=new").at("/spec/bootstrap/restore"))
                .isEqualTo(FakeKubernetes.yaml("{s3: {bucket: now}, cluster: shop}"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyStaysProtectedAndSharesNothingWithItsSource(boolean fromFile) throws IOException {
        api.put("kvclusters/shop", PROTECTED);
        String from = fromFile ? "--file=" + Files.writeString(folder.resolve("shop.yaml"), PROTECTED) : "shop";

        Kv restore = api.run("restore", from, "--name=staging", "--no-wait");

        assertThat(api.get("kvclusters/staging").path("spec")).isEqualTo(FakeKubernetes.yaml("""
                security: {clientAuth: Required}
                bootstrap: {restore: {s3: {bucket: now, secretName: keys}, cluster: shop}}
                """));
        assertThat(api.get("kvclusters/staging").at("/metadata/annotations")).isEmpty();
        assertThat(restore.err())
                .contains(
                        "spec.security.access, spec.security.clientCa, spec.security.tls, spec.link, spec.backup, spec.service",
                        "--keep-access");
        assertThat(dryRun(from, "--name=other", "--keep-access").path("spec").fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder("security", "bootstrap");
        assertThat(dryRun(from, "--name=other", "--keep-access").findValuesAsText("tokenSha256"))
                .containsExactly("abc");
    }

    @Test
    void aCopyReportsNoRulesIfItsSourceHasOnlyTheDefaultList() throws IOException {
        api.put("kvclusters/shop", PROTECTED);
        ObjectNode source = (ObjectNode) api.get("kvclusters/shop");
        source.withObject("/spec/security").putArray("access");
        api.put("kvclusters/shop", source.toString());

        assertThat(api.run("restore", "shop", "--name=staging", "--no-wait").err())
                .contains("spec.security.clientCa")
                .doesNotContain("spec.security.access");
    }

    @Test
    void aReplacementKeepsTheApplicationsWorkingUnlessItIsCalledACopy() throws IOException {
        String file = "--file=" + Files.writeString(folder.resolve("shop.yaml"), PROTECTED + """
                ---
                {apiVersion: v1, kind: Secret, metadata: {name: west}}
                ---
                {apiVersion: v1, kind: Secret, metadata: {name: keys}}
                """);

        JsonNode copy = dryRun(file, "--copy");
        Kv restore = api.run("restore", file, "--no-wait");

        assertThat(copy.findValuesAsText("name")).containsExactly("keys", "shop");
        assertThat(copy.findValues("access")).isEmpty();
        assertThat(restore.err()).contains("the applications' credentials stay valid");
        JsonNode created = api.get("kvclusters/shop");
        assertThat(created.at("/spec/security"))
                .isEqualTo(FakeKubernetes.yaml(PROTECTED).at("/spec/security"));
        assertThat(created.at("/metadata/annotations").has("kvcluster.io/replaces-source"))
                .isTrue();
    }

    @Test
    void aReplacementStatesAllKeysOnlyInTheRulesThatHadThem() throws IOException {
        Path file = Files.writeString(folder.resolve("shop.yaml"), """
                apiVersion: kvcluster.io/v1beta1
                kind: KvCluster
                metadata: {name: shop}
                spec:
                  backup: {s3: {bucket: now}}
                  security:
                    access:
                    - {certificate: all, allow: [Read, Write]}
                    - {certificate: ops, allow: [Read, Admin]}
                    - {certificate: some, allow: [Read], prefixes: [a/]}
                    - {certificate: none, allow: [Read], prefixes: null}
                """);

        assertThat(dryRun("--file=" + file).at("/spec/security/access"))
                .extracting(rule -> rule.has("allKeys"))
                .containsExactly(true, true, false, false);
    }

    private JsonNode dryRun(String... arguments) {
        Kv restore = api.run(Stream.concat(Stream.of("restore", "--dry-run", "-o", "json"), Stream.of(arguments))
                .toArray(String[]::new));
        assertThat(restore.code()).as(restore.err()).isZero();
        return restore.json();
    }

    @Test
    void omitsTheAccessRulesThatTheSourceIgnoresForTheirEmptyPrefixes() throws IOException {
        api.put("kvclusters/shop", """
                metadata:
                  annotations:
                    kubectl.kubernetes.io/last-applied-configuration: >
                      {"spec": {"security": {"access": [
                      {"certificate": "reports", "allow": ["Write"], "prefixes": null},
                      {"certificate": "ops", "allow": ["Admin"], "prefixes": null},
                      {"certificate": "all", "allow": ["Read"]}]}}}
                spec:
                  backup: {s3: {bucket: now}}
                  security:
                    access:
                    - {certificate: reports, allow: [Write]}
                    - {certificate: ops, allow: [Admin]}
                    - {certificate: all, allow: [Read]}
                """);

        Kv restore = api.run("restore", "shop", "--name=new", "--keep-access", "--no-wait");

        assertThat(api.get("kvclusters/new").path("spec").findValuesAsText("certificate"))
                .containsExactly("ops", "all");
        assertThat(api.get("kvclusters/new").at("/spec/security/access"))
                .extracting(rule -> rule.path("allKeys").asBoolean())
                .containsExactly(false, true);
        assertThat(restore.err()).contains("the access rule for reports", "prefixes has no items");
    }
}
