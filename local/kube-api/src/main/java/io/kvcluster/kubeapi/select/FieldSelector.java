package io.kvcluster.kubeapi.select;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** A field selector such as {@code metadata.name=x,status.phase!=Running}, on the fields that each kind supports. */
public final class FieldSelector implements Predicate<JsonNode> {
    private record Term(String[] path, String value, boolean equal) {}

    private final List<Term> terms;

    private FieldSelector(List<Term> terms) {
        this.terms = terms;
    }

    /**
     * Parses a selector.
     *
     * @param supported allowed fields, in addition to name and namespace
     * @throws ApiError 400 if the selector is malformed or uses an unsupported field
     */
    public static FieldSelector parse(String text, Set<String> supported) {
        List<Term> terms = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            if (part.isBlank()) {
                continue;
            }
            boolean equal = !part.contains("!=");
            String[] sides = part.split("!=|==|=", 2);
            if (sides.length < 2) {
                throw ApiError.badRequest("invalid selector: '" + text + "'; can't understand '" + part + "'");
            }
            String field = sides[0].strip();
            boolean known =
                    field.equals("metadata.name") || field.equals("metadata.namespace") || supported.contains(field);
            if (!known) {
                throw ApiError.badRequest("field label not supported: " + field);
            }
            String path = field.equals("source") ? "source.component" : field;
            terms.add(new Term(path.split("\\."), sides[1].strip(), equal));
        }
        return new FieldSelector(terms);
    }

    @Override
    public boolean test(JsonNode object) {
        return terms.stream().allMatch(t -> Json.text(object, t.path()).equals(t.value()) == t.equal());
    }
}
