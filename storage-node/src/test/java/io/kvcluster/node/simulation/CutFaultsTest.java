package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.kvcluster.node.PlantedFault;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each rule of ADR 65 is needed: without it, a script of {@link CutRulesTest} finds a restore with a hole. */
@Tag("tier2")
@Tag("backup")
class CutFaultsTest {
    static Stream<Arguments> faults() {
        return Stream.of(
                fault(
                        PlantedFault.RESTORE_FROM_ROUNDS,
                        () -> new CutRulesTest().aRestoreHasTheLastStateOfEachHotKeyBeforeItsTime()),
                fault(
                        PlantedFault.CUT_LACKS_REPLACED_STATES,
                        () -> new CutRulesTest().aRestoreHasTheLastStateOfEachHotKeyBeforeItsTime()),
                fault(
                        PlantedFault.ARCHIVE_LACKS_DELETED_VALUE,
                        () -> new CutRulesTest().aValueThatIsDeletedAtOnceIsArchived()),
                fault(
                        PlantedFault.ARCHIVE_LACKS_DELETED_ENTRY,
                        () -> new CutRulesTest().aValueThatIsDeletedAtOnceIsArchived()),
                fault(
                        PlantedFault.WRITE_IGNORES_BARRIER,
                        () -> new CutRulesTest().aWriteWaitsForALeaderThatHearsLate()),
                fault(
                        PlantedFault.BARRIER_IGNORES_MAJORITIES,
                        () -> new CutRulesTest().aWriteWaitsForReplicasThatShareNoneWithIt()),
                fault(
                        PlantedFault.BARRIER_IGNORES_LEADERS,
                        () -> new CutRulesTest().aWriteWaitsForALeaderThatHearsLate()),
                fault(
                        PlantedFault.SPOILED_TIME_IS_A_CUT,
                        () -> new CutRulesTest().aTimeForWhichAWriteCouldNotWaitIsNoCut()));
    }

    private static Arguments fault(PlantedFault fault, ThrowingCallable script) {
        return arguments(fault, script);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void theScriptDetectsTheFault(PlantedFault fault, ThrowingCallable script) {
        assertThat(fault.apply(() -> catchThrowable(script)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("[" + CutRulesTest.ORDER + "]");
    }
}
