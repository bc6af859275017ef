package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ContentsCheckerTest {
    private static final long LATER = 2 * ContentsChecker.LATE_WRITE.toNanos();
    private static final LinkWrite FIRST = write("first", 10, 0);
    private static final LinkWrite SECOND = write("second", 20, LATER);
    private static final Map<String, Stored> ABSENT = Map.of();

    @Test
    void theLatestAcknowledgedWriteMustBePresentWithItsVersion() {
        assertThat(check(holds("second", 20), FIRST, SECOND)).isEmpty();
        assertThat(check(holds("second", 21), FIRST, SECOND)).hasSize(1);
        assertThat(check(holds("first", 10), FIRST, SECOND)).hasSize(1);
        assertThat(check(ABSENT, FIRST, SECOND)).hasSize(1);
    }

    @Test
    void aDeleteMustNotBeUndone() {
        LinkWrite delete = write(null, 15, 1);
        assertThat(check(ABSENT, FIRST, delete)).isEmpty();
        assertThat(check(holds("first", 10), FIRST, delete)).hasSize(1);
        assertThat(check(ABSENT, FIRST, delete, SECOND)).hasSize(1);
    }

    @Test
    void anUnknownWriteMayOnlySupersedeEarlierOnes() {
        assertThat(check(holds("unknown", 15), FIRST, write("unknown", 0, 1))).isEmpty();
        assertThat(check(holds("unknown", 15), write("unknown", 0, 1), SECOND)).hasSize(1);
        assertThat(check(ABSENT, FIRST, write(null, 0, 1))).isEmpty();
        assertThat(check(ABSENT, write(null, 0, 1), SECOND)).hasSize(1);
    }

    @Test
    void aValueThatNoClientWroteIsReported() {
        assertThat(check(holds("invented", 30))).hasSize(1);
    }

    @Test
    void onlyRequiredWritesMustBePresent() {
        List<LinkWrite> history = List.of(FIRST, SECOND);
        assertThat(ContentsChecker.violations(history, FIRST::equals, holds("first", 10)))
                .isEmpty();
        assertThat(ContentsChecker.violations(history, FIRST::equals, holds("second", 20)))
                .isEmpty();
        assertThat(ContentsChecker.violations(history, FIRST::equals, ABSENT)).hasSize(1);
    }

    private static LinkWrite write(@Nullable String value, long version, long nanos) {
        return new LinkWrite("key", value, false, version, nanos, nanos);
    }

    private static Map<String, Stored> holds(String value, long version) {
        return Map.of("key", new Stored(value, version));
    }

    private static List<String> check(Map<String, Stored> contents, LinkWrite... history) {
        return ContentsChecker.violations(List.of(history), _ -> true, contents);
    }
}
