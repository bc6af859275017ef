package io.kvcluster.e2e.docs;

import static io.kvcluster.e2e.docs.Markdown.code;
import static io.kvcluster.e2e.docs.Markdown.escape;
import static io.kvcluster.e2e.docs.Markdown.link;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.kvcluster.ring.DurationText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Generates the reference of a resource from its CRD, with one section per object in the schema. */
final class CrdReference {
    /** Has the standard fields of Kubernetes, which the page only names. */
    private static final String CONDITIONS = "status.conditions";

    private static final Pattern REASON = Pattern.compile(", because |: ");

    private final Markdown page;
    /** The path of the first object that has these fields. */
    private final Map<List<List<String>>, String> described = new HashMap<>();

    private CrdReference(String kind) {
        page = new Markdown(kind + " reference", "the CRD");
    }

    /** @throws IllegalArgumentException if a field has no description */
    static String generate(String crdYaml, String introduction, String exampleName, String exampleSpec)
            throws IOException {
        JsonNode crd = new YAMLMapper().readTree(crdYaml).get("spec");
        JsonNode version = crd.at("/versions/0");
        JsonNode schema = version.at("/schema/openAPIV3Schema");
        String kind = crd.at("/names/kind").asText();
        CrdReference reference = new CrdReference(kind);
        Markdown page = reference.page;
        page.paragraph("This page lists the fields of a %s, as `kubectl explain %s.spec` does. The resource is %s."
                .formatted(
                        kind,
                        crd.at("/names/shortNames/0").asText(),
                        crd.get("scope").asText().toLowerCase(Locale.ROOT)));
        page.codeBlock(
                "yaml",
                "apiVersion: %s/%s\nkind: %s\nmetadata: {name: %s}\nspec: %s"
                        .formatted(
                                crd.get("group").asText(),
                                version.get("name").asText(),
                                kind,
                                exampleName,
                                exampleSpec));
        page.paragraph(description(kind, schema));
        page.paragraph(introduction);
        reference.rules(rules(schema));
        schema.get("properties").forEachEntry(reference::section);
        return page.toString();
    }

    private void section(String path, JsonNode field) {
        JsonNode object = element(field);
        List<List<String>> rows = new ArrayList<>();
        Map<String, JsonNode> nested = new LinkedHashMap<>();
        object.get("properties").forEachEntry((name, child) -> {
            String childPath = path + "." + name;
            if (element(child).has("properties") && !childPath.equals(CONDITIONS)) {
                nested.put(childPath + (child.has("items") ? "[]" : ""), child);
            } else {
                rows.add(List.of(code(name), values(object, name), description(childPath, child)));
            }
        });
        boolean isTopLevel = !path.contains(".");
        page.heading(isTopLevel ? 2 : 3, code(path));
        page.paragraph(description(path, field));
        String first = rows.isEmpty() ? null : described.putIfAbsent(rows, path);
        if (first == null) {
            page.table(List.of("Field", "Type", "Description"), rows);
        } else {
            page.paragraph("It has the same fields as " + link(code(first), first) + ".");
        }
        if (!nested.isEmpty()) {
            page.paragraph(nested.keySet().stream()
                    .map(child -> link(code(child.substring(path.length() + 1)), child))
                    .collect(Collectors.joining(", ", "Nested objects: ", ".")));
        }
        // The descriptions state the other rules, so only those that add a reason are listed.
        if (isTopLevel) {
            rules(rules(object).stream().filter(REASON.asPredicate()).toList());
        }
        nested.forEach(this::section);
    }

    private void rules(List<String> messages) {
        if (!messages.isEmpty()) {
            page.paragraph("These rules also apply:");
            page.list(messages.stream().map(message -> escape(message) + "."));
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

    private static String description(String path, JsonNode schema) {
        String description = schema.path("description").asText();
        if (description.isBlank()) {
            throw new IllegalArgumentException(
                    "CRD field " + path + " has no description; add @JsonPropertyDescription and run make crds");
        }
        return escape(description);
    }

    /** Returns the type of a field, its limits and its default. */
    private static String values(JsonNode object, String name) {
        JsonNode field = object.get("properties").get(name);
        JsonNode value = field.get("default");
        if (value != null) {
            return type(field) + "; default " + code(value.isTextual() ? value.asText() : value.toString());
        }
        boolean required = object.path("required")
                .valueStream()
                .anyMatch(each -> each.asText().equals(name));
        return type(field) + (required ? "; required" : "");
    }

    private static String type(JsonNode schema) {
        if (schema.has("enum")) {
            return codeList(schema.get("enum"));
        }
        if (schema.path("x-kubernetes-int-or-string").asBoolean()) {
            return "quantity";
        }
        if (rules(schema).stream().anyMatch(message -> message.endsWith(DurationText.FORM))) {
            return "duration";
        }
        if (schema.has("items")) {
            return "list" + range(schema.path("minItems"), schema.path("maxItems")) + " of "
                    + type(schema.get("items"));
        }
        if (schema.has("properties")) {
            return schema.get("properties")
                    .propertyStream()
                    .map(property -> code(property.getKey()))
                    .collect(Collectors.joining(", ", "objects with ", ""));
        }
        if (schema.has("additionalProperties")) {
            return "map of " + type(schema.get("additionalProperties"));
        }
        return schema.path("type").asText()
                + range(schema.path("minLength"), schema.path("maxLength"))
                + range(schema.path("minimum"), schema.path("maximum"));
    }

    private static String range(JsonNode min, JsonNode max) {
        if (min.isMissingNode()) {
            return max.isMissingNode() ? "" : " (≤" + max.asLong() + ")";
        }
        return max.isMissingNode() ? " (≥" + min.asLong() + ")" : " (" + min.asLong() + "–" + max.asLong() + ")";
    }

    private static String codeList(JsonNode values) {
        return values.valueStream().map(value -> code(value.asText())).collect(Collectors.joining(", "));
    }
}
