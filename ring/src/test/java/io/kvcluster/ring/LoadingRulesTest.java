package io.kvcluster.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.ring.Loading;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.change.RingChange;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class LoadingRulesTest {
    private static final String PLAN = "a".repeat(64);

    private static RingChange.Result first(String plan, boolean singleLeader) {
        return RingChange.firstLoading(
                new RingChange.InitialRing(
                        "demo",
                        Rings.CLUSTER_ID,
                        List.of(new RingChange.NewMember("demo-0", "0123456789abcdef", 1, "demo-0", "")),
                        1,
                        1,
                        1,
                        8,
                        Rings.defaults(),
                        singleLeader,
                        ProtocolLevel.NEWEST),
                plan);
    }

    private static Ring loading() {
        return ((RingChange.Created) first(PLAN, false)).ring();
    }

    private static Ring next(Ring ring, Consumer<RingTable.Builder> edit) {
        return ((RingCheck.Valid) RingChange.next(ring, edit)).ring();
    }

    @Test
    void laterRingsKeepLoadingUntilOneClearsIt() {
        Ring kept = next(loading(), _ -> {});
        Ring cleared = next(kept, RingTable.Builder::clearLoading);

        assertThat(kept.isLoading()).isTrue();
        assertThat(RingJson.write(kept.table())).contains("\"loading\": {\"planSha256\": \"" + PLAN + "\"}");
        assertThat(RingJson.write(cleared.table())).doesNotContain("loading");
        assertThat(EpochRule.evaluate(loading(), kept)).isInstanceOf(EpochRule.Accept.class);
        assertThat(EpochRule.evaluate(kept, cleared)).isInstanceOf(EpochRule.Accept.class);
    }

    @Test
    void aNodeRefusesToLoadASecondPlanOrToLoadAgain() {
        Loading other = Loading.newBuilder().setPlanSha256("b".repeat(64)).build();
        Ring cleared = next(loading(), RingTable.Builder::clearLoading);

        assertThat(EpochRule.evaluate(loading(), next(loading(), table -> table.setLoading(other))))
                .isInstanceOf(EpochRule.Incompatible.class);
        assertThat(EpochRule.evaluate(
                        cleared,
                        next(
                                cleared,
                                table -> table.setLoading(loading().table().getLoading()))))
                .isInstanceOf(EpochRule.Incompatible.class);
    }

    @Test
    void aLoadingRingIsLeaderlessAndNamesItsPlan() {
        assertThat(((RingChange.Refused) first(PLAN, true)).problems())
                .singleElement()
                .asString()
                .contains("must be LEADERLESS");
        assertThat(((RingChange.Refused) first("x", false)).problems())
                .singleElement()
                .asString()
                .contains("loading.planSha256");
    }
}
