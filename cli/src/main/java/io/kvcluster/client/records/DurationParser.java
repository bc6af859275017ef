package io.kvcluster.client.records;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses durations such as {@code 500ms}, {@code 1h30m} and {@code 1.5d}. The CRDs have the same syntax. */
public final class DurationParser {
    private static final Pattern TEXT = Pattern.compile(Stream.of("w", "d", "h", "m", "s", "ms")
            .map(unit -> "(?:([0-9]{1,9}(?:[.][0-9]+)?)" + unit + ")?")
            .collect(Collectors.joining()));
    private static final List<Integer> UNIT_MILLIS = List.of(604_800_000, 86_400_000, 3_600_000, 60_000, 1_000, 1);

    private DurationParser() {}

    /**
     * Rounds to milliseconds.
     *
     * @throws IllegalArgumentException unless the text consists of numbers with units, in descending order
     */
    public static Duration parse(String text) {
        Matcher matcher = TEXT.matcher(text);
        if (text.isEmpty() || !matcher.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a duration such as 500ms, 5s, 2m, 1h30m or 7d");
        }
        double millis = 0;
        for (int i = 0; i < UNIT_MILLIS.size(); i++) {
            String number = matcher.group(i + 1);
            if (number != null) {
                millis += Double.parseDouble(number) * UNIT_MILLIS.get(i);
            }
        }
        return Duration.ofMillis(Math.round(millis));
    }
}
