package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** When the operator creates KvBackups. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record BackupSchedule(
        @JsonPropertyDescription(
                "Cron expression with five fields: minute, hour, day of month, month and day of week. For example, 0 3 * * * is every day at 03:00.")
        @Required
        @Size(min = 1, max = 128) String cron,

        @JsonPropertyDescription("IANA time zone of the cron expression, such as Europe/Berlin.")
        @Default("UTC")
        @Size(min = 1, max = 64) String timeZone,

        @JsonPropertyDescription("How long each scheduled backup is kept. A duration from 1h to 87600h, in s, m or h.")
        @Default("720h")
        @Size(min = 2, max = 12) @Pattern("^[1-9][0-9]{0,5}(s|m|h)$") @ValidationRule(
                value = "duration(self) >= duration('1h') && duration(self) <= duration('87600h')",
                reason = "FieldValueInvalid",
                message = "spec.backup.schedule.keepFor must be from 1h to 87600h",
                messageExpression = "'spec.backup.schedule.keepFor is ' + self + ' but must be from 1h to 87600h'")
        String keepFor) {
    public BackupSchedule(String cron, @Nullable String timeZone, @Nullable String keepFor) {
        this.cron = cron;
        this.timeZone = timeZone == null ? "UTC" : timeZone;
        this.keepFor = keepFor == null ? "720h" : keepFor;
    }
}
