package io.kvcluster.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules that the CRD's schema does not have. SpecRulesTest covers the others. */
class ArchiveRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {bootstrap: {restore: {volume: {claimName: a}, cluster: b, time: "2026-02-30T10:00:00Z"}}} | spec.bootstrap.restore.time is 2026-02-30T10:00:00Z but must be
            {backup: {s3: {bucket: abc, endpoint: "https://minio:90000"}}} | spec.backup.s3.endpoint must be an http or https URL
            {backup: {s3: {bucket: abc, serviceAccountAnnotations: {kvcluster.io/adopt: a}}}} | spec.backup.s3.serviceAccountAnnotations names kvcluster.io/adopt
            {backup: {s3: {bucket: abc, serviceAccountAnnotations: {role: a}}}, bootstrap: {restore: {cluster: b, s3: {bucket: abc, serviceAccountAnnotations: {role: b}}}}} | spec.bootstrap.restore.s3.serviceAccountAnnotations sets role to b
            {backup: {volume: {claimName: a}}, podTemplate: {spec: {volumes: [{name: kvcluster-backup}]}}} | spec.podTemplate.spec.volumes names kvcluster-backup
            {backup: {volume: {claimName: a}}, podTemplate: {spec: {containers: [{name: storage-node, volumeMounts: [{name: x, mountPath: /backup}]}]}}} | volumeMounts uses /backup
            {podTemplate: {spec: {containers: [{name: storage-node, env: [{name: KV_BACKUP_MAX_HOLD_MILLIS, value: "999"}]}]}}} | sets KV_BACKUP_MAX_HOLD_MILLIS to "999"
            """)
    void refuses(String spec, String problem) {
        assertThat(problems(spec)).singleElement().asString().contains(problem);
    }

    @Test
    void aClusterWithoutAnArchiveMayUseItsPaths() {
        assertThat(
                        problems(
                                "{podTemplate: {spec: {containers: [{name: storage-node, volumeMounts: [{name: x, mountPath: /backup}]}]}}}"))
                .isEmpty();
    }

    @Test
    void theHoldCanBeSet() {
        assertThat(
                        problems(
                                "{podTemplate: {spec: {containers: [{name: storage-node, env: [{name: KV_BACKUP_MAX_HOLD_MILLIS, value: '1000'}]}]}}}"))
                .isEmpty();
    }

    private static List<String> problems(String spec) {
        return SpecRules.problems("demo", FakeKubernetes.spec(spec), null);
    }
}
