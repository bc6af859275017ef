package io.kvcluster.kubeapi.kind;

import io.kvcluster.kubeapi.error.FieldError;
import java.util.Optional;
import java.util.regex.Pattern;

/** Object name formats, each with the validation message of kube-apiserver. */
public enum NameFormat {
    /** RFC 1123 subdomain, used by most kinds. */
    SUBDOMAIN(
            NameFormat.SUBDOMAIN_PATTERN,
            NameFormat.MAX_LENGTH,
            "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or"
                    + " '.', and must start and end with an alphanumeric character (e.g."
                    + " 'example.com', regex used for validation is '" + NameFormat.SUBDOMAIN_PATTERN + "')"),
    /** RFC 1123 label. */
    LABEL(
            "[a-z0-9]([-a-z0-9]*[a-z0-9])?",
            63,
            "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and"
                    + " must start and end with an alphanumeric character (e.g. 'my-name',  or"
                    + " '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')"),
    /** RFC 1035 label, used by Services. */
    DNS_LABEL(
            "[a-z]([-a-z0-9]*[a-z0-9])?",
            63,
            "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an"
                    + " alphabetic character, and end with an alphanumeric character (e.g. 'my-name', "
                    + " or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')"),
    /** Any path segment, such as {@code system:node}. */
    PATH_SEGMENT("(?s).*", NameFormat.MAX_LENGTH, "");

    /** Also used for the prefix of a label key. */
    public static final String SUBDOMAIN_PATTERN = "[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*";

    private static final int MAX_LENGTH = 253;

    private final Pattern pattern;
    private final int maxLength;
    private final String errorMessage;

    NameFormat(String pattern, int maxLength, String errorMessage) {
        this.pattern = Pattern.compile(pattern);
        this.maxLength = maxLength;
        this.errorMessage = errorMessage;
    }

    /** Returns the validation error of a name, or empty if the name is valid. */
    public Optional<FieldError> check(String name) {
        boolean tooLong = name.length() > maxLength;
        if (!tooLong && pattern.matcher(name).matches()) {
            return Optional.empty();
        }
        return Optional.of(FieldError.invalid(
                "metadata.name",
                "\"" + name + "\"",
                tooLong && maxLength == MAX_LENGTH
                        ? "must be no more than " + MAX_LENGTH + " characters"
                        : errorMessage));
    }
}
