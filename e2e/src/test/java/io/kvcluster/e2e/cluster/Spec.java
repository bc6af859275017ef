package io.kvcluster.e2e.cluster;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A spec as a user writes it: the API server fills in the missing fields. Immutable. */
public record Spec(Map<String, Object> fields) {
    public static final String WARM_UP = "warmUpSeconds";

    public Spec {
        fields = Map.copyOf(fields);
    }

    /**
     * Three pods with replication factor 3, in the target's zones, with fast failure detection and small volumes. The
     * nodes do not warm up, unless {@code e2e.warmUp} sets a time limit in seconds.
     */
    public static Spec of(Target target) {
        Spec spec = new Spec(Map.of())
                .with("storage", Map.of("size", "256Mi", "reclaim", "Delete"))
                .with("healing", Map.of("downAfter", "5s"))
                .withWarmUp(Settings.warmUpSeconds())
                .with("podTemplate", target.podTemplate());
        return target.zones().size() < 2 ? spec : spec.with("topology", Map.of("zones", target.zones()));
    }

    /** The spec of {@link Cluster#shared}, which serves every API. */
    public static Spec shared(Target target) {
        return of(target).with("resp", Map.of("scripts", true));
    }

    /** One pod with replication factor 1. */
    public static Spec single(Target target) {
        return of(target).without("topology").with("replicas", 1).with("replicationFactor", 1);
    }

    public Spec with(String field, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(fields);
        more.put(field, value);
        return new Spec(more);
    }

    /** Adds an environment variable to the storage container of the pod template. */
    public Spec withEnv(String name, String value) {
        JsonNode template = new ObjectMapper().valueToTree(fields.get("podTemplate"));
        template.withObject("/spec/containers/0")
                .withArrayProperty("env")
                .addObject()
                .put("name", name)
                .put("value", value);
        return with("podTemplate", template);
    }

    /** Removes {@link Target#FAST_START_ENV}, so that the nodes use CPU time and native memory as in production. */
    public Spec withOptimizingCompiler() {
        ObjectMapper json = new ObjectMapper();
        JsonNode template = json.valueToTree(fields.get("podTemplate"));
        JsonNode fastStart = json.valueToTree(Target.FAST_START_ENV);
        template.withArray(JsonPointer.compile("/spec/containers/0/env")).removeIf(fastStart::equals);
        return with("podTemplate", template);
    }

    /** Removes the field {@code warmUpSeconds}, so that the nodes warm up as in production. */
    public Spec withWarmUp() {
        return without(WARM_UP);
    }

    /** Sets the time limit of the warm-up; 0 disables it. */
    public Spec withWarmUp(int seconds) {
        return with(WARM_UP, seconds);
    }

    /** Requires client authentication, with these access rules. */
    public Spec requiringAuthentication(List<Map<String, Object>> access) {
        return with("security", Map.of("clientAuth", "Required", "access", access));
    }

    public Spec without(String field) {
        Map<String, Object> less = new LinkedHashMap<>(fields);
        less.remove(field);
        return new Spec(less);
    }

    public String yaml(String name) {
        return Serialization.asYaml(Map.of(
                "apiVersion",
                "kvcluster.io/v1beta1",
                "kind",
                "KvCluster",
                "metadata",
                Map.of("name", name),
                "spec",
                fields));
    }
}
