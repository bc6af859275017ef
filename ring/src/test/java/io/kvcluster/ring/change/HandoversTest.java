package io.kvcluster.ring.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.LogName;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingJson;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandoversTest {
    private static Ring first(int write, boolean singleLeader, ProtocolLevel level) {
        List<RingChange.NewMember> members = IntStream.range(0, 3)
                .mapToObj(i -> new RingChange.NewMember("kv-" + i, "000000000000000" + (i + 1), 1, "kv-" + i, ""))
                .toList();
        Defaults defaults = Defaults.newBuilder()
                .setConsistency("quorum")
                .setConflictResolution("LastWriterWins")
                .setDurability("Fsync")
                .build();
        return ((RingChange.Created) RingChange.first(new RingChange.InitialRing(
                        "kv",
                        "11111111-1111-4111-8111-111111111111",
                        members,
                        3,
                        2,
                        write,
                        8,
                        defaults,
                        singleLeader,
                        level)))
                .ring();
    }

    /** All members are healthy, and the first ones have the partitions' current logs. */
    private static MemberReports reports(Ring ring, int ready) {
        return new MemberReports(IntStream.range(0, 3)
                .mapToObj(i -> new StoreReport(
                        ring.members().get(i).getStoreId(),
                        1,
                        true,
                        ring.epoch(),
                        0,
                        0,
                        0,
                        List.of(),
                        IntStream.range(0, ring.partitions())
                                .mapToObj(p -> new GroupReport(p, ring.changedEpoch(p), i >= ready))
                                .toList()))
                .toList());
    }

    private static Ring next(Ring ring, int ready) {
        return ((RingMachine.Changed) RingMachine.shareLogs(ring, reports(ring, ready), true)).ring();
    }

    @Test
    void aHandoverEndsOnlyWhenAMajorityHasTheNewLog() {
        Ring joining = next(first(2, false, ProtocolLevel.NEWEST), 0);

        assertThat(joining.logs()).hasSize(9);
        assertThat(RingJson.read(RingJson.write(joining.table()))).isEqualTo(new RingCheck.Valid(joining));
        assertThat(RingMachine.shareLogs(joining, reports(joining, 1), true)).isInstanceOf(RingMachine.Waiting.class);
        Ring shared = next(joining, 2);
        assertThat(shared.logs()).containsExactly(new LogName(0, true, 2));
        assertThat(RingMachine.shareLogs(shared, reports(shared, 3), true)).isInstanceOf(RingMachine.Settled.class);
    }

    @Test
    void noLogIsSharedWithoutRaftBeforeTheUpgradeOrWithAnotherCommitQuorum() {
        Ring unused = first(2, false, ProtocolLevel.NEWEST);

        assertThat(RingMachine.shareLogs(unused, reports(unused, 3), false)).isInstanceOf(RingMachine.Settled.class);
        assertThat(List.of(
                        first(2, false, ProtocolLevel.OLDEST),
                        first(1, true, ProtocolLevel.NEWEST),
                        first(3, true, ProtocolLevel.NEWEST)))
                .allMatch(ring -> RingMachine.shareLogs(ring, reports(ring, 3), true) instanceof RingMachine.Settled);
    }

    @Test
    void thePartitionsOfASharedLogMustBeAlike() {
        Ring shared = RingChange.withSharedLogs(first(2, false, ProtocolLevel.NEWEST));

        assertThat(RingChange.next(
                        shared, table -> table.getPartitionsBuilder(3).setWrite(3)))
                .isInstanceOfSatisfying(
                        RingCheck.Invalid.class,
                        invalid -> assertThat(invalid.message()).contains("partitions[3].log", "quorums"));
    }
}
