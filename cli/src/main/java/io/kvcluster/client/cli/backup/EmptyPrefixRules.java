package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.common.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The access rules whose manifest had {@code prefixes:} without items. The stored spec lacks the field, so in a copy of it they
 * would grant every key. Only kubectl's annotation, which the operator also reads, identifies them.
 */
final class EmptyPrefixRules {
    private static final String LAST_APPLIED =
            "/metadata/annotations/kubectl.kubernetes.io~1last-applied-configuration";
    private static final String RULES = "/spec/security/access";
    private static final Set<String> RESTRICTABLE = Set.of("Read", "Write");

    private EmptyPrefixRules() {}

    /** Removes the source's rules of this kind from its copy, and returns their identities. */
    static List<String> remove(JsonNode source, JsonNode copy) {
        List<String> identities = new ArrayList<>();
        for (JsonNode applied : appliedRules(source)) {
            if (applied instanceof ObjectNode rule
                    && rule.path("prefixes").isNull()
                    && permissions(rule).allMatch(RESTRICTABLE::contains)
                    && copy.at(RULES) instanceof ArrayNode rules) {
                rule.removeNulls();
                int before = rules.size();
                if (rules.removeIf(rule::equals).size() < before) {
                    identities.add(rule.path("user")
                            .asText(rule.path("certificate")
                                    .asText(rule.path("serviceAccount").asText())));
                }
            }
        }
        return identities;
    }

    /**
     * Adds {@code allKeys} to the rules that grant every key by omission, because a new cluster rejects that form. Call it
     * after {@link #remove}. Returns whether a rule was changed.
     */
    static boolean stateAllKeys(JsonNode copy) {
        boolean changed = false;
        for (JsonNode each : copy.at(RULES)) {
            if (each instanceof ObjectNode rule
                    && permissions(rule).anyMatch(RESTRICTABLE::contains)
                    && !rule.has("prefixes")
                    && !rule.has("allKeys")) {
                rule.put("allKeys", true);
                changed = true;
            }
        }
        return changed;
    }

    private static Stream<String> permissions(JsonNode rule) {
        return rule.path("allow").valueStream().map(JsonNode::asText);
    }

    private static JsonNode appliedRules(JsonNode source) {
        try {
            return Output.JSON.readTree(source.at(LAST_APPLIED).asText()).at(RULES);
        } catch (JsonProcessingException _) {
            // kubectl did not write this annotation.
            return MissingNode.getInstance();
        }
    }
}
