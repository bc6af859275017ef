package io.kvcluster.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.SpecTable;
import io.kvcluster.crd.SpecTable.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class SpecRulesTest {
    static List<SpecTable.Case> table() {
        return SpecTable.load().cases();
    }

    /** Enforces the schema's types: 2.5 is not an integer, and a number is not a string, except in a size. */
    private static final ObjectMapper TYPES = JsonMapper.builder()
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .build();

    @ParameterizedTest
    @MethodSource("table")
    void theOperatorGivesTheVerdictOfAnApiServerAndNamesTheSameField(SpecTable.Case row) throws IOException {
        List<String> problems = problems(row);
        if (row.verdict() == Verdict.ACCEPTED) {
            assertThat(problems).isEmpty();
        } else {
            assertThat(problems).anyMatch(problem -> problem.contains(row.field()));
        }
    }

    private static List<String> problems(SpecTable.Case row) throws IOException {
        try {
            return SpecRules.problems(row.name(), read(row.spec()), read(row.before()));
        } catch (JsonMappingException wrongType) {
            return List.of("spec."
                    + wrongType.getPath().stream()
                            .map(JsonMappingException.Reference::getFieldName)
                            .collect(Collectors.joining(".")));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {spec: {nonsense: 1}}                                                           | spec.podTemplate.spec.nonsense is not a pod template field
            {spec: {containers: [{image: x}]}}                                              | spec.podTemplate.spec.containers has a container without a name; the storage container is storage-node
            {spec: {containers: [{name: storage-node, image: x}]}}                          | spec.podTemplate.spec.containers[storage-node].image is x, but the image is set by spec.image
            {spec: {containers: [{name: storage-node, args: [x]}]}}                         | spec.podTemplate.spec.containers[storage-node] sets command or args, but the storage container's command cannot be overridden
            {spec: {containers: [{name: storage-node, env: [{name: KV_ZONE, value: x}]}]}}  | spec.podTemplate.spec.containers[storage-node].env names KV_ZONE, but KV_* variables are reserved for the operator, except KV_ALLOWED_ORIGINS, KV_BACKUP_MAX_HOLD_MILLIS, KV_LOG_LEVEL, KV_RESOLVER_DIR, KV_ALLOWED_HOSTS
            {spec: {containers: [{name: storage-node, env: [{name: KV_LOG_LEVEL, value: loud}]}]}} | spec.podTemplate.spec.containers[storage-node].env sets KV_LOG_LEVEL to "loud", but it must be TRACE, DEBUG, INFO, WARN or ERROR
            {spec: {containers: [{name: storage-node, ports: [{containerPort: 50052}]}]}}   | spec.podTemplate.spec.containers[storage-node].ports names 50052, but that port is reserved for the operator
            {spec: {containers: [{name: storage-node, volumeMounts: [{name: data, mountPath: /x}]}]}} | spec.podTemplate.spec.containers[storage-node].volumeMounts names data, but that volume is reserved for the operator
            {spec: {volumes: [{name: data, emptyDir: {}}]}}                                 | spec.podTemplate.spec.volumes names data, but that volume is reserved for the operator
            {metadata: {labels: {kvcluster.io/cluster: other}}}                             | spec.podTemplate.metadata.labels names kvcluster.io/cluster, but kvcluster.io labels are reserved for the operator
            """)
    void rejectsPodTemplateThatOverridesReservedFields(String overlay, String problem) {
        assertThat(SpecRules.problems("demo", FakeKubernetes.spec("{podTemplate: " + overlay + "}"), null))
                .containsExactly(problem);
    }

    @Test
    void aPodTemplateOfTheWrongTypeIsRefusedWithTheReason() {
        assertThat(SpecRules.problems("demo", FakeKubernetes.spec("{podTemplate: {spec: {containers: {a: b}}}}"), null))
                .singleElement()
                .asString()
                .startsWith("spec.podTemplate is not a pod template: ");
    }

    @Test
    void lastValidSpecIsEffectiveWhileSpecIsInvalid() {
        FakeKubernetes world = FakeKubernetes.settled("{replicas: 3}").withSpec("{replicas: 300}");
        EffectiveSpec effectiveSpec = SpecRules.effectiveSpec(world.cluster());
        assertThat(effectiveSpec.problems()).contains("spec.replicas is 300 but must be from 1 to 256");
        assertThat(effectiveSpec.spec().orElseThrow().replicas()).isEqualTo(3);
    }

    @Test
    void ignoresUnreadableLastValidSpec() {
        FakeKubernetes world = FakeKubernetes.justApplied("{replicas: 300}");
        world.cluster()
                .getMetadata()
                .setAnnotations(Map.of(io.kvcluster.operator.resources.Labels.LAST_VALID_SPEC, "{"));
        assertThat(SpecRules.effectiveSpec(world.cluster()).spec()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "memory,512m,1",
        "memory,512,1",
        "ephemeral-storage,1k,1",
        "memory,512Mi,0",
        "memory,600M,0",
        "memory,0,0",
        "cpu,512m,0"
    })
    void aLimitInTheWrongUnitIsInvalid(String resource, String limit, int problems) throws IOException {
        KvClusterSpec spec = read(Map.of("resources", Map.of("limits", Map.of(resource, limit))));
        assertThat(SpecRules.problems("demo", spec, null))
                .hasSize(problems)
                .allSatisfy(problem -> assertThat(problem).contains(resource + " is " + limit, "512Mi"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {resources: {requests: {memory: 512m}}}                                                            | spec.resources.requests.memory is 512m
            {resources: {requests: {memory: 1Gi}, limits: {memory: 512m}}}                                     | spec.resources.limits.memory is 512m
            {resources: {limits: {memory: 64Mi}}}                                                              | spec.resources.limits.memory is 64Mi
            {resources: {limits: {memory: -1Gi}}}                                                              | spec.resources.limits.memory is -1Gi
            {podTemplate: {spec: {containers: [{name: storage-node, resources: {limits: {memory: 512m}}}]}}}   | spec.podTemplate.spec.containers[storage-node].resources.limits.memory is 512m
            {podTemplate: {spec: {initContainers: [{name: a, image: b, resources: {requests: {memory: 64}}}]}}} | spec.podTemplate.spec.initContainers[a].resources.requests.memory is 64
            {podTemplate: {spec: {resources: {limits: {memory: 900m}}}}}                                       | spec.podTemplate.spec.resources.limits.memory is 900m
            {podTemplate: {spec: {volumes: [{name: a, emptyDir: {sizeLimit: 500m}}]}}}                         | spec.podTemplate.spec.volumes[a].emptyDir.sizeLimit is 500m
            """)
    void aSizeThatIsTooSmallIsInvalidUnlessTheClusterAlreadyRunsWithIt(String yaml, String problem) {
        KvClusterSpec spec = FakeKubernetes.spec(yaml);

        assertThat(SpecRules.problems("demo", spec, FakeKubernetes.spec("{}")))
                .singleElement()
                .asString()
                .startsWith(problem)
                .contains("512Mi");
        assertThat(SizeRules.problems(spec, spec)).isEmpty();
        assertThat(SizeRules.warnings(spec)).singleElement().asString().startsWith(problem);
    }

    @ParameterizedTest
    @CsvSource({"256Mi,1", "512Mi,0"})
    void aMemoryLimitBelowTheDocumentedMinimumIsOnlyAWarning(String limit, int warnings) {
        KvClusterSpec spec =
                FakeKubernetes.spec("{resources: {requests: {memory: 16Mi}, limits: {memory: " + limit + "}}}");

        assertThat(SpecRules.problems("demo", spec, null)).isEmpty();
        assertThat(SizeRules.warnings(spec)).hasSize(warnings);
    }

    private static @Nullable KvClusterSpec read(@Nullable Map<String, Object> spec) throws IOException {
        return spec == null ? null : TYPES.readValue(TYPES.writeValueAsBytes(spec), KvClusterSpec.class);
    }
}
