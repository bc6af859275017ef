package io.kvcluster.crd;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Test cases for KvCluster validation, loaded from {@code spec-table.yaml}. A real API server, the embedded API server
 * and the operator's own validation must all give the listed verdicts.
 */
public record SpecTable(List<Case> cases) {
    /** The expected result of validation. */
    public enum Verdict {
        @JsonProperty("accepted")
        ACCEPTED,
        @JsonProperty("refused")
        REFUSED
    }

    /**
     * One test case.
     *
     * @param title description of the case
     * @param name name of the resource; defaults to "demo"
     * @param before the existing spec for an update, or null for a creation
     * @param spec the spec to submit, or null for a resource without one
     * @param message fragments that the error message must contain
     * @param defaulted expected default values, by dot-separated path below {@code spec}
     */
    public record Case(
            String title,
            String name,
            @Nullable Map<String, Object> before,
            @Nullable Map<String, Object> spec,
            Verdict verdict,
            List<String> message,
            Map<String, Object> defaulted) {
        @SuppressWarnings("ConstantValue") // Components may be absent from the YAML.
        public Case {
            name = name == null ? "demo" : name;
            message = message == null ? List.of() : List.copyOf(message);
            defaulted = defaulted == null ? Map.of() : Map.copyOf(defaulted);
        }

        /** Returns the field named in the first message fragment, without list indexes. */
        public String field() {
            return message.getFirst().replaceAll("\\[[0-9]+]", "").split("[ \\[]", 2)[0];
        }

        @Override
        public String toString() {
            return title;
        }
    }

    public static SpecTable load() {
        try (InputStream file = Objects.requireNonNull(SpecTable.class.getResourceAsStream("spec-table.yaml"))) {
            return Serialization.unmarshal(new String(file.readAllBytes(), StandardCharsets.UTF_8), SpecTable.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
