package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.Sibling;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A key is promoted again right after its release. A replica that has not stored the release yet still has the earlier Raft
 * record, and repair can deliver it. If that record replaced the fence, a leader would skip the promotion, and quorum reads on the
 * unfenced replicas would miss its writes.
 */
class FenceAfterReleaseTest {
    private final StrongScript cluster = StrongScript.leaderless(3, 2, 2, NodeSetup.DEFAULT);
    private final Key key = cluster.key;
    private final ReplicaProbe replica = new ReplicaProbe(cluster.script, cluster.leader(), StrongScript.PARTITION);

    @Test
    void aRecordFromBeforeTheReleaseDoesNotReplaceTheFence() {
        KeyRecord deleted = ownedTombstone();
        KeyRecord released = releaseOf(deleted);
        replica.merge(key, released);
        replica.fence(key);

        replica.merge(key, deleted);
        assertThat(replica.record(key).ownership()).isEqualTo(KeyOwnership.FENCED);

        replica.merge(key, released);
        replica.merge(key, deleted);
        assertThat(replica.record(key).ownership())
                .as("after the release was repeated")
                .isEqualTo(KeyOwnership.FENCED);
    }

    @Test
    void theNextPromotionReplacesTheFence() {
        KeyRecord released = releaseOf(ownedTombstone());
        for (SimMachine machine : cluster.replicas()) {
            new ReplicaProbe(cluster.script, machine, StrongScript.PARTITION).merge(key, released);
        }
        replica.fence(key);

        cluster.put(key, "again");
        cluster.runForMillis(2_000);

        assertThat(replica.record(key).ownership()).isEqualTo(KeyOwnership.OWNED);
        assertThat(replica.record(key).greatestHlc()).isGreaterThan(released.greatestHlc());
        assertThat(cluster.script.get(cluster.followers().getFirst(), key, ConsistencyLevel.QUORUM))
                .containsExactly("again");
    }

    /** After a state transfer, the fenced records are the replica's only source of the release. */
    @Test
    void aReplicaThatMissedTheReleaseLearnsItFromAFencedRecord() {
        KeyRecord released = releaseOf(ownedTombstone());
        replica.merge(key, released);
        replica.fence(key);
        ReplicaProbe lagging =
                new ReplicaProbe(cluster.script, cluster.followers().getFirst(), StrongScript.PARTITION);

        lagging.merge(key, replica.record(key));

        assertThat(lagging.record(key)).isEqualTo(released);
    }

    private KeyRecord ownedTombstone() {
        StrongScript.applied(cluster.script.delete(cluster.leader(), key, ConsistencyLevel.STRONG));
        cluster.runForMillis(2_000);
        return replica.record(key);
    }

    private static KeyRecord releaseOf(KeyRecord deleted) {
        Dot before = deleted.greatest().orElseThrow();
        Dot dot = new Dot(before.hlc() + Hlc.SUFFIXES, before.actor());
        return new KeyRecord(
                KeyOwnership.RELEASED,
                List.of(Sibling.tombstone(dot)),
                deleted.context().with(dot));
    }
}
