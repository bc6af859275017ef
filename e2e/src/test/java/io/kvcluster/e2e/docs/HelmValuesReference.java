package io.kvcluster.e2e.docs;

import static io.kvcluster.e2e.docs.Markdown.code;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Generates the Helm values reference from values.yaml. As in helm-docs, a description is a comment that starts with
 * {@code # --} directly above its key. A map with a description is one value; otherwise each of its keys needs one.
 */
final class HelmValuesReference {
    private static final String MARKER = "# -- ";

    private final List<String> lines;
    private final List<List<String>> rows = new ArrayList<>();

    private HelmValuesReference(String valuesYaml) {
        this.lines = valuesYaml.lines().map(String::strip).toList();
    }

    /** @throws IllegalArgumentException if a value has no description */
    static String generate(String valuesYaml) throws IOException {
        HelmValuesReference reference = new HelmValuesReference(valuesYaml);
        try (JsonParser parser = new YAMLMapper().createParser(valuesYaml)) {
            parser.nextToken();
            reference.readMap(parser, "");
        }
        Markdown page = new Markdown("Helm values reference", "helm/kvcluster/values.yaml");
        page.paragraph(
                "Set these values of the [Helm chart](../../helm/kvcluster/README.md) with `--set` or `--values` "
                        + "when you [install the operator](../guides/install.md):");
        page.codeBlock("sh", "helm install kv helm/kvcluster --set replicas=2");
        page.table(List.of("Value", "Default", "Description"), reference.rows);
        return page.toString();
    }

    private void readMap(JsonParser parser, String prefix) throws IOException {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = prefix + parser.currentName();
            Optional<String> description =
                    descriptionAbove(parser.currentTokenLocation().getLineNr() - 1);
            int rowsBefore = rows.size();
            JsonToken token = parser.nextToken();
            if (description.isPresent()) {
                rows.add(List.of(code(name), defaultValue(parser.readValueAsTree()), linkPages(description.get())));
            } else if (token == JsonToken.START_OBJECT) {
                readMap(parser, name + ".");
            }
            if (rows.size() == rowsBefore) {
                throw new IllegalArgumentException("Helm value " + name
                        + " is undocumented; add a comment that starts with \"# --\" above it in values.yaml");
            }
        }
    }

    private Optional<String> descriptionAbove(int lineIndex) {
        Deque<String> comment = new ArrayDeque<>();
        for (int i = lineIndex - 1; i >= 0 && lines.get(i).startsWith("#"); i--) {
            String line = lines.get(i);
            if (line.startsWith(MARKER)) {
                comment.addFirst(line.substring(MARKER.length()));
                return Optional.of(String.join(" ", comment));
            }
            comment.addFirst(line.substring(1));
        }
        return Optional.empty();
    }

    private static String defaultValue(JsonNode value) {
        return value == null || value.isNull() ? "Unset" : code(value.toString());
    }

    /** Turns repository-relative paths of manual pages into links. */
    private static String linkPages(String description) {
        return Markdown.escape(description).replaceAll("\\bdocs/([\\w/-]+\\.md)", "[$0](../$1)");
    }
}
