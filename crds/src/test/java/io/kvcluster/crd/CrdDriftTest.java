package io.kvcluster.crd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that both committed copies of the CRD (the classpath resource and the chart's) match the CRD generated from
 * the records. With {@code -Dkvcluster.crds.write=true} ({@code make crds}), an outdated copy is rewritten with the
 * next revision.
 */
class CrdDriftTest {
    private static final Path COMMITTED = Path.of("src/main/resources" + KvCluster.CRD_RESOURCE);
    private static final Path CHART = Path.of("../helm/kvcluster/crds/kvclusters.yaml");

    @ParameterizedTest
    @MethodSource("committed")
    void theCommittedCrdIsTheGeneratedOne(Path committed, @TempDir Path scratch) throws IOException {
        String before = Files.readString(committed);
        int revision = GeneratedCrd.revision(before);
        String generated = GeneratedCrd.yaml(scratch, revision);
        if (Boolean.getBoolean("kvcluster.crds.write") && !generated.equals(before)) {
            generated = GeneratedCrd.yaml(scratch, revision + 1);
            Files.writeString(committed, generated);
        }
        assertThat(Files.readString(committed))
                .as(
                        "%s differs from the CRD generated from the records; run make crds and commit the result",
                        committed)
                .isEqualTo(generated);
    }

    static List<Path> committed() {
        return List.of(COMMITTED, CHART);
    }
}
