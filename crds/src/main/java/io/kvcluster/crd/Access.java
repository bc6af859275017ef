package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A rule that grants permissions to one identity. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
@ValidationRule(
        value = "(has(self.serviceAccount) ? 1 : 0) + (has(self.user) ? 1 : 0) + (has(self.certificate) ? 1 : 0) == 1",
        reason = "FieldValueInvalid",
        message = "spec.security.access needs exactly one of serviceAccount, user and certificate in each rule")
@ValidationRule(
        value = "has(self.user) == has(self.tokenSha256)",
        fieldPath = ".tokenSha256",
        reason = "FieldValueInvalid",
        message =
                "spec.security.access.tokenSha256 is required with user, and not allowed otherwise; kv token new prints a token and its hash")
// The API server quotes a value that fails a pattern. A rule on the enclosing object keeps a pasted token out of the
// error.
@ValidationRule(
        value = "!has(self.tokenSha256) || self.tokenSha256.all(hash, hash.matches('" + Access.SHA_256 + "'))",
        fieldPath = ".tokenSha256",
        reason = "FieldValueInvalid",
        message =
                "spec.security.access.tokenSha256 must list SHA-256 hashes of 64 lower-case hex digits, not tokens; kv token new prints both")
@ValidationRule(
        value = "!has(self.user) || self.user != '" + Access.ADMIN_USER + "'",
        fieldPath = ".user",
        reason = "FieldValueInvalid",
        message =
                "spec.security.access.user cannot be admin, which is reserved for the user in the Secret NAME-admin; choose another name")
@ValidationRule(
        value = "!" + Access.HAS_PREFIXES + " || " + Access.ALLOWS_PREFIXES,
        fieldPath = ".prefixes",
        reason = "FieldValueInvalid",
        message =
                "spec.security.access.prefixes cannot be combined with Admin or Replicate, which apply to all keys; use a separate rule")
@ValidationRule(
        value = "!has(self.prefix)",
        fieldPath = ".prefix",
        reason = "FieldValueInvalid",
        message = Access.MISSPELLED_PREFIXES)
// In Kubernetes, has() is false for a null. Only the number of fields reveals one.
@ValidationRule(
        value = Access.HAS_PREFIXES + " || !" + Access.ALLOWS_PREFIXES
                + " || size(dyn(self)) <= 1 + (has(self.serviceAccount) ? 1 : 0) + (has(self.user) ? 1 : 0)"
                + " + (has(self.certificate) ? 1 : 0) + (has(self.tokenSha256) ? 1 : 0) + (has(self.prefix) ? 1 : 0)",
        fieldPath = ".prefixes",
        reason = "FieldValueInvalid",
        message = Access.EMPTY_PREFIXES)
public record Access(
        @JsonPropertyDescription(
                "A ServiceAccount as NAMESPACE/NAME, or all ServiceAccounts of a namespace as NAMESPACE/*. Callers send a projected token with the audience kvcluster.io/NAMESPACE/NAME of the cluster.")
        @Nullable @Size(max = 317) @ValidationRule(
                value = "self.matches('" + Access.SERVICE_ACCOUNT + "')",
                reason = "FieldValueInvalid",
                message =
                        "spec.security.access.serviceAccount must be NAMESPACE/NAME or NAMESPACE/*, such as orders/api")
        String serviceAccount,

        @JsonPropertyDescription(
                "Name of the holder of an API token, as shown in errors and the audit log. Requires tokenSha256. It consists of letters, digits and -_.@, and admin is reserved.")
        @Nullable @Size(min = 1, max = 63) @ValidationRule(
                value = "self.matches(r'" + Access.USER + "')",
                reason = "FieldValueInvalid",
                message = "spec.security.access.user " + Access.USER_RULE,
                messageExpression = "'spec.security.access.user is ' + self + ' but " + Access.USER_RULE + "'")
        String user,

        @JsonPropertyDescription("Common name of a client certificate that a CA in clientCa has issued.")
        @Nullable @Size(min = 1, max = 64) String certificate,

        @JsonPropertyDescription(
                "SHA-256 of the user's token in lower-case hex, as printed by kv token new. List two hashes while you rotate the token.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @Size(min = 1, max = 2) List<String> tokenSha256,

        @JsonPropertyDescription(
                "The permissions. Read: get, list and watch. Write: put and delete; conditional writes also need Read. Replicate: the calls of a linked cluster. Admin: everything.")
        @Required
        @Size(min = 1, max = 4) List<Permission> allow,

        @JsonPropertyDescription(
                "Restricts Read and Write to the keys with these prefixes, which are literal and have no wildcards. Omit it for all keys. Not allowed with Admin or Replicate. Each has 1 to 128 bytes.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        // Otherwise the API server drops a null before it validates the rule.
        @io.fabric8.generator.annotation.Nullable @Size(min = 1, max = Access.MAX_PREFIXES) @ValidationRule(
                value = "self.all(prefix, prefix != '' && size(bytes(prefix)) <= " + Access.MAX_PREFIX_BYTES + ")",
                reason = "FieldValueInvalid",
                message =
                        "spec.security.access.prefixes must have 1 to 128 bytes each; omit the field to allow all keys")
        List<String> prefixes,

        @JsonPropertyDescription(
                "Always rejected; use prefixes. The field exists so that kubectl patch cannot drop this misspelling, which would grant all keys.")
        @Nullable List<String> prefix) {
    public static final String MISSPELLED_PREFIXES = "spec.security.access.prefix is not supported; use prefixes";
    public static final String EMPTY_PREFIXES =
            "spec.security.access.prefixes has no items; list at least one prefix, or omit the field to allow all keys";
    /** The name of the user that the operator generates. */
    public static final String ADMIN_USER = "admin";

    /** With {@link #MAX_PREFIX_BYTES}, limits the prefixes of all rules to half of a Secret's 1 MiB. */
    public static final int MAX_PREFIXES = 16;

    public static final int MAX_PREFIX_BYTES = 128;

    public static final String SERVICE_ACCOUNT =
            "^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?/([*]|[a-z0-9]([-.a-z0-9]*[a-z0-9])?)$";
    public static final String USER = "^[A-Za-z0-9][-A-Za-z0-9_.@]*$";
    public static final String SHA_256 = "^[0-9a-f]{64}$";

    static final String USER_RULE =
            "must be a name such as importer: letters, digits and -_.@, starting with a letter or digit";
    static final String HAS_PREFIXES = "(has(self.prefixes) && dyn(self.prefixes) != null)";
    static final String ALLOWS_PREFIXES = "self.allow.all(permission, permission == 'Read' || permission == 'Write')";

    /** A class of operations. */
    public enum Permission {
        @JsonProperty("Read")
        READ,
        @JsonProperty("Write")
        WRITE,
        @JsonProperty("Replicate")
        REPLICATE,
        @JsonProperty("Admin")
        ADMIN
    }

    @SuppressWarnings("ConstantValue") // Lists may be absent from the JSON.
    public Access {
        tokenSha256 = tokenSha256 == null ? List.of() : List.copyOf(tokenSha256);
        allow = allow == null ? List.of() : List.copyOf(allow);
        prefixes = prefixes == null ? List.of() : List.copyOf(prefixes);
    }

    /** Returns an empty list if the rule applies to all keys. Only the schema allows null. */
    @Override
    public List<String> prefixes() {
        return Objects.requireNonNull(prefixes);
    }
}
