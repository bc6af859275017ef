package io.kvcluster.kubeapi.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.FieldError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.KindStrategy;
import io.kvcluster.kubeapi.select.LabelSelector;
import io.kvcluster.kubeapi.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates the common StatefulSet constraints: the selector must match the template, and most of the spec is
 * immutable.
 */
final class StatefulSetStrategy implements KindStrategy {
    private static final List<String> MUTABLE = List.of(
            "replicas",
            "ordinals",
            "template",
            "updateStrategy",
            "revisionHistoryLimit",
            "persistentVolumeClaimRetentionPolicy",
            "minReadySeconds");

    @Override
    public void prepare(ObjectNode object, @Nullable ObjectNode old, Transaction tx) {
        ObjectNode spec = Json.child(object, "spec");
        if (spec.path("template").path("spec") instanceof ObjectNode podSpec) {
            PodTemplates.applyDefaults(podSpec);
        }
        ObjectNode strategy = Json.child(spec, "updateStrategy");
        if (Json.text(strategy, "type").equals("RollingUpdate")) {
            ObjectNode rolling = Json.child(strategy, "rollingUpdate");
            if (!rolling.has("partition")) {
                rolling.put("partition", 0);
            }
        }
        for (JsonNode claim : spec.path("volumeClaimTemplates")) {
            Json.child((ObjectNode) claim, "status").put("phase", "Pending");
            ((ObjectNode) claim).put("kind", "PersistentVolumeClaim").put("apiVersion", "v1");
        }
        if (old == null) {
            Json.child(object, "status").put("replicas", 0).put("availableReplicas", 0);
        }
    }

    @Override
    public List<FieldError> validate(ObjectNode object, @Nullable ObjectNode old) {
        JsonNode spec = object.path("spec");
        List<FieldError> errors = new ArrayList<>();
        if (spec.path("replicas").asInt() < 0) {
            errors.add(FieldError.invalid(
                    "spec.replicas", spec.path("replicas").asText(), "must be greater than or equal to 0"));
        }
        if (!spec.has("selector")) {
            errors.add(FieldError.required("spec.selector"));
        } else if (!LabelSelector.of(spec.path("selector")).test(spec.path("template"))) {
            errors.add(FieldError.invalid(
                    "spec.template.metadata.labels",
                    Json.at(spec, "template", "metadata", "labels").toString(),
                    "`selector` does not match template `labels`"));
        }
        errors.addAll(PodTemplates.check(withClaims(spec), "spec.template.spec"));
        if (old != null && !immutableFields(object).equals(immutableFields(old))) {
            errors.add(FieldError.forbidden(
                    "spec",
                    "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template',"
                            + " 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and"
                            + " 'minReadySeconds' are forbidden"));
        }
        return errors;
    }

    /** Returns the pod spec with a volume for each PVC template, as in the created pods. */
    private static JsonNode withClaims(JsonNode spec) {
        if (!(Json.at(spec, "template", "spec") instanceof ObjectNode found)) {
            return Json.object();
        }
        ObjectNode podSpec = found.deepCopy();
        for (JsonNode claim : spec.path("volumeClaimTemplates")) {
            Json.childArray(podSpec, "volumes").addObject().put("name", Json.text(claim, "metadata", "name"));
        }
        return podSpec;
    }

    private static ObjectNode immutableFields(ObjectNode set) {
        ObjectNode spec = Json.child(set.deepCopy(), "spec");
        spec.remove(MUTABLE);
        return spec;
    }
}
