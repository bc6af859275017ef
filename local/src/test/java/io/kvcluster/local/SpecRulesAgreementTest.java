package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.SpecTable;
import io.kvcluster.kubeapi.cel.CelRules;
import io.kvcluster.kubeapi.error.FieldError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.schema.Schema;
import io.kvcluster.kubeapi.schema.SchemaNormalizer;
import io.kvcluster.kubeapi.schema.Validator;
import io.kvcluster.operator.observation.SpecRules;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the operator enforces each CEL rule of the CRD. Each rule needs a row of {@link SpecTable} that violates
 * no other rule, because a second violation could hide that the operator lacks the first.
 */
class SpecRulesAgreementTest {
    private static final List<String> RULES = new ArrayList<>();
    private static final Map<String, List<SpecTable.Case>> ROWS_BY_SOLE_VIOLATION = new HashMap<>();

    @BeforeAll
    static void evaluateTheTable() throws IOException {
        JsonNode openApi;
        try (InputStream crd = KvCluster.class.getResourceAsStream(KvCluster.CRD_RESOURCE)) {
            openApi = Json.parseYaml(crd.readAllBytes()).at("/spec/versions/0/schema/openAPIV3Schema");
        }
        numberTheRules(openApi);
        Schema schema = Schema.ofObject(openApi, Schema.ANYTHING);
        for (SpecTable.Case row : SpecTable.load().cases()) {
            ObjectNode cluster = cluster(row.name(), row.spec(), schema);
            if (!Validator.validate(cluster, schema).isEmpty()) {
                continue;
            }
            ObjectNode old = row.before() == null ? null : cluster(row.name(), row.before(), schema);
            List<FieldError> errors = CelRules.check(cluster, old, schema);
            if (errors.size() == 1) {
                RULES.stream()
                        .filter(errors.getFirst().message()::endsWith)
                        .forEach(rule -> ROWS_BY_SOLE_VIOLATION
                                .computeIfAbsent(rule, _ -> new ArrayList<>())
                                .add(row));
            }
        }
    }

    /** Gives each rule a fixed and unique message, by which its violations are recognized. */
    private static void numberTheRules(JsonNode openApi) {
        for (JsonNode rules : openApi.findValues("x-kubernetes-validations")) {
            for (JsonNode rule : rules) {
                String message = "rule " + RULES.size() + ": " + Json.text(rule, "message");
                ((ObjectNode) rule).put("message", message).remove("messageExpression");
                RULES.add(message);
            }
        }
    }

    static List<String> rules() {
        return RULES;
    }

    @ParameterizedTest
    @MethodSource("rules")
    void theOperatorRefusesTheSpecsThatViolateOnlyThisRule(String rule) {
        assertThat(ROWS_BY_SOLE_VIOLATION.get(rule))
                .as("rows of spec-table.yaml that violate only %s", rule)
                .isNotEmpty()
                .allSatisfy(row -> assertThat(SpecRules.problems(row.name(), read(row.spec()), read(row.before())))
                        .as(row.title())
                        .anyMatch(problem -> problem.contains(row.field())));
    }

    private static ObjectNode cluster(String name, @Nullable Map<String, Object> spec, Schema schema) {
        ObjectNode cluster = Json.object();
        Json.metadata(cluster).put("name", name);
        if (spec != null) {
            cluster.set("spec", Json.tree(spec));
        }
        SchemaNormalizer.applyDefaults(cluster, schema);
        return cluster;
    }

    private static @Nullable KvClusterSpec read(@Nullable Map<String, Object> spec) {
        return spec == null ? null : Serialization.unmarshal(Serialization.asJson(spec), KvClusterSpec.class);
    }
}
