package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.kvcluster.crd.BackupState;
import io.kvcluster.crd.BackupStatus;
import io.kvcluster.crd.KvBackup;
import io.kvcluster.crd.KvBackupSpec;
import io.kvcluster.crd.KvBackupStatus;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.crd.RecoveryGap;
import io.kvcluster.kubeapi.TestApi;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.http.ApiServer;
import io.kvcluster.operator.Operator;
import io.kvcluster.operator.OperatorConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** KvBackups on the embedded API server, with a real operator and fake nodes. */
@Tag("tier2")
@Tag("backup")
class KvBackupTest {
    private static final String CRD = "kvbackups.kvcluster.io";

    @TempDir
    Path folder;

    @Test
    void anUpgradedOperatorInstallsTheCrdAndRunsBackupsAndRetention() throws Exception {
        try (FakeFleet fleet = new FakeFleet(folder, 1);
                KubernetesClient client = fleet.client()) {
            deleteCrd(client);
            try (Operator operator = Operator.start(OperatorConfig.inProcess("node:1"), client)) {
                create(client, "early", "demo", null);
                soon().untilAsserted(() ->
                        assertThat(status(client, "early").message()).contains("KvCluster demo does not exist"));

                createCluster(client, "0 3 1 1 *");
                soon().until(() -> status(client, "early").state() == BackupState.COMPLETED);
                assertThat(status(client, "early").size()).isEqualTo("1.5Ki");
                assertThat(status(client, "early").clusterId())
                        .isEqualTo(cluster(client).get().getStatus().ring().clusterId());
                soon().until(() -> "early".equals(summary(client).lastBackup()));
                assertThat(summary(client).nextScheduleTime()).endsWith("-01-01T03:00:00Z");
                assertThat(get(operator, "/metrics"))
                        .contains("kvcluster_last_backup_timestamp_seconds{cluster=\"demo\",namespace=\"default\"}")
                        .contains("kvcluster_backups{cluster=\"demo\",namespace=\"default\",state=\"Completed\"} 1.0");

                fleet.nodes.backups.damage("early", "object log/1 is missing");
                cluster(client).patch(PatchContext.of(PatchType.JSON_MERGE), """
                        {"metadata": {"annotations": {"kvcluster.io/apply-retention": "1"}}, "spec": {"backup": {"retention": "24h"}}}""");
                soon().until(() -> "1".equals(summary(client).retentionRequest())
                        && summary(client).lastBackup() == null);
                assertThat(summary(client).earliestRecoveryTime()).isEqualTo(FakeBackupService.EARLIEST.toString());
                assertThat(status(client, "early").state()).isEqualTo(BackupState.DAMAGED);

                create(client, "short", "demo", "1s");
                create(client, "then", "demo", null);
                soon().until(() -> backup(client, "short").get() == null);
            }
        }
    }

    @Test
    @Tag("lengthy")
    void theRecoveryWindowOutlivesTheNodesAndTheOperatorButNotItsArchive() throws Exception {
        try (FakeFleet fleet = new FakeFleet(folder, 1);
                KubernetesClient client = fleet.client()) {
            String running;
            try (Operator _ = Operator.start(OperatorConfig.inProcess("node:1"), client)) {
                createCluster(client, "0 3 1 1 *");
                soon().until(() -> fleet.inPhase("Ready") == 1);
                soon().until(() -> summary(client).latestRecoveryTime() != null);
                running = summary(client).latestRecoveryTime();
                cluster(client).get().getStatus().members().forEach(member -> fleet.nodes.kill(member.name()));
                soon().until(() ->
                        cluster(client).get().getStatus().members().stream().noneMatch(MemberStatus::live));
            }
            BackupStatus stopped = summary(client);
            assertThat(stopped.latestRecoveryTime()).isGreaterThanOrEqualTo(running);
            assertThat(stopped.gaps()).extracting(RecoveryGap::reason).containsExactly(RecoveryGap.UNOBSERVED);

            try (Operator operator = Operator.start(OperatorConfig.inProcess("node:1"), client)) {
                cluster(client).patch(PatchContext.of(PatchType.JSON_MERGE), """
                        {"spec": {"backup": {"schedule": null}}}""");
                soon().until(() -> summary(client).nextScheduleTime() == null);
                assertThat(summary(client)).isEqualTo(stopped.withNextSchedule(null));
                soon().untilAsserted(() ->
                        assertThat(get(operator, "/metrics")).contains("kvcluster_latest_recovery_timestamp_seconds{"));

                cluster(client).patch(PatchContext.of(PatchType.JSON_MERGE), """
                        {"spec": {"backup": {"s3": {"prefix": "other"}}}}""");
                soon().until(() -> summary(client).latestRecoveryTime() == null);
                assertThat(summary(client).earliestRecoveryTime()).isNull();
                assertThat(summary(client).gaps()).isNull();
            }
        }
    }

