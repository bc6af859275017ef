package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class BackupCommandTest {
    @TempDir
    private Path folder;

    private FakeKubernetes api;

    @BeforeEach
    void start() throws IOException {
        api = new FakeKubernetes(folder.resolve("state"));
        api.put("kvclusters/demo", """
                spec: {backup: {volume: {claimName: backups}}}
                status:
                  conditions: [{type: Recoverable, status: "True"}]
                  backup: {earliestRecoveryTime: "2026-05-01T00:00:00Z", latestRecoveryTime: "2026-05-03T00:00:00Z"}
                """);
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void waitsForVerificationAcrossAnApiOutage() throws IOException {
        api.script(
                "{state: Verifying}",
                "unavailable",
                "{state: Completed, time: '2026-05-02T00:00:00Z', bytes: 2048, records: 7}");
        Kv backup = api.run("backup", "--name=b", "--keep-for=2d");
        assertThat(backup.code()).as(backup.err()).isZero();
        assertThat(backup.out()).contains("7 records, 2.0 KiB, complete until 2026-05-02T00:00:00Z");
        assertThat(api.get("kvbackups/b").path("spec")).isEqualTo(FakeKubernetes.yaml("{cluster: demo, keepFor: 48h}"));
        assertThat(api.run("backup", "--name=b").err()).contains("KvBackup b already exists");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {state: Failed, message: object x is corrupt} | 1m  | Failed: object x is corrupt
            {state: Pending, message: access denied}      | 1ms | continues in the background. Pending: access denied
            deleted                                       | 1m  | KvBackup b was deleted
            """)
    void failsUnlessCompleted(String status, String limit, String message) {
        api.script(status);
        Kv backup = api.run("backup", "--name=b", "--limit=" + limit);
        assertThat(backup.code()).isEqualTo(1);
        assertThat(backup.err()).contains(message);
        assertThat(backup.out()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"720h0m0s, 720h", "1h30m, 90m", "1.5d, 36h", "1w1d, 192h", "1m1000ms, 61s"})
    void acceptsCompoundDurations(String given, String stored) {
        Kv backup = api.run("backup", "--name=b", "--keep-for=" + given, "--no-wait");
        assertThat(backup.code()).as(backup.err()).isZero();
        assertThat(api.get("kvbackups/b").at("/spec/keepFor").asText()).isEqualTo(stored);
    }

    @Test
    void directoryEnablesBackupButNeverRedirectsIt() throws IOException {
        api.put("kvclusters/plain", "spec: {replicas: 3}");
        String directory = "--directory=" + folder.resolve("archive");
        assertThat(api.run("backup").err()).contains("specify one of: demo, plain");
        assertThat(api.run("backup", "plain").err()).contains("backups are not enabled for KvCluster plain");
        assertThat(api.run("backup", "demo", directory).err()).contains("already backs up to another location");
        Files.createSymbolicLink(folder.resolve("link"), folder.resolve("state"));
        assertThat(api.run("backup", "plain", "--directory=" + folder.resolve("link/new"))
                        .err())
                .contains("must be outside the state directory");
        assertThat(api.writes()).isEmpty();

        assertThat(api.run("backup", "plain", directory, "--no-wait").code()).isZero();
        String claim =
                api.get("kvclusters/plain").at("/spec/backup/volume/claimName").asText();
        String volume = api.get("persistentvolumeclaims/" + claim)
                .at("/spec/volumeName")
                .asText();
        assertThat(api.get("persistentvolumes/" + volume)
                        .at("/spec/hostPath/path")
                        .asText())
                .isEqualTo(folder.resolve("archive").toRealPath().toString());
    }

    @Test
    void listsTheWindowAndTheGapsOfAStoppedCluster() throws IOException {
        api.put("kvclusters/demo", """
                spec: {backup: {volume: {claimName: backups}}}
                status:
                  conditions: [{type: Recoverable, status: "False", message: spec.stopped is true}]
                  backup:
                    earliestRecoveryTime: "2026-05-01T00:00:00Z"
                    latestRecoveryTime: "2026-05-03T00:00:00Z"
                    gaps:
                    - {from: "2026-05-01T10:00:00Z", to: "2026-05-01T10:02:00Z", reason: Interrupted}
                    - {from: "2026-05-02T10:00:00Z", to: "2026-05-02T10:01:00Z", reason: Unobserved}
                """);
        assertThat(api.run("backup", "--list").out())
                .contains(
                        "from 2026-05-01T00:00:00Z to 2026-05-03T00:00:00Z; recent writes may not be recoverable: spec.stopped",
                        "gap from 2026-05-01T10:00:00Z to 2026-05-01T10:02:00Z: archiving was interrupted",
                        "gap from 2026-05-02T10:00:00Z to 2026-05-02T10:01:00Z: not observed");
        assertThat(api.run("backup", "--list", "-o", "json").json().at("/clusters/0/gaps"))
                .hasSize(2);
    }

    @Test
    void listsWindowAndBackupsAlsoOfDeletedClusters() throws IOException {
        api.put("kvbackups/a", "{spec: {cluster: demo}, status: {state: Completed}}");
        api.put("kvbackups/b", "{spec: {cluster: gone}, status: {state: Damaged, message: object x is missing}}");
        assertThat(api.run("backup", "--list").out())
                .contains(
                        "demo: recovery window from 2026-05-01T00:00:00Z to 2026-05-03T00:00:00Z; archiving continues",
                        "b: object x is missing");
        assertThat(api.run("backup", "gone", "--list", "-o", "json").json().findValuesAsText("name"))
                .containsExactly("b");
        assertThat(api.run("backup", "other", "--list").code()).isEqualTo(1);
    }
}
