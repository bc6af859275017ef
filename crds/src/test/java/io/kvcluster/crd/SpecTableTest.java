package io.kvcluster.crd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.SpecTable.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the table of spec cases itself. Other modules check its verdicts against API servers. */
class SpecTableTest {
    static List<SpecTable.Case> accepted() {
        return SpecTable.load().cases().stream()
                .filter(row -> row.verdict() == Verdict.ACCEPTED)
                .toList();
    }

    @Test
    void everyRefusedCaseHasAnExpectedMessage() {
        assertThat(SpecTable.load().cases())
                .filteredOn(row -> row.verdict() == Verdict.REFUSED)
                .hasSizeGreaterThan(40)
                .allSatisfy(row -> assertThat(row.message()).isNotEmpty());
    }

    /**
     * The operator's own validation is tested only against the table, so a rule without a row could be missing from it
     * unnoticed.
     */
    @Test
    void eachFieldWithARuleHasARowThatBreaksIt() throws IOException {
        List<String> broken = SpecTable.load().cases().stream()
                .filter(row -> row.verdict() == Verdict.REFUSED)
                .map(SpecTable.Case::field)
                .toList();
        List<String> ruled = new ArrayList<>();
        try (InputStream crd = KvCluster.class.getResourceAsStream(KvCluster.CRD_RESOURCE)) {
            JSONSchemaProps schema = Serialization.unmarshal(crd, CustomResourceDefinition.class)
                    .getSpec()
                    .getVersions()
                    .getFirst()
                    .getSchema()
                    .getOpenAPIV3Schema();
            collect("spec", schema.getProperties().get("spec"), ruled);
        }
        assertThat(ruled)
                .hasSizeGreaterThan(25)
                .allSatisfy(field -> assertThat(broken).anyMatch(each -> (each + ".").startsWith(field + ".")));
    }

    private static void collect(String path, JSONSchemaProps schema, List<String> ruled) {
        boolean bounded = Stream.of(
                        schema.getPattern(),
                        schema.getMinimum(),
                        schema.getMaximum(),
                        schema.getMinLength(),
                        schema.getMaxLength(),
                        schema.getMinItems(),
                        schema.getMaxItems())
                .anyMatch(Objects::nonNull);
        if (bounded || !schema.getEnum().isEmpty()) {
            ruled.add(path);
        }
        schema.getXKubernetesValidations()
                .forEach(rule -> ruled.add(path + Objects.requireNonNullElse(rule.getFieldPath(), "")));
        schema.getProperties().forEach((name, field) -> collect(path + "." + name, field, ruled));
        if (schema.getItems() != null) {
            collect(path, schema.getItems().getSchema(), ruled);
        }
    }

    @ParameterizedTest
    @MethodSource("accepted")
    void eachAcceptedSpecIsReadable(SpecTable.Case row) {
        assertThatCode(() -> Serialization.unmarshal(Serialization.asYaml(row.spec()), KvClusterSpec.class))
                .doesNotThrowAnyException();
    }
}
