package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.kvcluster.crd.KvCluster;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Builds the ring ConfigMap. It is created empty and never reapplied, because that would erase the ring. The ring is
 * written by PUT, conditional on the resourceVersion that was read.
 */
public final class RingConfigMap {
    private RingConfigMap() {}

    public static ConfigMap skeleton(KvCluster cluster) {
        return new ConfigMapBuilder()
                .withMetadata(Metadata.owned(
                        cluster, Names.ringConfigMap(cluster.getMetadata().getName())))
                .build();
    }

    public static ConfigMap skeleton(KvCluster cluster, CommonEntries common) {
        ConfigMap map = skeleton(cluster);
        map.setMetadata(common.update(map.getMetadata()));
        return map;
    }

    /** Returns a copy of the ConfigMap with this ring and the same resourceVersion. */
    public static ConfigMap withRing(ConfigMap read, String ringJson) {
        return new ConfigMapBuilder(read)
                .withData(Map.of(Names.RING_KEY, ringJson))
                .build();
    }

    public static void annotate(ConfigMap map, String annotation, String value) {
        Map<String, String> annotations = new LinkedHashMap<>();
        if (map.getMetadata().getAnnotations() != null) {
            annotations.putAll(map.getMetadata().getAnnotations());
        }
        annotations.put(annotation, value);
        map.getMetadata().setAnnotations(annotations);
    }
}
