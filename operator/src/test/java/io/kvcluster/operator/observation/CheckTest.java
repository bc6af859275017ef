package io.kvcluster.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CheckTest {
    @Test
    void eachCheckIsExplainedToUsers() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("../docs/reference/checks.md"));
        assertThat(lines.stream().filter(line -> line.startsWith("### ")))
                .containsExactlyInAnyOrderElementsOf(Stream.of(Check.values())
                        .map(check -> "### " + check.text())
                        .toList());
    }

    @Test
    void failedStepWaitIsNamedAfterTheStep() {
        Wait wait = Wait.ofFailedStep("GrowVolume", "PersistentVolumeClaim/data-demo-0", "refused", "another class");
        assertThat(wait.name()).isEqualTo("GrowVolumeFailed");
        assertThat(wait.check()).isEqualTo(Check.STEP_FAILED);
        assertThat(Check.POD_OUT_OF_MEMORY.text()).isEqualTo("PodOutOfMemory");
    }
}
