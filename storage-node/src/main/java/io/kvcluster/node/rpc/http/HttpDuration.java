package io.kvcluster.node.rpc.http;

import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations in URLs and JSON: {@code 250ms}, {@code 2s}, {@code 5m}, {@code 12h}, {@code 7d}. */
final class HttpDuration {
    static final String FORM = "an integer with the unit ms, s, m, h or d, e.g. 2s";

    private static final Pattern PATTERN = Pattern.compile("(\\d{1,10})(ms|s|m|h|d)");

    private HttpDuration() {}

    /** Returns empty if the text is not a duration. Cannot overflow: a 10-digit number of days is below 2^63 ms. */
    static OptionalLong millis(String text) {
        Matcher matcher = PATTERN.matcher(text);
        if (!matcher.matches()) {
            return OptionalLong.empty();
        }
        long unit = switch (matcher.group(2)) {
            case "ms" -> 1;
            case "s" -> 1_000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            default -> 86_400_000;
        };
        return OptionalLong.of(Math.multiplyExact(Long.parseLong(matcher.group(1)), unit));
    }
}
