package io.kvcluster.kubeapi.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The parsed {@code metadata.managedFields} of one object. Not thread-safe. */
final class ManagedFields {
    /**
     * Identifies a field manager. The same name is a separate owner for each operation (Apply or Update) and
     * subresource.
     */
    record Manager(String name, String operation, String subresource, String apiVersion) {
        static final String APPLY = "Apply";
        static final String UPDATE = "Update";

        boolean isApply() {
            return operation.equals(APPLY);
        }
    }

    private record Owned(FieldSet fields, String time) {}

    private final Map<Manager, Owned> owned = new LinkedHashMap<>();

    static ManagedFields of(ObjectNode object) {
        ManagedFields managers = new ManagedFields();
        for (JsonNode entry : Json.at(object, "metadata", "managedFields")) {
            Manager manager = new Manager(
                    Json.text(entry, "manager"),
                    Json.text(entry, "operation"),
                    Json.text(entry, "subresource"),
                    Json.text(entry, "apiVersion"));
            managers.owned.put(manager, new Owned(FieldSet.fromJson(entry.path("fieldsV1")), Json.text(entry, "time")));
        }
        return managers;
    }

    FieldSet fields(Manager manager) {
        Owned found = owned.get(manager);
        return found == null ? new FieldSet() : found.fields();
    }

    /** Returns the fields owned by all other managers. */
    FieldSet fieldsOfOthers(Manager manager) {
        FieldSet all = new FieldSet();
        owned.forEach((other, its) -> {
            if (!other.equals(manager)) {
                all.addAll(its.fields());
            }
        });
        return all;
    }

    void forOthers(Manager manager, BiConsumer<Manager, FieldSet> action) {
        new LinkedHashMap<>(owned).forEach((other, its) -> {
            if (!other.equals(manager)) {
                action.accept(other, its.fields());
            }
        });
    }

    /**
     * Sets a manager's fields. Its timestamp is updated only if the fields change. A manager without fields is removed.
     */
    void set(Manager manager, FieldSet fields, String now) {
        if (fields.isEmpty()) {
            owned.remove(manager);
        } else if (!fields(manager).equals(fields)) {
            owned.put(manager, new Owned(fields, now));
        }
    }

    void writeTo(ObjectNode object) {
        ObjectNode metadata = Json.metadata(object);
        metadata.remove("managedFields");
        if (owned.isEmpty()) {
            return;
        }
        List<Map.Entry<Manager, Owned>> entries = new ArrayList<>(owned.entrySet());
        entries.sort(Comparator.<Map.Entry<Manager, Owned>, String>comparing(
                        e -> e.getKey().operation())
                .thenComparing(e -> e.getValue().time())
                .thenComparing(e -> e.getKey().name()));
        ArrayNode list = metadata.putArray("managedFields");
        entries.forEach(entry -> list.add(toJson(entry.getKey(), entry.getValue())));
    }

    private static ObjectNode toJson(Manager manager, Owned its) {
        ObjectNode entry = Json.object()
                .put("manager", manager.name())
                .put("operation", manager.operation())
                .put("apiVersion", manager.apiVersion())
                .put("time", its.time())
                .put("fieldsType", "FieldsV1");
        entry.set("fieldsV1", its.fields().toJson());
        if (!manager.subresource().isEmpty()) {
            entry.put("subresource", manager.subresource());
        }
        return entry;
    }
}
