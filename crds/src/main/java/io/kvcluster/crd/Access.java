package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A rule that grants permissions to one identity. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
@ValidationRule(
        value = "(has(self.serviceAccount) ? 1 : 0) + (has(self.user) ? 1 : 0) + (has(self.certificate) ? 1 : 0) == 1",
        reason = "FieldValueInvalid",
        message = "spec.security.access needs exactly one of serviceAccount, user and certificate in each rule")
@ValidationRule(
        value = "(has(self.tokenSha256) ? 1 : 0) + (has(self.secret) ? 1 : 0) == (has(self.user) ? 1 : 0)",
        fieldPath = ".tokenSha256",
        reason = "FieldValueInvalid",
        message = Access.NEEDS_TOKEN)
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
        value = "!has(self.prefixes) || !('Admin' in self.allow || 'Replicate' in self.allow)",
        fieldPath = ".prefixes",
        reason = "FieldValueInvalid",
        message =
                "spec.security.access.prefixes cannot be combined with Admin or Replicate, which apply to all keys; use a separate rule")
@ValidationRule(
        value = "!has(self.prefixes) || !has(self.allKeys) || !self.allKeys",
        fieldPath = ".allKeys",
        reason = "FieldValueInvalid",
        message = Access.TWO_SCOPES)
@ValidationRule(
        value = "!has(self.prefix)",
        fieldPath = ".prefix",
        reason = "FieldValueInvalid",
        message = Access.MISSPELLED_PREFIXES)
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
                "Name of the holder of an API token, as shown in errors and the audit log. Requires secret or tokenSha256. It consists of letters, digits and -_.@, and admin is reserved.")
        @Nullable @Size(min = 1, max = 63) @ValidationRule(
                value = "self.matches(r'" + Access.USER + "')",
                reason = "FieldValueInvalid",
                message = "spec.security.access.user " + Access.USER_RULE,
                messageExpression = "'spec.security.access.user is ' + self + ' but " + Access.USER_RULE + "'")
        String user,

        @JsonPropertyDescription("Common name of a client certificate that a CA in clientCa has issued.")
        @Nullable @Size(min = 1, max = 64) String certificate,

        @JsonPropertyDescription(
                "Name of a Secret in the cluster's namespace whose key token is the user's token. If the Secret does not exist, the operator creates it with a new token, the CA and the cluster's addresses. Otherwise the operator follows its token.")
        @Nullable @Size(min = 1, max = 253) @TextFormat(regex = Security.OBJECT_NAME, mustBe = "a Secret name such as orders-kv: " + Security.NAME_SYNTAX)
        String secret,

        @JsonPropertyDescription(
                "SHA-256 of the user's token in lower-case hex, as printed by kv token new. List two hashes while you rotate the token.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @Size(min = 1, max = 2) List<String> tokenSha256,

        @JsonPropertyDescription(
                "The permissions. Read: get, list and watch. Write: put and delete; conditional writes also need Read. Script: Lua scripts on the Redis port. Undo: kv undo of the keys that the identity may also read and write. Replicate: the calls of a linked cluster. Admin: everything except Script.")
        @Required
        @Size(min = 1, max = 6) List<Permission> allow,

        @JsonPropertyDescription(
                "Restricts Read, Write and Undo to the keys with these prefixes, which are literal and have no wildcards. A rule with Read or Write needs either prefixes or allKeys. Not allowed with Admin or Replicate. Each has 1 to 128 bytes.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @Size(min = 1, max = Access.MAX_PREFIXES) @ValidationRule(
                value = "self.all(prefix, prefix != '' && size(bytes(prefix)) <= " + Access.MAX_PREFIX_BYTES + ")",
                reason = "FieldValueInvalid",
                message = "spec.security.access.prefixes must have 1 to 128 bytes each; use allKeys to allow all keys")
        List<String> prefixes,

        @JsonPropertyDescription("If true, Read and Write apply to all keys. Not allowed with prefixes.") @Nullable Boolean allKeys,

        @JsonPropertyDescription("Always rejected; use prefixes.") @Nullable List<String> prefix) {
    public static final String MISSPELLED_PREFIXES = "spec.security.access.prefix is not supported; use prefixes";
    public static final String NEEDS_TOKEN =
            "spec.security.access.tokenSha256 or secret is required with user, but not both, and neither is allowed without user";
    public static final String NEEDS_SCOPE =
            "spec.security.access needs prefixes or allKeys: true in each rule with Read or Write";
    public static final String TWO_SCOPES = "spec.security.access.allKeys cannot be combined with prefixes";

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

    /** In CEL, whether no rule of a list {@link #lacksScope}. */
    static final String ALL_HAVE_SCOPE = ".all(rule, has(rule.prefixes) || has(rule.allKeys) && rule.allKeys"
            + " || !('Read' in rule.allow || 'Write' in rule.allow))";

    /** A class of operations. */
    public enum Permission {
        @JsonProperty("Read")
        READ,
        @JsonProperty("Write")
        WRITE,
        @JsonProperty("Script")
        SCRIPT,
        @JsonProperty("Replicate")
        REPLICATE,
        @JsonProperty("Admin")
        ADMIN,
        @JsonProperty("Undo")
        UNDO
    }

    @SuppressWarnings("ConstantValue") // Lists may be absent from the JSON.
    public Access {
        tokenSha256 = tokenSha256 == null ? List.of() : List.copyOf(tokenSha256);
        allow = allow == null ? List.of() : List.copyOf(allow);
        prefixes = prefixes == null ? List.of() : List.copyOf(prefixes);
    }

    /** Returns whether the rule allows Read or Write without saying on which keys. */
    public boolean lacksScope() {
        return prefixes.isEmpty()
                && !Boolean.TRUE.equals(allKeys)
                && (allow.contains(Permission.READ) || allow.contains(Permission.WRITE));
    }
}
