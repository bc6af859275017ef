package io.kvcluster.e2e.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SelectionTest {
    private static final Set<Ability> ABILITIES = Set.of(Ability.S3, Ability.NODE_LOSS);
    private final List<String> output = new ArrayList<>();

    @Test
    void printsEachOmittedScenarioWithItsReason() {
        try (Selection selection = new Selection(ABILITIES, List.of("s3"), true, output::add)) {
            assertThat(selection.omit("Backup", Set.of(Ability.NEEDS_S3, Scenario.LENGTHY)))
                    .isEmpty();
            assertThat(selection.omit("Full", Set.of(Ability.NEEDS_S3, Ability.NEEDS_FULL_DISK)))
                    .isPresent();
        }
        assertThat(output)
                .containsExactly(
                        "e2e omitted Full: the target lacks full-disk (set fillDisk and freeDisk in the FAULTS file)");
    }

    @Test
    void aMissingRequiredAbilityFailsTheRun() {
        assertThatThrownBy(() -> new Selection(ABILITIES, List.of("s3", "partition"), true, output::add))
                .hasMessage(
                        "REQUIRE is not met: the target lacks partition (set partition and heal in the FAULTS file)");
    }

    @Test
    void aNamedScenarioIsNeverOmitted() {
        Selection selection = new Selection(ABILITIES, List.of(), false, output::add);
        assertThatThrownBy(() -> selection.omit("Full", Set.of(Ability.NEEDS_FULL_DISK)))
                .hasMessageStartingWith("Full cannot run");
    }

    @Test
    void aMisspelledTagFails() {
        Selection selection = new Selection(ABILITIES, List.of(), true, output::add);
        assertThatThrownBy(() -> selection.omit("Typo", Set.of("needs-s4")))
                .hasMessageContainingAll("'s4'", "node-loss");
    }
}
