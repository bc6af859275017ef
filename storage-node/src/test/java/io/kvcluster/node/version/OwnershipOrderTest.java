package io.kvcluster.node.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OwnershipOrderTest {
    private static final Actor ACTOR = new Actor(7, 1);

    private static KeyRecord record(KeyOwnership owner, long stamp) {
        Dot dot = new Dot(stamp, ACTOR);
        return new KeyRecord(owner, List.of(Sibling.tombstone(dot)), Context.EMPTY.with(dot));
    }

    private static void assertWins(KeyRecord later, KeyRecord earlier) {
        for (ConflictPolicy policy : List.of(ConflictPolicy.LAST_WRITER_WINS, new Siblings())) {
            assertThat(policy.merge(later, earlier).record()).isEqualTo(later);
            assertThat(policy.merge(earlier, later).record()).isEqualTo(later);
            assertThat(policy.merge(later.meta(), earlier)).isInstanceOf(ConflictPolicy.MetaMerge.CurrentCovers.class);
        }
    }

    @Test
    void raftOwnedRecordBeatsLeaderlessAndFencedRecords() {
        assertWins(record(KeyOwnership.OWNED, 1), record(KeyOwnership.LEADERLESS, 9));
        assertWins(record(KeyOwnership.OWNED, 1), record(KeyOwnership.FENCED, 9));
    }

    @Test
    void releasedRecordIsComparedByTimestamp() {
        assertWins(record(KeyOwnership.RELEASED, 5), record(KeyOwnership.OWNED, 4));
        assertWins(record(KeyOwnership.RELEASED, 5), record(KeyOwnership.LEADERLESS, 4));
        assertWins(record(KeyOwnership.LEADERLESS, 6), record(KeyOwnership.RELEASED, 5));
        assertWins(record(KeyOwnership.OWNED, 6), record(KeyOwnership.RELEASED, 5));
    }

    @Test
    void ownedBeatsReleasedAndReleasedBeatsLeaderlessAtEqualTimestamp() {
        assertWins(record(KeyOwnership.OWNED, 5), record(KeyOwnership.RELEASED, 5));
        assertWins(record(KeyOwnership.RELEASED, 5), record(KeyOwnership.LEADERLESS, 5));
    }
}
