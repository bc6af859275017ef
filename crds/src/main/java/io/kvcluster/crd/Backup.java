package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** Continuous archiving of snapshots and changes. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
@ValidationRule(
        value = "has(self.s3) != has(self.volume)",
        reason = "FieldValueInvalid",
        message = "spec.backup must have exactly one of s3 and volume")
public record Backup(
        @JsonPropertyDescription("Stores the archive in an S3-compatible bucket. Set either s3 or volume.") @Nullable S3Location s3,

        @JsonPropertyDescription("Stores the archive on a shared volume. Set either s3 or volume.") @Nullable VolumeLocation volume,

        @JsonPropertyDescription(
                "Recovery point objective: the target age of the newest archived recovery point. Changes are uploaded three times as often. A duration from 10s to 1h.")
        @Default("30s")
        @DurationRange(min = "10s", max = "1h")
        String rpo,

        @JsonPropertyDescription(
                "How far back point-in-time recovery reaches. KvBackups are kept independently of it. A duration from 1h to 87600h.")
        @Default("168h")
        @DurationRange(min = "1h", max = "87600h")
        String retention,

        @JsonPropertyDescription(
                "Maximum bytes per second that each node reads for snapshots, such as 20Mi. At least 64Ki.")
        @Default("20Mi")
        @Size(min = 1, max = 16) @TextFormat(regex = "^[0-9]{1,9}(Ki|Mi|Gi|k|M|G)?$", mustBe = TextFormat.RATE)
        @ValidationRule(
                value = "!isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('64Ki')) >= 0",
                reason = "FieldValueInvalid",
                message = "spec.backup.bytesPerSecond must be at least 64Ki",
                messageExpression = "'spec.backup.bytesPerSecond is ' + string(self) + ' but must be at least 64Ki'")
        String bytesPerSecond,

        @JsonPropertyDescription(
                "Creates KvBackups on a schedule. A run is skipped while the previous one is in progress.")
        @Nullable BackupSchedule schedule)
        implements ArchiveLocation {
    public Backup(
            @Nullable S3Location s3,
            @Nullable VolumeLocation volume,
            @Nullable String rpo,
            @Nullable String retention,
            @Nullable String bytesPerSecond,
            @Nullable BackupSchedule schedule) {
        this.s3 = s3;
        this.volume = volume;
        this.rpo = rpo == null ? "30s" : rpo;
        this.retention = retention == null ? "168h" : retention;
        this.bytesPerSecond = bytesPerSecond == null ? "20Mi" : bytesPerSecond;
        this.schedule = schedule;
    }
}
