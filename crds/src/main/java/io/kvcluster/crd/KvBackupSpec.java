package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** The request for a backup. It is immutable, because the archive never overwrites a backup's manifest. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record KvBackupSpec(
        @JsonPropertyDescription(
                "Name of the KvCluster to back up. It must be in the same namespace and have spec.backup. Immutable.")
        @Required
        @Size(min = 1, max = 30) @TextFormat(regex = "^[a-z]([-a-z0-9]*[a-z0-9])?$", mustBe = TextFormat.CLUSTER_NAME)
        @ValidationRule(
                value = "self == oldSelf",
                reason = "FieldValueForbidden",
                message = "spec.cluster is immutable: create another KvBackup")
        String cluster,

        @JsonPropertyDescription(
                "How long after its creation the backup is protected from retention. The newest completed backup of a cluster is kept beyond this time. A duration from 1s to 876000h. Immutable.")
        @Default("720h")
        @DurationRange(min = "1s", max = "876000h")
        @ValidationRule(
                value = "self == oldSelf",
                reason = "FieldValueForbidden",
                message =
                        "spec.keepFor is immutable, because the expiry is stored in the archive: create another KvBackup")
        String keepFor) {
    public KvBackupSpec(String cluster, @Nullable String keepFor) {
        this.cluster = cluster;
        this.keepFor = keepFor == null ? "720h" : keepFor;
    }
}
