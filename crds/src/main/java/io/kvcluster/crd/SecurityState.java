package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The security settings that the operator has published to the nodes. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record SecurityState(
        @JsonPropertyDescription(
                "The published client authentication mode: Disabled, Permissive or Required. Required is published only once peerTls is Strict.")
        Security.ClientAuth clientAuth,

        @JsonPropertyDescription(
                "The stage of peer TLS. Off: the cluster has no certificates. Accept: nodes accept TLS and connect with plaintext. Connect: nodes connect with TLS and still accept plaintext. Strict: nodes accept only TLS.")
        PeerTlsStage peerTls,

        @JsonPropertyDescription("The current step of a CA rotation, if any.") @Nullable String caRotation,

        @JsonPropertyDescription("Time when the node certificate expires.") @Nullable String certificateExpiry,

        @JsonPropertyDescription("Time when the CA certificate expires.") @Nullable String caExpiry,

        @JsonPropertyDescription(
                "Revision of the Secret NAME-node. It increases with every change of settings, rules or certificates.")
        @Nullable Long revision,

        @JsonPropertyDescription("Number of pods that have loaded this revision.") @Nullable Integer updatedPods,

        @JsonPropertyDescription(
                "A change of the server certificate that waits for clients to load the ConfigMap NAME-trust, if any.")
        @Nullable String serverCertificateChange,

        @JsonPropertyDescription(
                "The identities that have a published rule without prefixes, and therefore access to all keys.")
        @Nullable List<String> accessToAllKeys) {
    /** The type of the condition that reports unprotected traffic. */
    public static final String CONDITION = "Secured";

    /** A step of the migration between plaintext and TLS. */
    public enum PeerTlsStage {
        @JsonProperty("Off")
        OFF,
        @JsonProperty("Accept")
        ACCEPT,
        @JsonProperty("Connect")
        CONNECT,
        @JsonProperty("Strict")
        STRICT
    }
}
