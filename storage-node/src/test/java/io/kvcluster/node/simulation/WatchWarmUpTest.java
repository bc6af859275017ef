package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A watch does not wait for a replica that warms up, unless it needs that replica. */
@Tag("tier2")
class WatchWarmUpTest {
    private static final int TTL_MILLIS = 3_000;

    private final WatchScript cluster = new WatchScript();
    private final List<Key> keys = cluster.keys(3);

    @Test
    void listsAndExpiresKeysWhileTheColdReplicaStalls() {
        keys.forEach(key -> cluster.putWithTtl(key, "value", TTL_MILLIS, ConsistencyLevel.ALL));
        warmUp(cluster.replicas.getFirst(), cluster.replicas.getFirst());

        WatchProbe watch = cluster.list(WatchScript.PREFIX);
        cluster.runForMillis(500);
        assertThat(watch.events(WatchEvent.Synced.class)).hasSize(1);
        assertThat(watch.cache()).containsOnlyKeys(keys);

        cluster.runForMillis(TTL_MILLIS - 1_000);
        assertThat(watch.cache()).isEmpty();
    }

    @Test
    void usesTheColdReplicaIfAWarmOneStalls() {
        keys.forEach(key -> cluster.put(key, "value"));
        warmUp(cluster.replicas.getFirst(), cluster.replicas.getLast());

        assertThat(cluster.list(WatchScript.PREFIX).awaitSynced()).containsOnlyKeys(keys);
    }

    /** Lets one machine report a warm-up, and drops the scans and feed reads that one machine would receive. */
    private void warmUp(SimMachine cold, SimMachine stalled) {
        cluster.script.cluster.network.edit((from, to, frame) -> {
            PeerFrame.Builder passed = frame.toBuilder().clearMessages();
            for (PeerMessage message : frame.getMessagesList()) {
                if (message.hasHeartbeat() && from.equals(cold.name)) {
                    passed.addMessages(message.toBuilder()
                            .setHeartbeat(message.getHeartbeat().toBuilder().setWarmingUp(true)));
                } else if (!to.equals(stalled.name) || !(message.hasScanRequest() || message.hasFeedReadRequest())) {
                    passed.addMessages(message);
                }
            }
            return frame.getMessagesCount() == 0 ? frame : passed.build();
        });
        cluster.runForMillis(700);
    }
}
