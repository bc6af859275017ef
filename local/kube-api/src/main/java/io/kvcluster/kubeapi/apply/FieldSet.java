package io.kvcluster.kubeapi.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of field paths, stored as a trie. Path elements use the {@code fieldsV1} syntax: {@code f:name} for a field,
 * {@code k:{"name":"x"}} for an item of a keyed list, and {@code v:"x"} for a value of a set. Mutable and not
 * thread-safe.
 */
final class FieldSet {
    private static final FieldSet EMPTY = new FieldSet();

    private final TreeMap<String, FieldSet> children = new TreeMap<>();
    private boolean member;

    static FieldSet fromJson(JsonNode fields) {
        FieldSet set = new FieldSet();
        fields.properties().forEach(field -> {
            if (field.getKey().equals(".")) {
                set.member = true;
            } else {
                FieldSet child = fromJson(field.getValue());
                child.member |= child.children.isEmpty();
                set.children.put(field.getKey(), child);
            }
        });
        return set;
    }

    ObjectNode toJson() {
        ObjectNode fields = Json.object();
        children.forEach((element, child) -> {
            ObjectNode below = child.toJson();
            if (child.member && !child.children.isEmpty()) {
                below.putObject(".");
            }
            fields.set(element, below);
        });
        return fields;
    }

    boolean isMember() {
        return member;
    }

    void addSelf() {
        member = true;
    }

    /** Returns the subtree under an element, creating it if absent. */
    FieldSet getOrCreate(String element) {
        return children.computeIfAbsent(element, e -> new FieldSet());
    }

    /** Returns the subtree under an element, or an empty set if absent. */
    FieldSet subtree(String element) {
        return children.getOrDefault(element, EMPTY);
    }

    Map<String, FieldSet> children() {
        return children;
    }

    boolean isEmpty() {
        return !member && children.values().stream().allMatch(FieldSet::isEmpty);
    }

    FieldSet union(FieldSet other) {
        FieldSet result = new FieldSet();
        result.addAll(this);
        result.addAll(other);
        return result;
    }

    void addAll(FieldSet other) {
        member |= other.member;
        other.children.forEach((element, child) -> getOrCreate(element).addAll(child));
    }

    FieldSet minus(FieldSet other) {
        FieldSet result = new FieldSet();
        result.member = member && !other.member;
        children.forEach((element, child) -> {
            FieldSet rest = child.minus(other.subtree(element));
            if (!rest.isEmpty()) {
                result.children.put(element, rest);
            }
        });
        return result;
    }

    FieldSet intersect(FieldSet other) {
        FieldSet result = new FieldSet();
        result.member = member && other.member;
        children.forEach((element, child) -> {
            FieldSet both = child.intersect(other.subtree(element));
            if (!both.isEmpty()) {
                result.children.put(element, both);
            }
        });
        return result;
    }

    /** Returns a copy without the given element, but with its descendants. */
    FieldSet withoutMember(String element) {
        FieldSet result = new FieldSet();
        result.addAll(this);
        FieldSet child = result.children.get(element);
        if (child != null) {
            child.member = false;
        }
        return result.compacted();
    }

    /** Returns a copy without the given path and its descendants. */
    FieldSet without(String... path) {
        FieldSet result = new FieldSet();
        result.addAll(this);
        FieldSet here = result;
        for (int i = 0; i < path.length - 1; i++) {
            FieldSet next = here.children.get(path[i]);
            if (next == null) {
                return result;
            }
            here = next;
        }
        here.children.remove(path[path.length - 1]);
        return result.compacted();
    }

    /** Returns a copy with only the given top-level element and its descendants. */
    FieldSet only(String element) {
        FieldSet result = new FieldSet();
        FieldSet child = children.get(element);
        if (child != null) {
            result.getOrCreate(element).addAll(child);
        }
        return result;
    }

    private FieldSet compacted() {
        children.values().forEach(FieldSet::compacted);
        children.values().removeIf(FieldSet::isEmpty);
        return this;
    }

    /** Returns all paths in the format of conflict messages, such as {@code .spec.containers[name="x"].image}. */
    List<String> paths() {
        List<String> paths = new ArrayList<>();
        collect("", paths);
        return paths;
    }

    private void collect(String prefix, List<String> paths) {
        children.forEach((element, child) -> {
            if (child.member) {
                paths.add(prefix + formatElement(element));
            }
        });
        children.forEach((element, child) -> child.collect(prefix + formatElement(element), paths));
    }

    private static String formatElement(String element) {
        String rest = element.substring(2);
        return switch (element.charAt(0)) {
            case 'f' -> "." + rest;
            case 'k' -> {
                StringBuilder keys = new StringBuilder();
                parse(rest)
                        .properties()
                        .forEach(key -> keys.append(keys.isEmpty() ? "" : ",")
                                .append(key.getKey())
                                .append('=')
                                .append(key.getValue()));
                yield "[" + keys + "]";
            }
            default -> "[=" + rest + "]";
        };
    }

    static JsonNode parse(String json) {
        try {
            return Json.parse(json.getBytes(java.nio.charset.StandardCharsets.UTF_8));
        } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
            throw new IllegalArgumentException("path element is not valid JSON: " + json, e);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FieldSet set && member == set.member && children.equals(set.children);
    }

    @Override
    public int hashCode() {
        return children.hashCode() * 31 + Boolean.hashCode(member);
    }
}
