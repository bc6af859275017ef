package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.kvcluster.crd.KvCluster;
import java.util.Map;
import java.util.Optional;

/** Builds the ConfigMap that holds the restore plan. It is written by PUT, conditional on the resourceVersion that was read. */
public final class RestoreConfigMap {
    private RestoreConfigMap() {}

    /** @param read the existing ConfigMap, if any */
    public static ConfigMap desired(
            KvCluster cluster, CommonEntries common, Optional<ConfigMap> read, Map<String, String> data) {
        return read.map(ConfigMapBuilder::new)
                .orElseGet(() -> new ConfigMapBuilder()
                        .withMetadata(common.update(Metadata.owned(
                                cluster,
                                Names.restoreConfigMap(cluster.getMetadata().getName())))))
                .withData(data)
                .build();
    }
}
