package io.kvcluster.kubeapi.builtin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.FieldError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.KindStrategy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Accepts only object count quotas. CPU, memory and storage usage is not tracked, so quotas on them are rejected. */
final class QuotaStrategy implements KindStrategy {
    private static final Set<String> COUNTED_BY_PLURAL =
            Set.of("pods", "services", "secrets", "configmaps", "persistentvolumeclaims", "resourcequotas");

    @Override
    public List<FieldError> validate(ObjectNode object, @Nullable ObjectNode old) {
        List<FieldError> errors = new ArrayList<>();
        Json.at(object, "spec", "hard").properties().forEach(each -> {
            String field = "spec.hard[" + each.getKey() + "]";
            if (!each.getKey().startsWith("count/") && !COUNTED_BY_PLURAL.contains(each.getKey())) {
                errors.add(FieldError.forbidden(field, "the embedded API server supports only object count quotas"));
            } else if (!each.getValue().asText().matches("\\d{1,15}")) {
                errors.add(FieldError.invalid(field, each.getValue().toString(), "must be an integer"));
            }
        });
        return errors;
    }
}
