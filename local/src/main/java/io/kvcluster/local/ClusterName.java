package io.kvcluster.local;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.json.Json;

/** Namespace and name of a KvCluster. */
public record ClusterName(String namespace, String name) {
    public static ClusterName of(JsonNode object) {
        return new ClusterName(Json.text(object, "metadata", "namespace"), Json.text(object, "metadata", "name"));
    }
}
