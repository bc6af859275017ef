package io.kvcluster.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CheckTest {
    @Test
    void eachCheckIsExplainedToUsers() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/status.md"));
        assertThat(Check.values())
                .allSatisfy(check -> assertThat(page)
                        .containsPattern(check == Check.STEP_FAILED ? "…Failed" : "\\b" + check.text() + "\\b"));
    }

    @Test
    void failedStepWaitIsNamedAfterTheStep() {
        Wait wait = Wait.ofFailedStep("GrowVolume", "PersistentVolumeClaim/data-demo-0", "refused", "another class");
        assertThat(wait.name()).isEqualTo("GrowVolumeFailed");
        assertThat(wait.check()).isEqualTo(Check.STEP_FAILED);
        assertThat(Check.POD_OUT_OF_MEMORY.text()).isEqualTo("PodOutOfMemory");
    }
}
