package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * TLS, authentication and authorization. The two modes have no schema defaults, so that applying a manifest without
 * them cannot open a protected cluster.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
@ValidationRule(
        value =
                "!has(self.clientAuth) || self.clientAuth != 'Required' || !has(self.peerTls) || self.peerTls != 'Disabled'",
        fieldPath = ".peerTls",
        reason = "FieldValueInvalid",
        message =
                "spec.security.peerTls cannot be Disabled when spec.security.clientAuth is Required, because the peer port bypasses authorization")
public record Security(
        @JsonPropertyDescription(
                "Client authentication. Disabled: callers are not checked. Permissive: all callers are served, and requests that Required would reject are counted and logged. Required: callers need TLS, credentials and a rule in access. If omitted, an existing cluster keeps its mode, and a new one uses the Helm value security.defaultClientAuth, which is Required.")
        @Nullable ClientAuth clientAuth,

        @JsonPropertyDescription(
                "Mutual TLS between the nodes, and from the operator to the nodes. Disabled: plaintext. Auto: TLS once every pod supports it, without restarting pods. Required: restarts pods if necessary, and never falls back to plaintext. clientAuth Required implies Required and excludes Disabled, because the peer port bypasses authorization. Defaults to the Helm value security.defaultPeerTls.")
        @Nullable PeerTls peerTls,

        @JsonPropertyDescription(
                "Rules that grant permissions. Each names exactly one of serviceAccount, user and certificate. An identity has the permissions of all rules that name it, and no others. The rules have no effect while clientAuth is Disabled. At most 256 rules, with 100 KiB of JSON in total.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        // The default lets a JSON patch append the first rule.
        @Default("[]")
        @Size(max = Security.MAX_RULES)
        // A list that already has a rule without a scope stays writable. AccessRules lets such a rule grant nothing
        // new.
        @ValidationRule(
                value = "oldSelf.hasValue() || self" + Access.ALL_HAVE_SCOPE,
                optionalOldSelf = true,
                reason = "FieldValueInvalid",
                message = Access.NEEDS_SCOPE)
        @ValidationRule(
                value = "self" + Access.ALL_HAVE_SCOPE + " || !oldSelf" + Access.ALL_HAVE_SCOPE,
                reason = "FieldValueInvalid",
                message = Access.NEEDS_SCOPE)
        List<Access> access,

        @JsonPropertyDescription(
                "Whether the operator maintains the Secret NAME-app, whose token can read and write all keys. If omitted, a cluster gets it when it first authenticates clients, and an existing cluster keeps its state. A rule in access that names this Secret replaces these permissions.")
        @Nullable Boolean applicationSecret,

        @JsonPropertyDescription(
                "How long a token stays valid after it was replaced in its Secret, so that clients can load the new one. From 1s to 168h; defaults to 10m.")
        @DurationRange(min = "1s", max = "168h")
        @Nullable String tokenOverlap,

        @JsonPropertyDescription(
                "If true, the gRPC, HTTP and Redis ports also accept tokens without TLS. Use it if a service mesh encrypts the traffic, or if a client cannot add a CA. Defaults to false.")
        @Nullable Boolean allowPlaintextTokens,

        @JsonPropertyDescription(
                "Your own server certificate for the client ports, for example from cert-manager. If omitted, the nodes present a certificate of the cluster's CA.")
        @Nullable ServerCertificate tls,

        @JsonPropertyDescription(
                "Name of a ConfigMap in the cluster's namespace. Its key ca.crt holds the CAs whose client certificates the nodes accept.")
        @Nullable @Size(min = 1, max = 253) @TextFormat(regex = Security.OBJECT_NAME, mustBe = "a ConfigMap name such as partners: " + Security.NAME_SYNTAX)
        String clientCa) {
    /** Requests a renewal. The values are {@link #RENEW_NODE} and {@link #RENEW_CA}. */
    public static final String RENEW_ANNOTATION = "kvcluster.io/renew";

    public static final String RENEW_NODE = "node";
    public static final String RENEW_CA = "ca";

    public static final int MAX_RULES = 256;

    /** A DNS subdomain, which is the format of Secret and ConfigMap names. */
    public static final String OBJECT_NAME = "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$";

    static final String NAME_SYNTAX =
            "lower-case letters, digits, hyphens and dots, with a letter or digit at both ends of each part";

    /** Whether clients are authenticated and authorized. */
    public enum ClientAuth {
        @JsonProperty("Disabled")
        DISABLED,
        @JsonProperty("Permissive")
        PERMISSIVE,
        @JsonProperty("Required")
        REQUIRED
    }

    /** Whether the peer port uses mutual TLS. */
    public enum PeerTls {
        @JsonProperty("Disabled")
        DISABLED,
        @JsonProperty("Auto")
        AUTO,
        @JsonProperty("Required")
        REQUIRED
    }

    @SuppressWarnings("ConstantValue") // The list may be absent from the JSON.
    public Security {
        access = access == null ? List.of() : List.copyOf(access);
    }

    /** Returns whether {@code allowPlaintextTokens} is true. */
    public boolean acceptsPlaintextTokens() {
        return Boolean.TRUE.equals(allowPlaintextTokens);
    }

    /** Returns whether {@code clientAuth} explicitly admits anonymous callers. */
    public boolean admitsAnyone() {
        return clientAuth == ClientAuth.DISABLED || clientAuth == ClientAuth.PERMISSIVE;
    }
}
