package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.KeyWatcher;
import java.util.Map;
import java.util.TreeMap;

/** A client that keeps a cache of one cluster through its disasters. */
final class DisasterWatch {
    private static final KeyRange ALL = KeyRange.withPrefix(new byte[0]);

    private final MoveScript script;
    private WatchProbe probe;

    DisasterWatch(MoveScript script) {
        this.script = script;
        this.probe = WatchProbe.open(script, LinkScript.first(script), new KeyWatcher.Query(ALL, true, ""));
        probe.awaitSynced();
    }

    /** Call after the members have restarted. */
    void reconnect() {
        probe = probe.reconnect(script.cluster.anyMachine(), ALL);
    }

    void awaitEqualToStoreAndClose() {
        for (int attempt = 0; attempt < 50 && !probe.cache().equals(stored()); attempt++) {
            if (probe.error() != null) {
                reconnect();
            }
            script.cluster.world.runForMillis(300);
        }
        assertThat(probe.cache()).as("the cache of a watch").isEqualTo(stored());
        probe.cancel();
    }

    /** Omits the values that are about to expire. */
    private Map<Key, String> stored() {
        Map<Key, String> values = new TreeMap<>();
        Timeline.versions(new Replicas(script.cluster).newest())
                .keySet()
                .forEach(key -> LinkScript.get(script, key).forEach(value -> values.put(key, value)));
        return values;
    }
}
