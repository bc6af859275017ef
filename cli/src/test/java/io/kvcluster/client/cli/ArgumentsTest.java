package io.kvcluster.client.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ArgumentsTest {
    private static final String REPLACEMENT_CHARACTERS = "\ufffd\ufffd";

    @Test
    void recoversUndecodableArgumentsFromRawCommandLine() {
        byte[] typed = "java\0-cp\0x\0Main\0put\0\u043a\u043b\u044e\u0447\0\0".getBytes(UTF_8);
        assertThat(Arguments.exact(new String[] {"put", REPLACEMENT_CHARACTERS, ""}, typed, US_ASCII))
                .containsExactly("put", "\u043a\u043b\u044e\u0447", "");
        assertThat(Arguments.exact(new String[] {"\u00fc"}, "java\0\u00fc\0".getBytes(ISO_8859_1), ISO_8859_1))
                .containsExactly("\u00fc");
    }

    @Test
    void rejectsInvalidUtf8() {
        byte[] typed = "java\0get\0\u00fc\0".getBytes(ISO_8859_1);
        assertThatThrownBy(() -> Arguments.exact(new String[] {"get", REPLACEMENT_CHARACTERS}, typed, UTF_8))
                .hasMessageContaining("argument 2 is not valid UTF-8: its bytes are fc")
                .hasMessageContaining("--base64");
    }

    @Test
    void rejectsUndecodableArgumentsWithoutRawCommandLine() {
        assertThat(Arguments.exact(new String[] {"get", "k"}, new byte[0], UTF_8))
                .containsExactly("get", "k");
        assertThatThrownBy(() -> Arguments.exact(new String[] {"get", REPLACEMENT_CHARACTERS}, new byte[0], US_ASCII))
                .hasMessageContaining("argument 2")
                .hasMessageContaining("LC_ALL=C.UTF-8");
    }
}