    @Test
    @Tag("lengthy")
    void worksWithoutTheCrdAndPicksItUpLater() throws Exception {
        try (FakeFleet fleet = new FakeFleet(folder, 1);
                KubernetesClient client = fleet.client()) {
            deleteCrd(client);
            AtomicBoolean permitted = new AtomicBoolean();
            Predicate<String> forbidden = path -> !permitted.get() && path.contains("customresourcedefinitions");
            try (ApiServer endpoint = forbidding(fleet, forbidden);
                    KubernetesClient restricted = TestApi.client(endpoint.url());
                    Operator _ = Operator.start(OperatorConfig.inProcess("node:1"), restricted)) {
                createCluster(client, "0 3 * * *");
                soon().until(() -> fleet.inPhase("Ready") == 1);
                soon().untilAsserted(() -> assertThat(blockers(client))
                        .contains("BackupNotScheduled", "the KvBackup CRD is not installed", "crds/kvbackups.yaml"));

                permitted.set(true);
                soon().until(() -> !blockers(client).contains("BackupNotScheduled"));
                create(client, "first", "demo", null);
                soon().until(() -> status(client, "first").state() == BackupState.COMPLETED);
            }
        }
    }

    @Test
    @Tag("lengthy")
    void worksWithoutPermissionsAndPicksThemUpLater() throws Exception {
        try (FakeFleet fleet = new FakeFleet(folder, 1);
                KubernetesClient client = fleet.client()) {
            AtomicBoolean permitted = new AtomicBoolean();
            try (ApiServer endpoint = forbidding(fleet, path -> !permitted.get() && path.contains("kvbackups"));
                    KubernetesClient restricted = TestApi.client(endpoint.url());
                    Operator _ = Operator.start(OperatorConfig.inProcess("node:1"), restricted)) {
                createCluster(client, "0 3 * * *");
                create(client, "first", "demo", null);
                soon().until(() -> fleet.inPhase("Ready") == 1);
                soon().untilAsserted(() -> assertThat(blockers(client))
                        .contains("BackupNotScheduled", "RetentionBlocked", "cannot list KvBackups", "rbac.yaml"));

                permitted.set(true);
                soon().until(() -> status(client, "first").state() == BackupState.COMPLETED);
                soon().until(() -> !blockers(client).contains("cannot list"));
            }
        }
    }

    @Test
    void theSchemaRejectsInvalidAndChangedSpecs() throws Exception {
        try (FakeFleet fleet = new FakeFleet(folder, 1);
                KubernetesClient client = fleet.client()) {
            create(client, "valid", "demo", "876000h");

            assertThatThrownBy(() -> create(client, "b", "demo", "1 month"))
                    .hasMessageContaining("spec.keepFor is 1 month but must be a duration");
            create(client, "in-days", "demo", "30d");
            assertThatThrownBy(() -> create(client, "b", "demo", "876001h"))
                    .hasMessageContaining("spec.keepFor is 876001h but must be from 1s to 876000h");
            assertThatThrownBy(() -> create(client, "b", "demo", "999999999h")).hasMessageContaining("spec.keepFor");
            assertThatThrownBy(() -> create(client, "b", "Demo", null)).hasMessageContaining("spec.cluster");
            assertThatThrownBy(() -> create(client, "b".repeat(64), "demo", null))
                    .hasMessageContaining("at most 63 characters");
            PatchContext merge = PatchContext.of(PatchType.JSON_MERGE);
            assertThatThrownBy(() -> backup(client, "valid").patch(merge, "{\"spec\": {\"cluster\": \"other\"}}"))
                    .hasMessageContaining("spec.cluster is immutable");
            assertThatThrownBy(() -> backup(client, "valid").patch(merge, "{\"spec\": {\"keepFor\": null}}"))
                    .hasMessageContaining("spec.keepFor is immutable");
        }
    }

    /** Starts an endpoint that responds with 403 for the matching paths. The embedded API server has no authorization. */
    private static ApiServer forbidding(FakeFleet fleet, Predicate<String> forbidden) throws IOException {
        return fleet.endpoint(0, (_, path, _) -> {
            if (forbidden.test(path)) {
                throw ApiError.forbiddenRequest("access to " + path + " is forbidden");
            }
        });
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(1)).ignoreExceptionsInstanceOf(NullPointerException.class);
    }

    private static void deleteCrd(KubernetesClient client) {
        var crd = client.apiextensions().v1().customResourceDefinitions().withName(CRD);
        crd.delete();
        soon().until(() -> crd.get() == null);
    }

    private static void createCluster(KubernetesClient client, String cron) {
        client.resource("""
                apiVersion: kvcluster.io/v1beta1
                kind: KvCluster
                metadata: {name: demo, namespace: default}
                spec: {backup: {s3: {bucket: backups}, schedule: {cron: "%s"}}}
                """.formatted(cron)).create();
    }

    private static void create(KubernetesClient client, String name, String cluster, @Nullable String keepFor) {
        KvBackup backup = new KvBackup();
        backup.getMetadata().setName(name);
        backup.getMetadata().setNamespace("default");
        backup.setSpec(new KvBackupSpec(cluster, keepFor));
        client.resource(backup).create();
    }

    private static Resource<KvBackup> backup(KubernetesClient client, String name) {
        return client.resources(KvBackup.class).inNamespace("default").withName(name);
    }

    private static KvBackupStatus status(KubernetesClient client, String name) {
        return backup(client, name).get().getStatus();
    }

    private static Resource<KvCluster> cluster(KubernetesClient client) {
        return client.resources(KvCluster.class).inNamespace("default").withName("demo");
    }

    private static BackupStatus summary(KubernetesClient client) {
        return Objects.requireNonNullElse(cluster(client).get().getStatus().backup(), BackupStatus.EMPTY);
    }

    private static String blockers(KubernetesClient client) {
        return cluster(client).get().getStatus().blockedBy().toString();
    }

    private static String get(Operator operator, String path) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://127.0.0.1:" + operator.httpPort() + path);
            return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }
}
