package io.kvcluster.operator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.crd.BackupSchedule;
import io.kvcluster.crd.KvBackup;
import io.kvcluster.operator.nodeadmin.Liveness;
import io.kvcluster.operator.observation.Check;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The fixture's time starts on Sunday, 1 March 2026, at 12:00 UTC. */
class ScheduleTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final BackupFixture fixture = new BackupFixture(spec("0 3 * * *", "Europe/Berlin"));

    private static String spec(String cron, String zone) {
        return "{backup: {s3: {bucket: backups}, schedule: {cron: '%s', timeZone: '%s', keepFor: 10d}}}"
                .formatted(cron, zone);
    }

    private String warning() {
        return fixture.report.warnings().stream()
                .filter(wait -> wait.check() == Check.BACKUP_NOT_SCHEDULED)
                .toList()
                .toString();
    }

    @Test
    void aScheduledBackupHasTheCommonLabels() {
        BackupFixture labelled = new BackupFixture(
                spec("0 * * * *", "UTC").replaceFirst("\\{", "{commonMetadata: {labels: {team: pay}}, "));
        labelled.run(2, HOUR);

        assertThat(labelled.store.backups.values())
                .isNotEmpty()
                .allMatch(
                        backup -> "pay".equals(backup.getMetadata().getLabels().get("team")));
    }

    @Test
    void createsOneBackupPerRunInTheTimeZone() {
        fixture.run(1);
        assertThat(fixture.summary().nextScheduleTime()).isEqualTo("2026-03-02T02:00:00Z");
        fixture.run(13, HOUR);
        assertThat(fixture.store.backups).isEmpty();

        fixture.run(27, HOUR);
        fixture.run(1);
        assertThat(fixture.store.backups).containsOnlyKeys("demo-20260302-0200", "demo-20260303-0200");
        KvBackup backup = fixture.store.backups.get("demo-20260302-0200");
        assertThat(backup.getSpec().keepFor()).isEqualTo("10d");
        assertThat(backup.getMetadata().getOwnerReferences()).isEmpty();
        assertThat(fixture.summary().lastBackup()).isEqualTo("demo-20260303-0200");
    }

    @Test
    void catchesUpOnceAfterAnOutageAndDoesNotRecreateADeletedBackup() {
        fixture.run(1);
        fixture.restartOperator();
        fixture.run(1, Duration.ofDays(5));
        fixture.run(10);
        assertThat(fixture.store.backups).containsOnlyKeys("demo-20260306-0200");

        fixture.store.backups.clear();
        fixture.restartOperator();
        fixture.run(10);
        assertThat(fixture.store.backups).isEmpty();
    }

    @Test
    void skipsARunWhileThePreviousOneIsInProgress() {
        fixture.world.withSpec(spec("*/5 * * * *", "UTC"));
        fixture.onBackup = _ -> BackupFixture.waiting();
        fixture.run(12, Duration.ofMinutes(1));
        fixture.onBackup = fixture::complete;
        fixture.run(2, Duration.ofMinutes(1));
        assertThat(fixture.store.backups).containsOnlyKeys("demo-20260301-1205");

        fixture.run(1, Duration.ofMinutes(1));
        assertThat(fixture.store.backups).containsOnlyKeys("demo-20260301-1205", "demo-20260301-1215");
    }

    @Test
    void aChangedExpressionAppliesFromNow() {
        fixture.run(1);
        fixture.world.withSpec(spec("30 * * * *", "UTC"));
        fixture.run(1, Duration.ofDays(1));

        assertThat(fixture.store.backups).isEmpty();
        assertThat(fixture.summary().nextScheduleTime()).isEqualTo("2026-03-02T12:30:00Z");
    }

    @Test
    void aRunStaysDueUntilItCanBeCreated() {
        fixture.run(1);
        fixture.store.listing = new Listing.NoDefinition();
        fixture.run(1, Duration.ofDays(1));
        assertThat(warning()).contains("the KvBackup CRD is not installed", "crds/kvbackups.yaml");
        fixture.store.listing = new Listing.Failed("forbidden");
        fixture.run(1);
        assertThat(warning()).contains("cannot list KvBackups: forbidden", "rbac.yaml");
        fixture.store.listing = null;
        fixture.store.rejection = new KubernetesClientException(
                new StatusBuilder().withCode(403).withMessage("exceeded quota").build());
        fixture.run(5);
        assertThat(warning()).contains("exceeded quota");
        fixture.store.rejection = null;
        fixture.world.dead("demo-0").dead("demo-1").dead("demo-2");
        fixture.run(20);
        assertThat(fixture.store.backups).isEmpty();

        fixture.world.liveness("demo-0", Liveness.UP);
        fixture.run(1);
        assertThat(fixture.store.backups).containsOnlyKeys("demo-20260302-0200");
        assertThat(fixture.report.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            0 3 * *; must have five fields
            0 0 3 * * *; must have five fields
            ' '; must have five fields
            0 3 * * * || 0 4 * * *x; must have five fields
            @reboot; must have five fields
            CRON_TZ=UTC 0 3 * * *; the time zone must be in spec.backup.schedule.timeZone
            60 3 * * *; its minute field, "60", must
            */0 * * * *; its minute field, "*/0", must
            - * * * *; its minute field, "-", must
            5-1 * * * *; its minute field, "5-1", must
            0 24 * * *; its hour field, "24", must
            0 3 , * *; its day of month field, ",", must
            0 3 * MON *; its month field, "MON", must
            0 3 * * 8; its day of week field, "8", must
            """)
    void reportsAnInvalidExpression(String cron, String rule) {
        fixture.world.withSpec(spec(cron, "UTC"));
        fixture.run(1);

        assertThat(warning()).contains("spec.backup.schedule.cron is \"" + cron + "\" but " + rule);
        assertThat(fixture.summary().nextScheduleTime()).isNull();
    }

    @Test
    void reportsAnImpossibleDateAndAnUnknownZone() {
        fixture.world.withSpec(spec("0 0 30 2 *", "UTC"));
        fixture.run(1);
        assertThat(warning()).contains("\"0 0 30 2 *\" but must name a date that exists");

        fixture.world.withSpec(spec("0 3 * * *", "Berlin"));
        fixture.run(1);
        assertThat(warning()).contains("spec.backup.schedule.timeZone is \"Berlin\" but must be an IANA time zone");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "0 3 * * 0; 2026-03-01T12:00:00Z; 2026-03-08T02:00:00Z",
                "0 3 * * 7; 2026-03-01T12:00:00Z; 2026-03-08T02:00:00Z",
                "0 3 * * MON-FRI; 2026-03-06T12:00:00Z; 2026-03-09T02:00:00Z",
                "@hourly; 2026-03-01T12:00:00Z; 2026-03-01T13:00:00Z",
                "@daily; 2026-03-01T12:00:00Z; 2026-03-01T23:00:00Z",
                "@midnight; 2026-03-01T12:00:00Z; 2026-03-01T23:00:00Z",
                "@weekly; 2026-03-01T12:00:00Z; 2026-03-07T23:00:00Z",
                "@monthly; 2026-03-01T12:00:00Z; 2026-03-31T22:00:00Z",
                "@yearly; 2026-03-01T12:00:00Z; 2026-12-31T23:00:00Z",
                "@annually; 2026-03-01T12:00:00Z; 2026-12-31T23:00:00Z",
                "0 3 * * SUN-THU; 2026-03-05T12:00:00Z; 2026-03-08T02:00:00Z",
                "0 3 * * SUN-THU; 2026-03-08T12:00:00Z; 2026-03-09T02:00:00Z",
                "0 3 * * SUN-SAT/2; 2026-03-01T12:00:00Z; 2026-03-03T02:00:00Z",
                "0 3 * * sat-sun; 2026-03-07T12:00:00Z; 2026-03-08T02:00:00Z",
                "0 3 * * wed,sun; 2026-03-05T12:00:00Z; 2026-03-08T02:00:00Z",
                "0 3 * * FRI-MON; 2026-03-01T12:00:00Z; 2026-03-02T02:00:00Z",
                "0 3 * * FRI-MON; 2026-03-02T12:00:00Z; 2026-03-06T02:00:00Z",
                "0 3 * * 0-7; 2026-03-02T12:00:00Z; 2026-03-03T02:00:00Z",
                "0 3 ? * Monday; 2026-03-01T12:00:00Z; 2026-03-02T02:00:00Z",
                "0 3 1 jan,July *; 2026-03-01T12:00:00Z; 2026-07-01T01:00:00Z",
                "0 3 1 NOV-FEB *; 2026-03-01T12:00:00Z; 2026-11-01T02:00:00Z",
                "30 2 28 3 *; 2026-12-01T12:00:00Z; 2027-03-28T01:00:00Z",
                "30 2 * * 0; 2026-03-23T12:00:00Z; 2026-03-29T01:00:00Z",
                "30 2 * * *; 2026-10-25T00:30:00Z; 2026-10-26T01:30:00Z",
                "0 3 15 * 3; 2026-03-01T12:00:00Z; 2026-03-04T02:00:00Z",
                "0 0 29 2 *; 2026-03-01T12:00:00Z; 2028-02-28T23:00:00Z",
                "0 3 * * *; 2026-03-28T12:00:00Z; 2026-03-29T01:00:00Z",
                "0 3 * * *; 2026-10-24T12:00:00Z; 2026-10-25T02:00:00Z"
            })
    void followsCronConventionsAndDaylightSavingTime(String cron, Instant now, Instant next) {
        Schedule.Valid schedule = (Schedule.Valid) Schedule.of(new BackupSchedule(cron, "Europe/Berlin", null), now);

        assertThat(schedule.nextAfter(now)).contains(next);
        assertThat(schedule.due(next, next.minusMillis(1))).isEmpty();
        assertThat(schedule.due(next, next.plusMillis(300))).contains(next);
    }

    /** The runner announces the next time at every reconciliation, so each announced time has to become due. A local time that the change skips or repeats has one run. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "30 2 * * *; 2026-03-27T12:00:00Z; 3",
                "30 2 * * *; 2026-10-23T12:00:00Z; 3",
                "30 * * * *; 2026-10-23T12:00:00Z; 72",
                "30 * * * *; 2026-03-27T12:00:00Z; 72",
                "0 * * * *; 2026-03-27T12:00:00Z; 72"
            })
    @Tag("tier2")
    @Tag("backup")
    void losesNoRunAroundAClockChange(String cron, Instant start, int runs) {
        fixture.world.withSpec(spec(cron, "Europe/Berlin"));
        fixture.now = start;
        fixture.run(72 * 6, Duration.ofMinutes(10));

        assertThat(fixture.store.backups).hasSize(runs);
    }
}
