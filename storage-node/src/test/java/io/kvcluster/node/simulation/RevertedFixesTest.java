package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.node.PlantedFault;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each scripted regression test must fail when its fix is reverted. */
@Tag("slow")
class RevertedFixesTest {
    @Test
    void aMoveThatIgnoresAnIncompleteReplica() {
        assertFails(
                PlantedFault.MOVE_IGNORES_INCOMPLETE_REPLICA,
                () -> new MoveWaitsForLostEntriesTest().aPartitionDoesNotLeaveTheOnlyReplicaWithACommittedEntry());
    }

    @Test
    void aPromotionWithoutATimestamp() {
        assertFails(
                PlantedFault.PROMOTE_ABSENT_KEY_WITHOUT_TIMESTAMP,
                () -> new StalePromotionRecordTest().thePromotionOfAnAbsentKeyDoesNotReplaceALaterWrite());
    }

    @Test
    void aDeletedValueBehindAFence() {
        assertFails(
                PlantedFault.KEEP_DELETED_VALUE_BEHIND_FENCE,
                () -> new FencedResurrectionTest().theValueStaysDeletedIfTheDamagedReplicaIsFenced());
    }

    @Test
    void anIncompleteReplicaThatDoesNotWakeItsGroup() {
        assertFails(
                PlantedFault.LEAVE_DORMANT_REPLICAS_ASLEEP,
                () -> new IncompleteReplicaWakesGroupTest().theReplicaBecomesCompleteWithoutAnyClientRequest());
    }

    private static void assertFails(PlantedFault fault, ThrowingCallable test) {
        Throwable failure = fault.apply(() -> catchThrowable(test));
        assertThat(failure).isInstanceOf(AssertionError.class);
    }
}
