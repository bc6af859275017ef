package io.kvcluster.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files that Maven does not check repeat the version of the root POM. {@code make version} changes them all. */
final class VersionTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            helm/kvcluster/Chart.yaml; ^(?:version|appVersion): (.*); true
            docs/guides/install.md; kvcluster/(?:operator|storage-node):([0-9][\\w.-]*); true
            docs/getting-started.md; kvcluster/(?:operator|storage-node):([0-9][\\w.-]*); true
            docs/guides/java.md; <version>(.*)</version>; false
            docs/guides/testing.md; <version>(.*)</version>; false
            examples/java-client/pom.xml; <kvcluster.version>(.*)</; false
            examples/spring-boot/pom.xml; <kvcluster.version>(.*)</; false
            """)
    void repeatsTheVersion(String file, String pattern, boolean withoutSnapshot) throws IOException {
        String version = matches("pom.xml", "^  <version>(.*)</").getFirst();
        assertThat(matches(file, pattern)).containsOnly(withoutSnapshot ? version.replace("-SNAPSHOT", "") : version);
    }

    private static List<String> matches(String file, String pattern) throws IOException {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(Files.readString(Path.of("..", file)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
