package io.kvcluster.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.change.ForcedRecovery;
import io.kvcluster.ring.change.RingChange;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The rules for {@code RingTable.recovery}, within one ring and from one ring to the next. */
class RecoveryRulesTest {
    private static final String SECOND = "0000000000000002";
    private static final String THIRD = "0000000000000003";

    private final Ring recovered = valid(ForcedRecovery.apply(Rings.ring(), Set.of(SECOND, THIRD)));

    @Test
    void aRecoveredRingSurvivesItsJsonForm() {
        assertThat(RingJson.read(RingJson.write(recovered.table()))).isEqualTo(new RingCheck.Valid(recovered));
    }

    @Test
    void anInvalidRecordIsRefused() {
        assertRefused(
                table -> table.getRecoveryBuilder().setEpoch(3), "recovery.epoch is 3, but must be in 2..epoch (2)");
        assertRefused(
                table -> table.getRecoveryBuilder().setEpoch(0), "recovery.epoch is 0, but must be in 2..epoch (2)");
        assertRefused(
                table -> table.getRecoveryBuilder().addExcludedStores("x"),
                "recovery.excludedStores[2] is x, but must be 16 lower-case hex digits");
        assertRefused(
                table -> table.getRecoveryBuilder().addExcludedStores(THIRD),
                "recovery.excludedStores[2] is " + THIRD + ", but must be greater than the previous entry");
        assertRefused(
                table -> table.getMembersBuilder(1).setDiskGone(false).setState(MemberState.JOINING),
                "members[1].diskGone is false, but must be true, because a forced recovery excluded store " + SECOND);
        assertRefused(
                table -> table.getPartitionsBuilder(5).setChangedEpoch(1),
                "partitions[5].changedEpoch is 1, but must be at least recovery.epoch (2)");
    }

    @Test
    void aLaterRingKeepsTheRecordOrExtendsItByANewRecovery() {
        assertThat(evaluateNext(_ -> {})).isEqualTo(new EpochRule.Accept());
        assertThat(EpochRule.evaluate(recovered, valid(ForcedRecovery.apply(recovered, Set.of("0000000000000001")))))
                .isEqualTo(new EpochRule.Accept());

        assertThat(evaluateNext(RingTable.Builder::clearRecovery)).isInstanceOf(EpochRule.Incompatible.class);
        assertThat(evaluateNext(table -> table.getRecoveryBuilder().clearExcludedStores()))
                .isInstanceOf(EpochRule.Incompatible.class);
        assertThat(evaluateNext(table -> table.getRecoveryBuilder()
                        .setEpoch(3)
                        .clearExcludedStores()
                        .addExcludedStores(THIRD)))
                .isEqualTo(new EpochRule.Incompatible(
                        "store " + SECOND + " is no longer excluded, but an exclusion is permanent"));
    }

    private EpochRule.Verdict evaluateNext(Consumer<RingTable.Builder> edit) {
        return EpochRule.evaluate(recovered, valid(RingChange.next(recovered, edit)));
    }

    private void assertRefused(Consumer<RingTable.Builder> edit, String problem) {
        RingTable.Builder table = recovered.table().toBuilder();
        edit.accept(table);
        Rings.assertRefused(table, problem);
    }

    private static Ring valid(RingCheck check) {
        return ((RingCheck.Valid) check).ring();
    }
}
