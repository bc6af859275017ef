package io.kvcluster.client.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PastTimeTest {
    private static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");

    @ParameterizedTest
    @CsvSource({
        "10 minutes ago, 600",
        "10m, 600",
        "-10m, 600",
        "10 Min Ago, 600",
        "an hour ago, 3600",
        "1 hour 30 mins ago, 5400",
        "1.5h ago, 5400",
        "30 seconds ago, 30",
        "2000ms ago, 2",
        "2 days ago, 172800",
        "a week ago, 604800",
        "2026-05-01T11:00:00Z, 3600",
        "2026-05-01 13:00:00+02:00, 3600"
    })
    void timesAndAgesAreAccepted(String text, long secondsAgo) {
        assertThat(PastTime.parse(text, NOW)).isEqualTo(NOW.minusSeconds(secondsAgo));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10", "ago", "1 0m", "2 months ago", "in 10 minutes", "2026-05-01T11:00:00", "10:30"})
    void otherTextIsRejectedWithExamples(String text) {
        assertThatThrownBy(() -> PastTime.parse(text, NOW))
                .hasMessageContainingAll("--time is '" + text + "'", "10 minutes ago");
    }
}
