package io.kvcluster.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

class PropertyRunnerTest {
    private final List<Long> seen = new ArrayList<>();

    @Test
    void aFailureNamesTheSeedAndTheSeedReplaysIt() {
        Throwable failure = catchThrowable(() -> run("failsSometimes", Map.of()));
        long input = seen.getLast();
        String seed = failure.getMessage().split(" ")[4];

        assertThat(seen).hasSizeGreaterThan(1);
        assertThat(failure)
                .hasMessageContaining("JAVA_TOOL_OPTIONS=-Dproperty.replay=" + seed
                        + " make test-unit MODULE=ring TEST=PropertyRunnerTest#failsSometimes\n")
                .hasRootCauseMessage("input " + input);
        assertThatThrownBy(() -> run("failsSometimes", Map.of("property.replay", seed)))
                .hasMessage(failure.getMessage());
        assertThat(seen).containsExactly(input);
    }

    @Test
    void onlyTheSettingsChangeTheTries() {
        List<Long> usual = run("passes", Map.of());

        assertThat(usual).hasSize(1000).isEqualTo(run("passes", Map.of()));
        assertThat(run("passes", Map.of("property.seed", "1"))).hasSize(1000).isNotEqualTo(usual);
        assertThat(run("passes", Map.of("property.maxTries", "20"))).isEqualTo(usual.subList(0, 20));
        assertThatThrownBy(() -> run("passes", Map.of("property.maxTries", "0")))
                .hasMessage("property.maxTries is 0, but must be at least 1");
    }

    @Test
    void inputsIncludeEdgeCasesAndSmallValues() {
        assertThat(run("passes", Map.of()))
                .contains(Long.MIN_VALUE, -1L, 0L, 1L, Long.MAX_VALUE)
                .anyMatch(input -> input > 2 && input < 1000);
    }

    @Test
    void aPropertyThatDiscardsNearlyAllTriesFails() {
        assertThatThrownBy(() -> run("discardsMost", Map.of()))
                .hasMessageMatching("discardsMost discarded \\d+ of 1000 tries.*");
    }

    @Property
    void inputsStayWithinTheirBounds(Inputs inputs) {
        long one = inputs.anyLong();
        long other = inputs.anyLong();
        long min = Math.min(one, other);
        long max = Math.max(one, other);

        assertThat(inputs.longBetween(min, max)).isBetween(min, max);
    }

    void passes(Inputs inputs) {
        seen.add(inputs.anyLong());
    }

    void failsSometimes(Inputs inputs) {
        seen.add(inputs.random().nextLong());
        if (seen.getLast() % 50 == 0) {
            throw new IllegalStateException("input " + seen.getLast());
        }
    }

    void discardsMost(Inputs inputs) {
        assumeTrue(inputs.random().nextInt(20) == 0);
    }

    private List<Long> run(String method, Map<String, String> settings) {
        Properties properties = new Properties();
        properties.putAll(settings);
        seen.clear();
        PropertyRunner.run(
                this,
                ReflectionSupport.findMethod(getClass(), method, Inputs.class).orElseThrow(),
                1000,
                properties);
        return List.copyOf(seen);
    }
}
