package io.kvcluster.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.membership.TestRings;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.MemberIndexes;
import io.kvcluster.ring.Ring;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TimestampSuffixTest {
    private @Nullable Ring ring;
    private final TimestampSuffix suffix = new TimestampSuffix(() -> ring, TestRings.storeId("b"));

    private static Ring withIndex(int index) {
        RingTable first = TestRings.first("a", "b");
        RingTable.Builder table = TestRings.nextBuilder(first);
        table.setMembers(1, first.getMembers(1).toBuilder().setIndex(index));
        for (int p = 0; p < table.getPartitionsCount(); p++) {
            table.setPartitions(
                    p,
                    first.getPartitions(p).toBuilder()
                            .clearReplicas()
                            .addReplicas(0)
                            .addReplicas(index));
        }
        return Ring.require(TestRings.withHash(table));
    }

    @Test
    void suffixFollowsMemberIndexInCurrentRing() {
        assertThat(suffix.current()).isEmpty();
        ring = withIndex(1);
        assertThat(suffix.current()).hasValue(1);
        ring = withIndex(1_023);
        assertThat(suffix.current())
                .as("replaced and rejoined with a new index")
                .hasValue(1_023);
        ring = withIndex(3 * 1_024 + 7);
        assertThat(suffix.current()).hasValue(7);
    }

    @Test
    void storeOutsideRingHasNoSuffix() {
        ring = Ring.require(TestRings.first("a", "c"));
        assertThat(suffix.current()).isEmpty();
    }

    @Test
    void ringAndHlcAgreeOnNumberOfSuffixes() {
        assertThat(MemberIndexes.TIMESTAMP_SUFFIXES).isEqualTo(Hlc.SUFFIXES);
    }
}
