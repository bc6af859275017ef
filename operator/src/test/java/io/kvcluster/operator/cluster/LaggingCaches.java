package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.ResourceReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Simulates one informer cache per kind. Each shows a past or current state of the API server and advances by random
 * steps. Events are not modelled: they can be missed or duplicated, so only the cache content matters.
 */
final class LaggingCaches implements ResourceReader {
    private static final List<Class<? extends HasMetadata>> KINDS =
            List.of(ConfigMap.class, StatefulSet.class, Pod.class, PersistentVolumeClaim.class);

    private final FakeKubernetes world;
    private final Random random;
    private final Map<Class<? extends HasMetadata>, List<List<? extends HasMetadata>>> history = new LinkedHashMap<>();
    private final Map<Class<? extends HasMetadata>, Integer> shown = new LinkedHashMap<>();

    LaggingCaches(FakeKubernetes world, Random random) {
        this.world = world;
        this.random = random;
        KINDS.forEach(kind -> history.put(kind, new ArrayList<>()));
        KINDS.forEach(kind -> shown.put(kind, 0));
    }

    /** Records the current state and advances each cache for the next reconciliation. */
    LaggingCaches next() {
        for (Class<? extends HasMetadata> kind : KINDS) {
            List<List<? extends HasMetadata>> versions = history.get(kind);
            versions.add(world.all(kind));
            int newest = versions.size() - 1;
            int now = shown.get(kind);
            shown.put(kind, now + random.nextInt(newest - now + 1));
        }
        return this;
    }

    @Override
    public <T extends HasMetadata> List<T> all(Class<T> kind) {
        return KINDS.contains(kind)
                ? history.get(kind).get(shown.get(kind)).stream()
                        .map(kind::cast)
                        .toList()
                : world.all(kind);
    }
}
