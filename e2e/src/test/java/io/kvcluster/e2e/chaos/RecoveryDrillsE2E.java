package io.kvcluster.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The recovery drills of the chaos suite, without its main run. */
@Scenario
@Tag("chaos")
@Tag(Ability.NEEDS_DISK_FAULTS)
final class RecoveryDrillsE2E {
    private final Target target;

    RecoveryDrillsE2E(Target target) {
        this.target = target;
    }

    @Test
    void serviceReturnsAfterEveryFault() {
        assertThat(RecoveryDrills.run(target, RecoveryDrills.selected(target), Settings.number("chaos.seed", 1)))
                .isNotEmpty()
                .flatExtracting(Drill.Result::violations)
                .isEmpty();
    }
}
