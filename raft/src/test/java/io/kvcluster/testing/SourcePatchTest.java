package io.kvcluster.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class SourcePatchTest {
    private static SourcePatch patch(String original, String replacement) {
        return SourcePatch.replacing(Answer.class.getName(), original, replacement);
    }

    @Test
    void aPatchIsActiveOnlyDuringItsTask() {
        assertThat(patch("40+2", "7").apply(Answer::get)).isEqualTo(7);
        assertThat(Answer.get()).isEqualTo(42);
    }

    @Test
    void theOriginalIsRestoredAfterAFailingTask() {
        assertThatThrownBy(() -> patch("40 + 2", "Math.divideExact(1, 0)").apply(Answer::get))
                .isInstanceOf(ArithmeticException.class);
        assertThat(Answer.get()).isEqualTo(42);
    }

    @Test
    void aPatchMustMatchExactlyOnce() {
        assertThatThrownBy(() -> patch("41 + 1", "7").apply(Answer::get)).hasMessageContaining("has 0 occurrences");
        assertThatThrownBy(() -> patch("Answer", "Reply").apply(Answer::get)).hasMessageContaining("has 2 occurrences");
    }

    @Test
    void theTextIsCheckedWithoutCompiling() {
        assertThatThrownBy(patch("41 + 1", "7")::checkText).hasMessageContaining("has 0 occurrences");
        assertThatNoException().isThrownBy(patch("40 + 2", "not Java")::checkText);
    }

    @Test
    void aPatchMustCompileAndKeepTheMembers() {
        assertThatThrownBy(() -> patch("40 + 2", "\"text\"").apply(Answer::get))
                .hasMessageContaining("does not compile");
        assertThatThrownBy(() -> patch("static int get", "static int field; static int get")
                        .apply(Answer::get))
                .hasMessageContaining("only method bodies");
        assertThat(Answer.get()).isEqualTo(42);
    }
}
