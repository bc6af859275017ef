package io.kvcluster.operator.backup;

import io.kvcluster.crd.BackupSchedule;
import io.kvcluster.crd.KvBackup;
import io.kvcluster.crd.KvBackupSpec;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Labels;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A parsed {@code spec.backup.schedule}. Pure. */
sealed interface Schedule {
    BackupSchedule spec();

    /** A schedule that cannot run. {@code problem} names the field, the value and the rule. */
    record Invalid(BackupSchedule spec, String problem) implements Schedule {}

    record Valid(BackupSchedule spec, CronTimes times) implements Schedule {
        private static final DateTimeFormatter SUFFIX =
                DateTimeFormatter.ofPattern("-uuuuMMdd-HHmm", Locale.ROOT).withZone(ZoneOffset.UTC);

        Optional<Instant> nextAfter(Instant time) {
            return times.nextAfter(time);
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
            return times.lastBetween(announced, now);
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
        String field = "spec.backup.schedule.cron is \"" + spec.cron() + "\" but ";
        try {
            Valid valid = new Valid(spec, new CronTimes(CronExpression.parse(spec.cron()), ZoneId.of(spec.timeZone())));
            return valid.nextAfter(now).isPresent() ? valid : new Invalid(spec, field + "must name a date that exists");
        } catch (IllegalArgumentException e) {
            return new Invalid(spec, field + e.getMessage());
        }
    }
}
