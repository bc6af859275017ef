package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One side of a link between two clusters. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record Link(
        @JsonPropertyDescription(
                "Primary: the cluster sends all keys to the other cluster. Secondary: the cluster receives them, and accepts writes only under multiWriterPrefixes. Secondary can be set only when the cluster is created.")
        @Required
        Role role,

        @JsonPropertyDescription(
                "The client port of the other cluster, as host:port. It must be reachable from every storage pod, and may lead to any node.")
        @Required
        @Size(min = 3, max = 259) @TextFormat(
                regex = Link.ADDRESS,
                mustBe = "a host and a port from 1 to 65535, without a scheme, such as west.example.com:50051")
        String address,

        @JsonPropertyDescription(
                "Name of a Secret in the cluster's namespace, with credentials for the other cluster: ca.crt, server-name, and either token or tls.crt and tls.key. They need the permission Replicate there. A new link needs this field or allowPlaintext.")
        @Nullable @Size(min = 1, max = 253) @TextFormat(regex = Security.OBJECT_NAME, mustBe = "a Secret name such as west: " + TextFormat.LOWER_CASE_NAME)
        String credentialsSecret,

        @JsonPropertyDescription(
                "If true, a link without credentialsSecret connects in plaintext and without credentials. That needs security.clientAuth Disabled or Permissive in both clusters. Defaults to false.")
        @Nullable Boolean allowPlaintext,

        @JsonPropertyDescription(
                "Key prefixes that both clusters can write. Level Strong and conditional writes are not available for these keys. An empty string selects all keys. The list must be the same in both clusters, and cannot change while they are linked. Each prefix has at most 1024 bytes.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @Size(max = Link.MAX_PREFIXES) @ValidationRule(
                value = "self.all(prefix, size(bytes(prefix)) <= 1024)",
                reason = "FieldValueInvalid",
                message = "spec.link.multiWriterPrefixes may have at most 1024 bytes each")
        List<String> multiWriterPrefixes,

        @JsonPropertyDescription(
                "Replication mode of writes that do not specify one. Async: the other cluster receives a write after the response. Sync: before the response, so writes fail while the link is down. Sync takes effect once the initial copy is complete.")
        @Default("Async")
        Replication replication,

        @JsonPropertyDescription(
                "Maximum bytes per second at which each node sends the initial copy and later changes, such as 20Mi. From 1Ki to 1Ti.")
        @Default("20Mi")
        @Size(min = 1, max = 16) @TextFormat(regex = Link.RATE, mustBe = TextFormat.RATE)
        @ValidationRule(
                value = "!isQuantity(string(self)) || quantity(string(self)).compareTo(quantity('1Ki')) >= 0"
                        + " && quantity(string(self)).compareTo(quantity('1Ti')) <= 0",
                reason = "FieldValueInvalid",
                message = "spec.link.bytesPerSecond must be from 1Ki to 1Ti",
                messageExpression = "'spec.link.bytesPerSecond is ' + string(self) + ' but must be from 1Ki to 1Ti'")
        String bytesPerSecond,

        @JsonPropertyDescription(
                "If true, the cluster neither sends nor accepts records, and synchronous writes fail. The clusters catch up when it is false again.")
        @Default("false")
        Boolean paused) {
    /** Confirms the removal of the link whose ID is the annotation's value. */
    public static final String UNLINK_ANNOTATION = "kvcluster.io/unlink";

    public static final int MAX_PREFIXES = 64;
    public static final int MAX_PREFIX_BYTES = 1_024;

    /** A host name or an IP address, and a port from 1 to 65535. */
    public static final String ADDRESS = "^([A-Za-z0-9][-.A-Za-z0-9_]{0,252}|\\[[0-9A-Fa-f:.]{2,45}\\]):"
            + "([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$";

    public static final String RATE = "^[0-9]{1,13}(Ki|Mi|Gi|Ti|k|M|G|T)?$";

    /** A cluster's side of the link. */
    public enum Role {
        @JsonProperty("Primary")
        PRIMARY,
        @JsonProperty("Secondary")
        SECONDARY
    }

    /** When a write reaches the other cluster. */
    public enum Replication {
        @JsonProperty("Async")
        ASYNC,
        @JsonProperty("Sync")
        SYNC
    }

    @SuppressWarnings("ConstantValue") // Components are null in JSON that no API server has defaulted.
    public Link {
        multiWriterPrefixes = multiWriterPrefixes == null ? List.of() : List.copyOf(multiWriterPrefixes);
        replication = replication == null ? Replication.ASYNC : replication;
        bytesPerSecond = bytesPerSecond == null ? "20Mi" : bytesPerSecond;
        paused = paused == null ? Boolean.FALSE : paused;
    }
}
