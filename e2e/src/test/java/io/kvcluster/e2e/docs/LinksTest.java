package io.kvcluster.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Checks the links of the whole checkout. */
class LinksTest {
    private static final Path ROOT = Path.of("..");
    private static final String RUNBOOK = "docs/reference/alerts.md";

    @Test
    void markdownLinksResolve() throws IOException {
        assertNone(new LinkChecker(ROOT).brokenLinks());
    }

    @Test
    void pagesNamedInSourcesExist() throws IOException {
        assertNone(new LinkChecker(ROOT).brokenPagePaths());
    }

    @Test
    void everyAlertLinksToItsRunbookEntry() throws IOException {
        List<JsonNode> alerts = new YAMLMapper()
                .readTree(ROOT.resolve("helm/kvcluster/alerts/kvcluster.yaml").toFile())
                .findParents("alert");
        assertThat(alerts)
                .isNotEmpty()
                .allSatisfy(
                        alert -> assertThat(alert.at("/annotations/runbook_url").asText())
                                .isEqualTo(RUNBOOK + "#" + anchor(alert)));
        assertThat(MarkdownDocument.parse(Files.readAllLines(ROOT.resolve(RUNBOOK)))
                        .anchors())
                .as("headings of %s", RUNBOOK)
                .containsAll(alerts.stream().map(LinksTest::anchor).toList());
    }

    private static String anchor(JsonNode alert) {
        return alert.get("alert").asText().toLowerCase(Locale.ROOT);
    }

    private static void assertNone(List<String> problems) {
        assertThat(problems)
                .withFailMessage("Broken links:%n%s", String.join("\n", problems))
                .isEmpty();
    }
}
