package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.TxnRulesTest.OUTCOME;
import static io.kvcluster.node.simulation.TxnRulesTest.STORED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.node.PlantedFault;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each script of {@link TxnRulesTest} must fail, at the expected assertion, when its rule is removed. */
@Tag("lengthy")
class TxnFaultsTest {
    static Stream<Arguments> faults() {
        return Stream.of(
                fault(
                        PlantedFault.TXN_IGNORES_UNCOMMITTED_ENTRY,
                        TxnRulesTest::aFailureWaitsForTheEntryThatItRead,
                        OUTCOME),
                fault(
                        PlantedFault.TXN_RESPONDS_IN_ANY_TERM,
                        TxnRulesTest::aFailureIsNotReportedIfTheEntryThatItReadIsReplaced,
                        OUTCOME),
                fault(PlantedFault.TXN_SKIPS_READ_INDEX, TxnRulesTest::anIsolatedLeaderReportsNoFailure, OUTCOME),
                fault(
                        PlantedFault.TXN_KEEPS_EXPIRED_VALUE,
                        TxnRulesTest::aFailedConditionDeletesAnExpiredValue,
                        STORED),
                fault(
                        PlantedFault.TXN_USES_OUTDATED_VALUE,
                        TxnRulesTest::concurrentIncrementsOfAValueOnDiskCountOnceAndShareFsyncs,
                        OUTCOME));
    }

    private static Arguments fault(PlantedFault fault, Consumer<TxnRulesTest> script, String assertion) {
        return Arguments.of(fault, script, assertion);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void theScriptDetectsTheFault(PlantedFault fault, Consumer<TxnRulesTest> script, String assertion) {
        Throwable failure = fault.apply(() -> catchThrowable(() -> script.accept(new TxnRulesTest())));

        assertThat(failure).isInstanceOf(AssertionError.class).hasMessageContaining("[" + assertion + "]");
    }
}
