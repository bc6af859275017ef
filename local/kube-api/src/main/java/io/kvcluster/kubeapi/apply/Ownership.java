package io.kvcluster.kubeapi.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.schema.Schema;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Updates field ownership for one request, following structured-merge-diff as kube-apiserver does. An apply merges the
 * configuration; any other write takes ownership of the fields that it changes.
 *
 * @param manager name of the field manager
 * @param subresource empty, {@code status} or {@code scale}
 * @param time timestamp to record in {@code metadata.managedFields}
 */
public record Ownership(ResourceKind kind, String manager, String subresource, String time) {
    private static final List<String> UNOWNED_METADATA = List.of(
            "name",
            "namespace",
            "creationTimestamp",
            "selfLink",
            "uid",
            "clusterName",
            "generation",
            "managedFields",
            "resourceVersion");

    /**
     * Merges an applied configuration into an object. Fields that this manager applied earlier and now omits are
     * removed, unless another manager owns them.
     *
     * @param live the stored object, or an empty object on create
     * @param force whether to take ownership of conflicting fields
     * @throws ApiError 409 listing the changed fields that other managers own
     */
    public ObjectNode apply(ObjectNode live, ObjectNode config, boolean force) {
        Schema schema = kind.schema();
        ManagedFields managers = ManagedFields.of(live);
        ManagedFields.Manager me =
                new ManagedFields.Manager(manager, ManagedFields.Manager.APPLY, subresource, kind.apiVersion());
        FieldSet applied = filterOwnable(FieldDiff.of(config, schema));
        ObjectNode result = (ObjectNode) merge(live, config, schema);
        FieldSet dropped = managers.fields(me).minus(applied);
        prune(result, dropped, managers.fieldsOfOthers(me).union(applied), schema);
        transfer(managers, me, FieldDiff.between(live, result, schema), force);
        managers.set(me, applied, time);
        managers.writeTo(result);
        return result;
    }

    /** Transfers ownership of all changed fields to this manager. */
    public void recordUpdate(ObjectNode before, ObjectNode after) {
        ManagedFields managers = ManagedFields.of(before);
        ManagedFields.Manager me =
                new ManagedFields.Manager(manager, ManagedFields.Manager.UPDATE, subresource, kind.apiVersion());
        FieldDiff.Difference difference = FieldDiff.between(before, after, kind.schema());
        transfer(managers, me, difference, true);
        FieldSet mine =
                managers.fields(me).union(filterOwnable(difference.written())).minus(difference.removed());
        managers.set(me, mine, time);
        managers.writeTo(after);
    }

    private void transfer(
            ManagedFields managers, ManagedFields.Manager me, FieldDiff.Difference difference, boolean force) {
        FieldSet written = difference.written();
        if (!force) {
            List<ApiError.FieldConflict> conflicts = new ArrayList<>();
            managers.forOthers(
                    me,
                    (other, fields) -> fields.intersect(written)
                            .paths()
                            .forEach(path -> conflicts.add(new ApiError.FieldConflict(describe(other), path))));
            if (!conflicts.isEmpty()) {
                throw ApiError.applyConflict(conflicts);
            }
        }
        managers.forOthers(me, (other, fields) -> {
            FieldSet rest = fields.minus(written).minus(difference.removed());
            if (!rest.equals(fields)) {
                managers.set(other, rest, time);
            }
        });
    }

    private static String describe(ManagedFields.Manager other) {
        return "conflict with \"" + other.name() + "\""
                + (other.subresource().isEmpty() ? "" : " with subresource \"" + other.subresource() + "\"")
                + (other.isApply() ? "" : " using " + other.apiVersion());
    }

    /** Excludes fields that are never owned and fields that this request cannot write. */
    private FieldSet filterOwnable(FieldSet fields) {
        FieldSet set = fields.without("f:apiVersion").without("f:kind").withoutMember("f:metadata");
        for (String name : UNOWNED_METADATA) {
            set = set.without("f:metadata", "f:" + name);
        }
        if (subresource.equals("status")) {
            return set.only("f:status");
        }
        return kind.hasStatus() ? set.without("f:status") : set;
    }

    private static JsonNode merge(JsonNode live, JsonNode config, Schema schema) {
        if (config instanceof ObjectNode wanted
                && live instanceof ObjectNode object
                && FieldDiff.granular(wanted, schema)) {
            ObjectNode result = object.deepCopy();
            wanted.properties()
                    .forEach(field -> result.set(
                            field.getKey(),
                            merge(object.path(field.getKey()), field.getValue(), schema.field(field.getKey()))));
            return result;
        }
        if (config instanceof ArrayNode wanted
                && live instanceof ArrayNode list
                && FieldDiff.granular(wanted, schema)
                && FieldDiff.granular(list, schema)) {
            return mergeItems(list, wanted, schema);
        }
        return config.deepCopy();
    }

    /** The applied items get the order of the configuration. The other items keep their relative order. */
    private static ArrayNode mergeItems(ArrayNode live, ArrayNode config, Schema schema) {
        Map<String, JsonNode> stored = FieldDiff.elements(live, schema);
        Map<String, JsonNode> applied = FieldDiff.elements(config, schema);
        Deque<String> pending = new ArrayDeque<>(applied.keySet());
        List<String> order = new ArrayList<>();
        for (String element : stored.keySet()) {
            if (!applied.containsKey(element)) {
                order.add(element);
            } else if (pending.stream().filter(stored::containsKey).limit(1).anyMatch(element::equals)) {
                while (pending.contains(element)) {
                    order.add(pending.removeFirst());
                }
            }
        }
        order.addAll(pending);
        Map<String, JsonNode> items = new HashMap<>(stored);
        applied.forEach((element, item) -> items.merge(element, item, (was, now) -> merge(was, now, schema.item())));
        return Json.array().addAll(order.stream().map(items::get).toList());
    }

    /**
     * Removes the {@code drop} fields from a value, except fields in {@code keep} and their ancestors and descendants.
     */
    private static void prune(JsonNode value, FieldSet drop, FieldSet keep, Schema schema) {
        if (value instanceof ObjectNode object) {
            drop.children().forEach((element, below) -> {
                String name = element.substring(2);
                JsonNode child = object.get(name);
                if (child != null
                        && pruneChild(
                                child,
                                below,
                                keep.subtree(element),
                                schema.field(name),
                                schema.declares(name) && !name.equals("metadata"))) {
                    object.remove(name);
                }
            });
        } else if (value instanceof ArrayNode list && FieldDiff.granular(list, schema)) {
            Map<String, JsonNode> items = FieldDiff.elements(list, schema);
            drop.children().forEach((element, below) -> {
                JsonNode item = items.get(element);
                if (item != null && pruneChild(item, below, keep.subtree(element), schema.item(), false)) {
                    items.remove(element);
                }
            });
            list.removeAll();
            items.values().forEach(list::add);
        }
    }

    /**
     * Prunes a child and returns whether to remove it. A struct field with no remaining owner is removed entirely,
     * including defaults.
     */
    private static boolean pruneChild(JsonNode child, FieldSet drop, FieldSet keep, Schema schema, boolean named) {
        if ((drop.isMember() || named) && keep.isEmpty()) {
            return true;
        }
        boolean wasEmpty = child.isEmpty();
        prune(child, drop, keep, schema);
        return child.isContainerNode() && child.isEmpty() && !wasEmpty && keep.isEmpty();
    }
}
