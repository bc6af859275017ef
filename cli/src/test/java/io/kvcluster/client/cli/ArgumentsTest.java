package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.client.cli.common.NativeText;
import org.junit.jupiter.api.Test;

class ArgumentsTest {
    @Test
    void rejectsAnArgumentThatTheJvmCouldNotDecode() {
        assertThat(Arguments.exact(new String[] {"get", "\u00fc", ""})).containsExactly("get", "\u00fc", "");
        assertThatThrownBy(() -> Arguments.exact(new String[] {"get", "k\ufffd"}))
                .hasMessageContainingAll("argument 2 (k\ufffd)", "LC_ALL=C.UTF-8", "--base64");
    }

    @Test
    void recoversTheBytesOfTheCommandOfALock() {
        String[] words = Arguments.last(3, "java\0Main\0lock\0a\u00ff\0\0");

        assertThat(words).hasSize(3).startsWith("lock").endsWith("");
        assertThat(NativeText.encode(words[1])).containsExactly('a', 0xff);
    }
}
