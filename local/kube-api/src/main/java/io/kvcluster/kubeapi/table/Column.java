package io.kvcluster.kubeapi.table;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.json.Json;
import java.time.Instant;
import java.util.function.Function;

/** One column of a table. Priority 0 is always shown, 1 with {@code -o wide}. */
public record Column(String name, String type, String format, String description, int priority, Cell cell) {
    /** Computes an object's cell value (string, number or boolean) at the given time. */
    @FunctionalInterface
    public interface Cell {
        Object of(JsonNode object, Instant now);
    }

    public static final Column NAME = new Column(
            "Name",
            "string",
            "name",
            "Name must be unique within a namespace.",
            0,
            (object, now) -> Json.text(object, "metadata", "name"));

    public static final Column AGE = new Column(
            "Age",
            "string",
            "",
            "Time since creation.",
            0,
            (object, now) -> Age.since(Json.text(object, "metadata", "creationTimestamp"), now));

    public static Column text(String name, Function<JsonNode, Object> cell) {
        return timed(name, (object, now) -> cell.apply(object));
    }

    /** Returns a column that shows a field. */
    public static Column field(String name, String... path) {
        return text(name, object -> Json.text(object, path));
    }

    /** Returns a column whose value depends on the current time. */
    public static Column timed(String name, Cell cell) {
        return new Column(name, "string", "", "", 0, cell);
    }

    public static Column wide(String name, Function<JsonNode, Object> cell) {
        return new Column(name, "string", "", "", 1, (object, now) -> cell.apply(object));
    }

    /** Returns a wide column that shows a field, or {@code <none>} if the field is absent. */
    public static Column wideField(String name, String... path) {
        return wide(name, object -> orNone(Json.text(object, path)));
    }

    public static String orNone(String text) {
        return text.isEmpty() ? "<none>" : text;
    }
}
