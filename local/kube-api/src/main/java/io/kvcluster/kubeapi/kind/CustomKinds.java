package io.kvcluster.kubeapi.kind;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.schema.ModelSchemas;
import io.kvcluster.kubeapi.schema.Schema;
import io.kvcluster.kubeapi.table.PrinterColumns;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads kinds from CustomResourceDefinitions. */
final class CustomKinds {
    private CustomKinds() {}

    /** Returns one kind per served version. Conversion is not supported: every version returns the stored object. */
    static List<ResourceKind> of(JsonNode definition) {
        JsonNode spec = definition.path("spec");
        JsonNode names = spec.path("names");
        List<ResourceKind> kinds = new ArrayList<>();
        for (JsonNode version : spec.path("versions")) {
            if (!version.path("served").asBoolean(false)) {
                continue;
            }
            JsonNode subresources = version.path("subresources");
            Schema schema = Schema.ofObject(Json.at(version, "schema", "openAPIV3Schema"), ModelSchemas.METADATA);
            kinds.add(new ResourceKind(
                    Json.text(spec, "group"),
                    Json.text(version, "name"),
                    Json.text(names, "kind"),
                    Json.text(names, "plural"),
                    Json.text(names, "singular"),
                    texts(names.path("shortNames")),
                    texts(names.path("categories")),
                    Json.text(spec, "scope").equals("Namespaced"),
                    true,
                    subresources.has("status"),
                    scale(subresources.path("scale")),
                    new ResourceKind.Behaviour(
                            NameFormat.SUBDOMAIN,
                            true,
                            Set.of(),
                            PrinterColumns.of(version.path("additionalPrinterColumns")),
                            KindStrategy.NONE),
                    () -> schema));
        }
        return kinds;
    }

    private static ResourceKind.@Nullable ScalePaths scale(JsonNode scale) {
        if (!scale.isObject()) {
            return null;
        }
        return new ResourceKind.ScalePaths(
                stripLeadingDot(scale, "specReplicasPath"),
                stripLeadingDot(scale, "statusReplicasPath"),
                stripLeadingDot(scale, "labelSelectorPath"));
    }

    private static String stripLeadingDot(JsonNode scale, String field) {
        String path = Json.text(scale, field);
        return path.startsWith(".") ? path.substring(1) : path;
    }

    private static List<String> texts(JsonNode list) {
        List<String> all = new ArrayList<>();
        list.forEach(text -> all.add(text.asText()));
        return all;
    }
}
