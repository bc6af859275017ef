package io.kvcluster.e2e.docs;

import static io.kvcluster.e2e.docs.Markdown.code;
import static io.kvcluster.e2e.docs.Markdown.escape;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Generates the reference of a resource from its CRD, with one section per object in the schema. */
final class CrdReference {
    private final Markdown page;

    private CrdReference(String kind) {
        page = new Markdown(kind + " reference", "the CRD");
    }

    /** @throws IllegalArgumentException if a field has no description */
    static String generate(String crdYaml, String seeAlso) throws IOException {
        JsonNode crd = new YAMLMapper().readTree(crdYaml).get("spec");
        JsonNode version = crd.at("/versions/0");
        JsonNode schema = version.at("/schema/openAPIV3Schema");
        String kind = crd.at("/names/kind").asText();
        CrdReference reference = new CrdReference(kind);
        Markdown page = reference.page;
        page.paragraph(description(kind, schema));
        page.table(
                List.of("API version", "Kind", "Short names", "Scope"),
                List.of(List.of(
                        code(crd.get("group").asText() + "/"
                                + version.get("name").asText()),
                        code(kind),
                        codeList(crd.at("/names/shortNames")),
                        crd.get("scope").asText())));
        page.paragraph("`kubectl explain " + crd.at("/names/singular").asText() + ".spec` shows the same descriptions. "
                + seeAlso);
        reference.rules(rules(schema));
        schema.get("properties").forEachEntry(reference::section);
        return page.toString();
    }

    private void section(String path, JsonNode field) {
        JsonNode object = element(field);
        page.heading(path.contains(".") ? 3 : 2, code(path));
        page.paragraph(description(path, field));
        boolean isSpec = path.startsWith("spec");
        List<List<String>> rows = new ArrayList<>();
        List<String> rules = new ArrayList<>(rules(object));
        for (Map.Entry<String, JsonNode> entry : object.get("properties").properties()) {
            String name = entry.getKey();
            JsonNode child = entry.getValue();
            String childPath = path + "." + name;
            String label = hasSection(child)
                    ? "[" + code(name) + "](#" + MarkdownDocument.anchor(childPath) + ")"
                    : code(name);
            String description = description(childPath, child);
            rows.add(
                    isSpec
                            ? List.of(label, type(child), defaultValue(object, name), allowedValues(child), description)
                            : List.of(label, type(child), description));
            if (!hasSection(child)) {
                rules.addAll(rules(child));
            }
        }
        page.table(
                isSpec
                        ? List.of("Field", "Type", "Default", "Allowed values", "Description")
                        : List.of("Field", "Type", "Description"),
                rows);
        rules(rules);
        object.get("properties").forEachEntry((name, child) -> {
            if (hasSection(child)) {
                section(path + "." + name + (child.has("items") ? "[]" : ""), child);
            }
        });
    }

    private void rules(List<String> messages) {
        if (!messages.isEmpty()) {
            page.paragraph("Validation rules:");
            page.paragraph(messages.stream()
                    .distinct()
                    .map(message -> "- " + escape(message) + ".")
                    .collect(Collectors.joining("\n")));
        }
    }

    private static List<String> rules(JsonNode schema) {
        return schema.path("x-kubernetes-validations")
                .valueStream()
                .map(rule -> rule.required("message").asText())
                .toList();
    }

    /** Returns the schema of a list's items, or the schema itself if it is not a list. */
    private static JsonNode element(JsonNode schema) {
        return schema.has("items") ? schema.get("items") : schema;
    }

    private static boolean hasSection(JsonNode schema) {
        return element(schema).has("properties");
    }

    private static String description(String path, JsonNode schema) {
        String description = schema.path("description").asText();
        if (description.isBlank()) {
            throw new IllegalArgumentException(
                    "CRD field " + path + " has no description; add @JsonPropertyDescription and run make crds");
        }
        return escape(description);
    }

    private static String type(JsonNode schema) {
        if (schema.path("x-kubernetes-int-or-string").asBoolean()) {
            return "integer or string";
        }
        if (schema.has("items")) {
            return "list of " + type(schema.get("items"));
        }
        return schema.has("additionalProperties")
                ? "map of " + type(schema.get("additionalProperties"))
                : schema.path("type").asText();
    }

    private static String defaultValue(JsonNode object, String name) {
        JsonNode value = object.get("properties").get(name).get("default");
        if (value != null) {
            return code(value.isTextual() ? value.asText() : value.toString());
        }
        return object.path("required")
                        .valueStream()
                        .anyMatch(each -> each.asText().equals(name))
                ? "Required"
                : "";
    }

    private static String allowedValues(JsonNode schema) {
        List<String> parts = new ArrayList<>(List.of(
                codeList(schema.path("enum")),
                range(schema.path("minimum"), schema.path("maximum"), ""),
                range(schema.path("minLength"), schema.path("maxLength"), " characters"),
                range(schema.path("minItems"), schema.path("maxItems"), " items")));
        if (schema.has("pattern")) {
            parts.add("matches " + code(schema.get("pattern").asText()));
        }
        String perItem = schema.has("items") ? allowedValues(schema.get("items")) : "";
        parts.add(perItem.isEmpty() ? "" : "each: " + perItem);
        parts.removeIf(String::isEmpty);
        return String.join("; ", parts);
    }

    private static String range(JsonNode min, JsonNode max, String unit) {
        if (min.isMissingNode()) {
            return max.isMissingNode() ? "" : "at most " + max.asLong() + unit;
        }
        return (max.isMissingNode() ? "at least " + min.asLong() : min.asLong() + " to " + max.asLong()) + unit;
    }

    private static String codeList(JsonNode values) {
        return values.valueStream().map(value -> code(value.asText())).collect(Collectors.joining(", "));
    }
}
