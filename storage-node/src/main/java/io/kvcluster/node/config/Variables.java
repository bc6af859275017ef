package io.kvcluster.node.config;

import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.security.AllowedHosts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads environment variables and collects their problems. An invalid value is replaced by its default. */
final class Variables {
    private static final Pattern ORIGIN = Pattern.compile("https?://[^/\\s?#]+");
    private static final Pattern DNS_NAME = Pattern.compile("[a-z0-9]([-a-z0-9.]*[a-z0-9])?");

    private final Map<String, String> environment;
    private final List<String> problems = new ArrayList<>();

    Variables(Map<String, String> environment) {
        this.environment = new HashMap<>(environment);
    }

    /** Gives these values to the variables that are not set. */
    void useDefaults(Map<String, String> defaults) {
        defaults.forEach((variable, value) -> environment.put(variable, text(variable, value)));
    }

    List<String> problems() {
        return problems;
    }

    void reject(String variable, String rule) {
        problems.add(variable + " is \"" + text(variable, "") + "\": " + rule);
    }

    /** For a value that must not be logged. */
    void rejectUnquoted(String variable, String rule) {
        problems.add(variable + " is invalid: " + rule);
    }

    boolean flag(String variable, boolean absent) {
        String value = text(variable, Boolean.toString(absent));
        if (!value.equals("true") && !value.equals("false")) {
            reject(variable, "it must be true or false");
        }
        return value.equals("true");
    }

    boolean isSet(String variable) {
        return !text(variable, "").isEmpty();
    }

    String text(String variable, String absent) {
        String value = environment.get(variable);
        return value == null || value.isBlank() ? absent : value.strip();
    }

    String name(String variable) {
        String value = text(variable, "");
        if (value.isEmpty()) {
            problems.add(variable + " is not set: it is required");
        } else if (value.length() > 253 || !DNS_NAME.matcher(value).matches()) {
            problems.add(
                    variable + " is \"" + value + "\": it must be a DNS name of at most 253 lower-case characters");
        }
        return value;
    }

    @Nullable Path path(String variable) {
        String value = text(variable, "");
        return value.isEmpty() ? null : Path.of(value);
    }

    int number(String variable, int absent, int min, int max) {
        return (int) longNumber(variable, absent, min, max);
    }

    long longNumber(String variable, long absent, long min, long max) {
        String value = text(variable, Long.toString(absent));
        try {
            long number = Long.parseLong(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // reported below, like a value that is out of range
        }
        problems.add(variable + " is \"" + value + "\": it must be a whole number from " + min + " to " + max);
        return absent;
    }

    Duration millis(String variable, Duration absent, Duration min, Duration max) {
        return Duration.ofMillis(longNumber(variable, absent.toMillis(), min.toMillis(), max.toMillis()));
    }

    Set<String> origins() {
        Set<String> origins = new LinkedHashSet<>();
        for (String origin :
                text("KV_ALLOWED_ORIGINS", "").toLowerCase(Locale.ROOT).split("[,\\s]+")) {
            if (origin.equals("*") || ORIGIN.matcher(origin).matches()) {
                origins.add(origin);
            } else if (!origin.isEmpty()) {
                problems.add("KV_ALLOWED_ORIGINS contains \"" + origin
                        + "\": it must be *, or origins such as https://shop.example:8443, separated by commas");
            }
        }
        return origins;
    }

    AllowedHosts hosts() {
        try {
            return AllowedHosts.parse(text(AllowedHosts.VARIABLE, ""));
        } catch (IllegalArgumentException invalid) {
            problems.add(String.valueOf(invalid.getMessage()));
            return AllowedHosts.DEFAULT;
        }
    }

    int partitions() {
        int partitions = number("KV_PARTITIONS", 64, 8, 1024);
        if (Integer.bitCount(partitions) != 1) {
            problems.add("KV_PARTITIONS is \"" + partitions + "\": it must be a power of two from 8 to 1024");
        }
        return partitions;
    }

    Durability durability() {
        try {
            return Durability.parse(text("KV_DURABILITY", "Fsync"));
        } catch (IllegalArgumentException wrong) {
            problems.add("KV_DURABILITY is invalid: " + wrong.getMessage());
            return new Durability.Fsync();
        }
    }
}
