package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.ring.Ring;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Deletes, empties, corrupts or restores the ring ConfigMap, both in a settled cluster and during moves. The members
 * still have the newest ring. {@link ClusterSimulator} checks that this ring is restored, and that no epoch adopted by a store is
 * rewritten with different content.
 */
@Tag("slow")
class RingLostTest {
    private static final String THREE = "{replicas: 3, partitions: 16}";
    private static final String SIX = "{replicas: 6, partitions: 16}";
    private static final int MAX_RECONCILIATIONS = 30;

    private enum Loss {
        DELETED {
            @Override
            void applyTo(ClusterSimulator stage) {
                stage.world.withoutRingMap();
            }
        },
        EMPTIED {
            @Override
            void applyTo(ClusterSimulator stage) {
                stage.world.emptyRingMap();
            }
        },
        DAMAGED {
            @Override
            void applyTo(ClusterSimulator stage) {
                stage.world.ringText("{\"epoch\": ");
            }
        },
        RESTORED_FROM_THE_FIRST {
            @Override
            void applyTo(ClusterSimulator stage) {
                stage.world.writeRing(stage.written().getFirst());
            }
        },
        RESTORED_FROM_THE_ONE_BEFORE {
            @Override
            void applyTo(ClusterSimulator stage) {
                Ring before = stage.written().get(Math.max(0, stage.written().size() - 2));
                stage.world.writeRing(before);
            }
        };

        abstract void applyTo(ClusterSimulator stage);
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void restoresNewestRingInSettledCluster(Loss loss) {
        ClusterSimulator stage = ClusterSimulator.settled(THREE).applySpec(SIX).run();
        long epoch = stage.ring().epoch();
        stage.loseRing(loss::applyTo);
        assertSettled(stage.run(), 6);
        assertThat(stage.ring().epoch()).isEqualTo(epoch);
        assertThat(stage.world.ring().hash()).isEqualTo(stage.ring().hash());
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    @Tag("lengthy")
    void movesContinueFromTheRestoredRing(Loss loss) {
        for (int passes = 0; passes < MAX_RECONCILIATIONS; passes += 2) {
            ClusterSimulator up = ClusterSimulator.settled(THREE).applySpec(SIX).reconcileTimes(passes);
            up.loseRing(loss::applyTo);
            assertSettled(up.run(), 6);
            ClusterSimulator down =
                    ClusterSimulator.settled(SIX).applySpec(THREE).reconcileTimes(passes);
            down.loseRing(loss::applyTo);
            assertSettled(down.run(), 3);
        }
    }

    /**
     * A restarted operator has no node reports, so it does not trust the ConfigMap's ring until a majority of the
     * members have reported.
     */
    @ParameterizedTest
    @EnumSource(Loss.class)
    @Tag("lengthy")
    void restartedOperatorRestoresRingFromMembers(Loss loss) {
        for (int passes = 0; passes < MAX_RECONCILIATIONS; passes += 2) {
            ClusterSimulator up = ClusterSimulator.settled(THREE).applySpec(SIX).reconcileTimes(passes);
            up.loseRing(loss::applyTo);
            assertSettled(up.restartOperator().run(), 6);
            ClusterSimulator down =
                    ClusterSimulator.settled(SIX).applySpec(THREE).reconcileTimes(passes);
            down.loseRing(loss::applyTo);
            assertSettled(down.restartOperator().run(), 3);
        }
    }

    private static void assertSettled(ClusterSimulator stage, int members) {
        assertThat(stage.waits()).isEmpty();
        assertThat(stage.members()).hasSize(members).allMatch(member -> member.endsWith(" NORMAL"));
        assertThat(stage.pods()).hasSize(members);
        assertThat(stage.status().phase()).isEqualTo("Ready");
        assertThat(stage.status().operation()).isNull();
    }
}
