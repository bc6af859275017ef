package io.kvcluster.kubeapi.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.FieldError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.KindStrategy;
import io.kvcluster.kubeapi.store.Transaction;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A new pod is Pending. Its spec is immutable except for images, node name, tolerations and the active deadline. */
final class PodStrategy implements KindStrategy {
    @Override
    public void prepare(ObjectNode object, @Nullable ObjectNode old, Transaction tx) {
        ObjectNode spec = Json.child(object, "spec");
        PodTemplates.applyDefaults(spec);
        if (old == null) {
            if (!spec.has("serviceAccountName")) {
                spec.put("serviceAccountName", "default").put("serviceAccount", "default");
            }
            if (!spec.has("enableServiceLinks")) {
                spec.put("enableServiceLinks", true);
            }
            ObjectNode status = Json.child(object, "status");
            status.put("phase", "Pending").put("qosClass", qosClass(spec));
        }
    }

    private static String qosClass(JsonNode spec) {
        boolean any = false;
        boolean all = true;
        for (JsonNode container : spec.path("containers")) {
            JsonNode resources = container.path("resources");
            any |= !resources.path("requests").isEmpty()
                    || !resources.path("limits").isEmpty();
            boolean requestsEqualLimits =
                    !resources.has("requests") || resources.path("requests").equals(resources.path("limits"));
            all &= resources.path("limits").has("cpu")
                    && resources.path("limits").has("memory")
                    && requestsEqualLimits;
        }
        return !any ? "BestEffort" : all ? "Guaranteed" : "Burstable";
    }

    @Override
    public List<FieldError> validate(ObjectNode object, @Nullable ObjectNode old) {
        List<FieldError> errors = PodTemplates.check(object.path("spec"), "spec");
        if (old != null && !immutableFields(object).equals(immutableFields(old))) {
            errors.add(FieldError.forbidden(
                    "spec",
                    "pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*]"
                            + ".image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing"
                            + " tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was"
                            + " previously negative)"));
        }
        return errors;
    }

    /** A terminated or unscheduled pod has no grace period. */
    @Override
    public long gracePeriodSeconds(ObjectNode pod, OptionalLong requested) {
        String phase = Json.text(pod, "status", "phase");
        boolean over = phase.equals("Succeeded") || phase.equals("Failed");
        if (over || Json.text(pod, "spec", "nodeName").isEmpty()) {
            return 0;
        }
        long own = Json.at(pod, "spec", "terminationGracePeriodSeconds").asLong(30);
        return Math.max(0, requested.orElse(own));
    }

    private static ObjectNode immutableFields(ObjectNode pod) {
        ObjectNode spec = Json.child(pod.deepCopy(), "spec");
        spec.remove(List.of("nodeName", "tolerations", "activeDeadlineSeconds"));
        spec.path("containers").forEach(c -> ((ObjectNode) c).remove("image"));
        spec.path("initContainers").forEach(c -> ((ObjectNode) c).remove("image"));
        return spec;
    }
}
