package io.kvcluster.e2e.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Watches the ring's ConfigMap and records every version until it is closed. */
public final class RingWatch implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<Version> versions = new CopyOnWriteArrayList<>();
    private final Map<String, String> watchFailures = new ConcurrentSkipListMap<>();
    private final Watch watch;

    /** @param hash the hash stored in the ring */
    public record Version(long epoch, String hash, String resourceVersion) {}

    private RingWatch(Cluster cluster) {
        watch = cluster.target()
                .client()
                .configMaps()
                .inNamespace(cluster.target().namespace())
                .withName(cluster.name() + "-ring")
                .watch(new Watcher<ConfigMap>() {
                    @Override
                    public void eventReceived(Action action, ConfigMap map) {
                        if (action == Action.ADDED || action == Action.MODIFIED) {
                            recordVersion(map);
                        }
                    }

                    @Override
                    public void onClose(@Nullable WatcherException cause) {
                        watchFailures.put("broken", String.valueOf(cause));
                    }
                });
    }

    public static RingWatch of(Cluster cluster) {
        return new RingWatch(cluster);
    }

    private void recordVersion(ConfigMap map) {
        version(map).ifPresent(versions::add);
    }

    /**
     * Returns the version of the ring in the ConfigMap, or empty if it has none. The epoch is -1 if the JSON is
     * invalid.
     */
    public static Optional<Version> version(ConfigMap map) {
        String text = map.getData() == null ? null : map.getData().get("ring.json");
        if (text == null) {
            return Optional.empty();
        }
        String version = map.getMetadata().getResourceVersion();
        try {
            JsonNode ring = JSON.readTree(text);
            return Optional.of(
                    new Version(ring.path("epoch").asLong(), ring.path("hash").asText(), version));
        } catch (JsonProcessingException e) {
            return Optional.of(new Version(-1, text, version));
        }
    }

    /** Returns the versions in write order, without duplicate watch events. */
    public List<Version> versions() {
        if (watchFailures.containsKey("broken")) {
            throw new AssertionError("the watch broke, so the record has gaps: " + watchFailures);
        }
        return versions.stream().distinct().toList();
    }

    /** Returns the epochs that were written more than once. This may happen only after the ConfigMap was lost. */
    public Map<Long, List<Version>> writtenTwice() {
        Map<Long, List<Version>> byEpoch = new TreeMap<>();
        versions()
                .forEach(version -> byEpoch.computeIfAbsent(version.epoch(), _ -> new ArrayList<>())
                        .add(version));
        byEpoch.values().removeIf(written -> written.size() == 1);
        return byEpoch;
    }

    /** Returns the epochs that were written with different contents. This must never happen. */
    public Map<Long, List<Version>> forks() {
        Map<Long, List<Version>> forks = writtenTwice();
        forks.values()
                .removeIf(written ->
                        written.stream().map(Version::hash).distinct().count() == 1);
        return forks;
    }

    @Override
    public void close() {
        watch.close();
    }
}
