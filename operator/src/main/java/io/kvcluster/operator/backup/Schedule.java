package io.kvcluster.operator.backup;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.kvcluster.crd.BackupSchedule;
import io.kvcluster.crd.KvBackup;
import io.kvcluster.crd.KvBackupSpec;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Labels;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A parsed {@code spec.backup.schedule}. Pure. */
sealed interface Schedule {
    BackupSchedule spec();

    /** A schedule that cannot run. {@code problem} names the field, the value and the rule. */
    record Invalid(BackupSchedule spec, String problem) implements Schedule {}

    record Valid(BackupSchedule spec, ExecutionTime times, ZoneId zone) implements Schedule {
        private static final DateTimeFormatter SUFFIX =
                DateTimeFormatter.ofPattern("-uuuuMMdd-HHmm", Locale.ROOT).withZone(ZoneOffset.UTC);

        Optional<Instant> nextAfter(Instant time) {
            return times.nextExecution(time.truncatedTo(ChronoUnit.SECONDS).atZone(zone))
                    .map(ZonedDateTime::toInstant);
        }

        /**
         * Returns the time of the run that is due. Of several missed runs, only the latest is due. A time that was
         * announced under another cron expression is ignored.
         *
         * @param announced the value of status.backup.nextScheduleTime
         */
        Optional<Instant> due(Instant announced, Instant now) {
            if (announced.isAfter(now) || !nextAfter(announced.minusSeconds(1)).equals(Optional.of(announced))) {
                return Optional.empty();
            }
            return Optional.of(times.lastExecution(
                            now.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1).atZone(zone))
                    .map(ZonedDateTime::toInstant)
                    .filter(latest -> latest.isAfter(announced) && !latest.isAfter(now))
                    .orElse(announced));
        }

        /**
         * Returns the backup of a run. Its name depends only on the run, so a restarted operator creates no duplicate. It
         * has no owner, because it outlives the KvCluster.
         */
        KvBackup backup(ClusterKey cluster, Instant run) {
            KvBackup backup = new KvBackup();
            backup.getMetadata().setNamespace(cluster.namespace());
            backup.getMetadata().setName(cluster.name() + SUFFIX.format(run));
            backup.getMetadata().setLabels(Map.of(Labels.SCHEDULE, cluster.name()));
            backup.setSpec(new KvBackupSpec(cluster.name(), spec.keepFor()));
            return backup;
        }
    }

    static Schedule of(BackupSchedule spec, Instant now) {
        if (!ZoneId.getAvailableZoneIds().contains(spec.timeZone())) {
            return new Invalid(
                    spec,
                    "spec.backup.schedule.timeZone is \"" + spec.timeZone()
                            + "\" but must be an IANA time zone, such as UTC or Europe/Berlin");
        }
        String field = "spec.backup.schedule.cron is \"" + spec.cron() + "\" but must ";
        try {
            CronParser parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
            Valid valid = new Valid(
                    spec, ExecutionTime.forCron(parser.parse(spec.cron()).validate()), ZoneId.of(spec.timeZone()));
            return valid.nextAfter(now).isPresent() ? valid : new Invalid(spec, field + "name a date that exists");
        } catch (RuntimeException _) { // the parser also throws other types than IllegalArgumentException
            return new Invalid(
                    spec,
                    field
                            + "have five fields, as in \"0 3 * * *\": minute (0-59), hour (0-23), day of month (1-31), month (1-12) and day of week (0-7)");
        }
    }
}
