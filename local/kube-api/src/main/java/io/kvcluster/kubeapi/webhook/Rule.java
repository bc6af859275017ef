package io.kvcluster.kubeapi.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** One of a webhook's {@code rules}. */
record Rule(JsonNode rule) {
    private static final String ANY = "*";

    boolean matches(ResourceKind kind, String subresource) {
        String scope = Json.text(rule, "scope");
        return fieldMatches("apiGroups", kind.group())
                && fieldMatches("apiVersions", kind.version())
                && texts("resources").anyMatch(pattern -> covers(pattern, kind.plural(), subresource))
                && (scope.isEmpty() || scope.equals(ANY) || scope.equals("Namespaced") == kind.namespaced());
    }

    boolean hasOperation(String operation) {
        return fieldMatches("operations", operation);
    }

    private boolean fieldMatches(String field, String wanted) {
        return texts(field).anyMatch(text -> text.equals(ANY) || text.equals(wanted));
    }

    private Stream<String> texts(String field) {
        return StreamSupport.stream(rule.path(field).spliterator(), false).map(JsonNode::asText);
    }

    /** {@code pods} and {@code *} match only the main resource. A subresource follows a slash. */
    private static boolean covers(String pattern, String plural, String subresource) {
        String[] sides = pattern.split("/", 2);
        String below = sides.length > 1 ? sides[1] : "";
        return (sides[0].equals(ANY) || sides[0].equals(plural)) && (below.equals(ANY) || below.equals(subresource));
    }
}
