package io.kvcluster.operator.resources;

import io.kvcluster.ring.DurationText;
import java.time.Duration;
import java.util.Optional;

/** Parses the durations of specs and settings. */
public final class Durations {
    private Durations() {}

    /** Returns empty unless the text is a positive {@link DurationText}. */
    public static Optional<Duration> parse(String text) {
        return DurationText.parse(text).filter(Duration::isPositive);
    }
}
