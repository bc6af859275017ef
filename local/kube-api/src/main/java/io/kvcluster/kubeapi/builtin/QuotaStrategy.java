package io.kvcluster.kubeapi.builtin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.FieldError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.KindStrategy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A quota bounds numbers of objects. Sums of CPU, memory and storage are not known here, so quotas for them are refused. */
final class QuotaStrategy implements KindStrategy {
    private static final Set<String> COUNTED_BY_PLURAL =
            Set.of("pods", "services", "secrets", "configmaps", "persistentvolumeclaims", "resourcequotas");

    @Override
    public List<FieldError> validate(ObjectNode object, @Nullable ObjectNode old) {
        List<FieldError> errors = new ArrayList<>();
        Json.at(object, "spec", "hard").properties().forEach(each -> {
            String field = "spec.hard[" + each.getKey() + "]";
            if (!each.getKey().startsWith("count/") && !COUNTED_BY_PLURAL.contains(each.getKey())) {
                errors.add(FieldError.forbidden(field, "this API server has quotas for numbers of objects only"));
            } else if (!each.getValue().asText().matches("\\d{1,15}")) {
                errors.add(FieldError.invalid(field, each.getValue().toString(), "must be an integer"));
            }
        });
        return errors;
    }
}
