package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import org.jspecify.annotations.Nullable;

/** When the operator creates KvBackups. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record BackupSchedule(
        @JsonPropertyDescription(
                "Cron expression with five fields: minute, hour, day of month, month and day of week. For example, 0 3 * * * is every day at 03:00. Names such as MON-FRI and macros such as @daily are allowed.")
        @Required
        @Size(min = 1, max = 128) String cron,

        @JsonPropertyDescription("IANA time zone of the cron expression, such as Europe/Berlin.")
        @Default("UTC")
        @Size(min = 1, max = 64) String timeZone,

        @JsonPropertyDescription("How long each scheduled backup is kept. A duration from 1h to 87600h.")
        @Default("720h")
        @DurationRange(min = "1h", max = "87600h")
        String keepFor) {
    public BackupSchedule(String cron, @Nullable String timeZone, @Nullable String keepFor) {
        this.cron = cron;
        this.timeZone = timeZone == null ? "UTC" : timeZone;
        this.keepFor = keepFor == null ? "720h" : keepFor;
    }
}
