package io.kvcluster.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.e2e.backup.Contents;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CopyCheckTest {
    private static final Contents.Value VALUE = new Contents.Value("v", 1, 5);

    private final CopyCheck check = new CopyCheck(Map.of("a", VALUE));

    @Test
    void onlyAnExactCopyPasses() {
        assertThat(check.differences(Map.of("a", VALUE))).isEmpty();
        List<Map<String, Contents.Value>> wrong = List.of(
                Map.of(),
                Map.of("a", VALUE, "deleted", VALUE),
                Map.of("a", new Contents.Value("w", 1, 5)),
                Map.of("a", new Contents.Value("v", 2, 5)),
                Map.of("a", new Contents.Value("v", 1, 0)));
        assertThat(wrong).allSatisfy(copy -> assertThat(check.differences(copy)).hasSize(1));
    }

    @Test
    void anEmptyStoreFails() {
        assertThat(new CopyCheck(Map.of()).differences(Map.of())).hasSize(1);
    }

    @Test
    void aFailedRestoreIsReported() {
        assertThat(check.ofRestore(() -> {
                    throw new AssertionError("phase Failed");
                }))
                .singleElement()
                .asString()
                .contains("phase Failed");
    }
}
