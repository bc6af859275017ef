package io.kvcluster.node.wire;

import io.kvcluster.node.command.Reason;

/**
 * Describes a request that was rejected before execution.
 *
 * @param field the invalid field, as the client spells it; empty if the error concerns the whole request
 * @param value the received value, truncated to {@link #VALUE_CHARACTERS}; empty if absent
 * @param limit the violated rule, such as a range, a format or the allowed values; may be empty
 * @param message a human-readable sentence that names the field, the value and the rule
 */
public record InvalidRequest(Reason reason, String field, String value, String limit, String message) {
    /** Longer values are truncated, because gRPC sends errors in headers. */
    public static final int VALUE_CHARACTERS = 64;

    public InvalidRequest {
        value = shorten(value);
    }

    /** Makes client input safe to print: replaces control characters with '?' and truncates long text. */
    public static String shorten(String text) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < text.length() && out.length() < VALUE_CHARACTERS; i++) {
            char c = text.charAt(i);
            out.append(isSafeToPrint(c) ? c : '?');
        }
        return text.length() > VALUE_CHARACTERS ? out.substring(0, VALUE_CHARACTERS - 3) + "..." : out.toString();
    }

    /**
     * Returns false for line breaks, terminal controls and bidirectional overrides, which could be used to forge log
     * lines.
     */
    private static boolean isSafeToPrint(char c) {
        return c != '�'
                && switch (Character.getType(c)) {
                    case Character.CONTROL,
                            Character.FORMAT,
                            Character.LINE_SEPARATOR,
                            Character.PARAGRAPH_SEPARATOR,
                            Character.SURROGATE -> false;
                    default -> true;
                };
    }

    /** Wraps this error in an exception. */
    public InvalidRequestException toException() {
        return new InvalidRequestException(this);
    }
}
