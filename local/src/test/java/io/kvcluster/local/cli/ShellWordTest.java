package io.kvcluster.local.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ShellWordTest {
    @Test
    void quotesOnlyWordsWithSpecialCharacters() {
        assertThat(ShellWord.quote("/home/me/.kvlocal/kubeconfig")).isEqualTo("/home/me/.kvlocal/kubeconfig");
        assertThat(ShellWord.quote("/home/my files/it's")).isEqualTo("'/home/my files/it'\\''s'");
    }
}
