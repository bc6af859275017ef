package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.SpecTable;
import io.kvcluster.kubeapi.TestApi;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteOptions;
import io.kvcluster.operator.observation.SpecRules;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the embedded API server accepts or rejects each KvCluster in {@link SpecTable} as the table specifies.
 */
class SpecTableTest {
    private static final WriteOptions STRICT =
            new WriteOptions(false, "test", false, WriteOptions.UnknownFields.STRICT);

    @TempDir
    static Path folder;

    private static TestApi api;
    private static ResourceKind kind;

    @BeforeAll
    static void start() throws Exception {
        api = TestApi.start(folder);
        try (var file = KvCluster.class.getResourceAsStream("kvclusters.kvcluster.io-v1.yml")) {
            ObjectNode definition = Json.parseYamlDocuments(new String(file.readAllBytes(), StandardCharsets.UTF_8))
                    .getFirst();
            api.resources().create(BuiltInKinds.CUSTOM_RESOURCE_DEFINITION, "", definition, STRICT);
        }
        kind = api.resources()
                .catalog()
                .find("kvcluster.io", "v1beta1", "kvclusters")
                .orElseThrow();
    }

    @AfterAll
    static void stop() throws Exception {
        api.close();
    }

    static Iterable<SpecTable.Case> cases() {
        return SpecTable.load().cases();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void acceptsOrRejectsSpecAsListed(SpecTable.Case row) {
        Resources resources = api.resources();
        resources
                .find(kind, "default", row.name())
                .ifPresent(old -> resources.delete(kind, "default", row.name(), DeleteOptions.DEFAULT));
        Optional<ApiError> refusal = Optional.empty();
        try {
            if (row.before() == null) {
                resources.create(kind, "default", cluster(row, row.spec()), STRICT);
            } else {
                ObjectNode old = resources
                        .create(kind, "default", cluster(row, row.before()), STRICT)
                        .object();
                ObjectNode next = cluster(row, row.spec());
                Json.metadata(next).put("resourceVersion", Json.text(old, "metadata", "resourceVersion"));
                resources.update(kind, "default", row.name(), "", next, STRICT);
            }
        } catch (ApiError e) {
            refusal = Optional.of(e);
        }
        if (row.verdict() == SpecTable.Verdict.REFUSED) {
            assertThat(refusal).isPresent();
            assertThat(refusal.get().getMessage()).contains(row.message().toArray(String[]::new));
        } else {
            assertThat(refusal).isEmpty();
            JsonNode spec = resources.get(kind, "default", row.name()).path("spec");
            row.defaulted()
                    .forEach((path, value) ->
                            assertThat(Json.text(spec, path.split("\\."))).isEqualTo(String.valueOf(value)));
        }
    }

    @Test
    void doesNotQuoteATokenThatWasPastedInsteadOfItsHash() throws Exception {
        String token = Token.generate().reveal();
        ObjectNode object = Json.parseYamlDocuments(
                        "{metadata: {name: pasted}, spec: {security: {clientAuth: Required, access: [{user: a, allow: [Admin], tokenSha256: ["
                                + token + "]}]}}}")
                .getFirst();
        assertThatThrownBy(() -> api.resources().create(kind, "default", object, STRICT))
                .hasMessageContaining("not tokens")
                .hasMessageNotContaining(token);
    }

    @ParameterizedTest
    @MethodSource("examples")
    void acceptsTheClustersOfEachExample(Path example) throws Exception {
        assertThat(Json.parseYamlDocuments(Files.readString(example)))
                .isNotEmpty()
                .filteredOn(object -> Json.text(object, "kind").equals("KvCluster"))
                .allSatisfy(object -> {
                    Json.metadata(object).put("name", "example").remove("namespace");
                    api.resources()
                            .create(
                                    kind,
                                    "default",
                                    object,
                                    new WriteOptions(true, "test", false, WriteOptions.UnknownFields.STRICT));
                    assertThat(SpecRules.problems(
                                    "example",
                                    Serialization.unmarshal(object.path("spec").toString(), KvClusterSpec.class),
                                    null))
                            .isEmpty();
                });
    }

    static List<Path> examples() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../examples"))) {
            return files.filter(file -> file.toString().endsWith(".yaml"))
                    .sorted()
                    .toList();
        }
    }

    private static ObjectNode cluster(SpecTable.Case row, @Nullable Map<String, Object> spec) {
        ObjectNode object = Json.object();
        Json.metadata(object).put("name", row.name());
        if (spec != null) {
            object.set("spec", Json.tree(spec));
        }
        return object;
    }
}
