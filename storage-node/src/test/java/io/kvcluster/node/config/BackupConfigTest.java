package io.kvcluster.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.archive.s3.S3Bucket;
import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.backup.BackupSettings;
import io.kvcluster.node.seams.Archive;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupConfigTest {
    private static NodeConfig read(String variables) throws NodeConfig.Invalid {
        Map<String, String> environment =
                new HashMap<>(Map.of("KV_CLUSTER", "demo", "KV_NODE_NAME", "demo-0", "KV_ADDRESS", "demo-0.demo"));
        Stream.of(variables.split(" ", -1))
                .map(each -> each.split("=", 2))
                .forEach(pair -> environment.put(pair[0], pair[1]));
        return NodeConfig.from(environment);
    }

    @Test
    void aDirectoryEnablesBackupWithTheDefaults() throws Exception {
        NodeConfig config = read("KV_BACKUP_DIR=/not/mounted KV_BACKUP_NAMESPACE=shop");
        BackupConfig backup = config.backup().orElseThrow();

        assertThat(config.restore()).isEmpty();
        assertThat(backup.namespace()).isEqualTo("shop");
        assertThat(backup.target(1L << 30, new BackupEvents() {}).settings())
                .isEqualTo(new BackupSettings(
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(1),
                        32 << 20,
                        20 << 20,
                        Duration.ofHours(24),
                        16 << 20,
                        Duration.ofHours(24)));
        assertThat(backup.target(96 << 20, new BackupEvents() {}).settings().bufferBytes())
                .isEqualTo(6 << 20);
    }

    @Test
    void anEndpointImpliesPathStyle() throws Exception {
        NodeConfig config = read(
                "KV_RESTORE_S3_BUCKET=backups KV_RESTORE_S3_PREFIX=/a/b/ KV_RESTORE_S3_ENDPOINT=http://127.0.0.1:1 KV_RESTORE_S3_CREDENTIALS_DIR=/missing");

        assertThat(config.backup()).isEmpty();
        assertThat(config.restore())
                .contains(new ArchiveLocation.S3(new S3Bucket(
                        "backups", "a/b", "us-east-1", URI.create("http://127.0.0.1:1"), true, Path.of("/missing"))));
        Archive archive = config.restore().orElseThrow().open();
        assertThatThrownBy(() -> archive.folders("")).hasMessageContaining("/missing/accessKeyId is missing");
    }

    @ParameterizedTest
    @CsvSource({"AWS_REGION=eu-west-1, eu-west-1", "AWS_REGION=eu-west-1 KV_RESTORE_S3_REGION=eu-north-1, eu-north-1"})
    void theRegionOfWorkloadIdentityIsTheFallback(String variables, String region) throws Exception {
        assertThat(read("KV_RESTORE_S3_BUCKET=backups " + variables).restore())
                .contains(new ArchiveLocation.S3(new S3Bucket("backups", "", region, null, false, null)));
    }

    @ParameterizedTest
    @CsvSource({
        "KV_BACKUP_DIR, /backup, cannot be combined with KV_BACKUP_S3_BUCKET",
        "KV_BACKUP_S3_BUCKET, s3://backups, bucket name",
        "KV_BACKUP_S3_BUCKET, '', because KV_BACKUP_S3_PREFIX is set",
        "KV_BACKUP_S3_PREFIX, a/../b, segments",
        "KV_BACKUP_S3_REGION, eu/1, region name",
        "KV_BACKUP_S3_ENDPOINT, minio:9000, http or https URL",
        "KV_BACKUP_S3_ENDPOINT, http://minio:90000, http or https URL",
        "KV_BACKUP_S3_PATH_STYLE, yes, true or false",
        "KV_BACKUP_RPO_MILLIS, 30s, from 3000 to 3600000",
        "KV_BACKUP_BYTES_PER_SECOND, 0, from 1 to",
        "KV_BACKUP_MAX_HOLD_MILLIS, -1, from 1000 to",
        "KV_BACKUP_NAMESPACE, Shop, DNS name"
    })
    void anErrorNamesTheVariableTheValueAndTheRule(String variable, String value, String rule) {
        assertThatThrownBy(() -> read("KV_BACKUP_S3_BUCKET=backups KV_BACKUP_S3_PREFIX=prod " + variable + "=" + value))
                .hasMessageStartingWith(variable + " is \"" + value + "\": ")
                .hasMessageContaining(rule);
    }

    @Test
    void credentialsInTheEndpointAreNotRepeated() {
        assertThatThrownBy(() -> read("KV_BACKUP_S3_BUCKET=backups KV_BACKUP_S3_ENDPOINT=https://key:secret@minio"))
                .hasMessage("KV_BACKUP_S3_ENDPOINT is invalid: it must not contain credentials");
    }
}
