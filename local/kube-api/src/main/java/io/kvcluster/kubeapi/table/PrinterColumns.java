package io.kvcluster.kubeapi.table;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Builds table columns from a CRD's {@code additionalPrinterColumns}. */
public final class PrinterColumns {
    private PrinterColumns() {}

    /** Returns the name column followed by the CRD's columns, or by the age column if the CRD defines none. */
    public static List<Column> of(JsonNode definitions) {
        List<Column> columns = new ArrayList<>(List.of(Column.NAME));
        if (definitions.isEmpty()) {
            columns.add(Column.AGE);
        }
        for (JsonNode definition : definitions) {
            columns.add(column(definition));
        }
        return columns;
    }

    private static Column column(JsonNode definition) {
        String type = Json.text(definition, "type");
        String path = Json.text(definition, "jsonPath");
        String description = Json.text(definition, "description");
        return new Column(
                Json.text(definition, "name"),
                type,
                Json.text(definition, "format"),
                description.isEmpty() ? "Custom resource definition column (in JSONPath format): " + path : description,
                definition.path("priority").asInt(0),
                (object, now) -> cell(JsonPath.find(object, path), type, now));
    }

    private static Object cell(List<JsonNode> found, String type, Instant now) {
        if (found.isEmpty()) {
            return "";
        }
        JsonNode value = found.getFirst();
        return switch (type) {
            case "integer" -> value.isNumber() ? value.longValue() : "";
            case "number" -> value.isNumber() ? value.doubleValue() : "";
            case "boolean" -> value.isBoolean() ? value.booleanValue() : "";
            case "date" -> Age.since(value.asText(), now);
            default ->
                found.stream()
                        .map(v -> v.isValueNode() ? v.asText() : v.toString())
                        .collect(Collectors.joining(","));
        };
    }
}
