package io.kvcluster.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyRangeTest {
    /** All keys of up to three bytes from an alphabet with both extremes. */
    private static final List<Key> KEYS = keys();

    private static List<Key> keys() {
        byte[] alphabet = {0, 1, 0x7F, (byte) 0x80, (byte) 0xFF};
        List<Key> keys = new ArrayList<>();
        for (byte first : alphabet) {
            keys.add(Key.of(new byte[] {first}));
            for (byte second : alphabet) {
                keys.add(Key.of(new byte[] {first, second}));
                for (byte third : alphabet) {
                    keys.add(Key.of(new byte[] {first, second, third}));
                }
            }
        }
        return keys;
    }

    @Test
    void aRangeContainsItsKeyOrAllKeysWithItsPrefix() {
        for (Key bound : KEYS) {
            String hex = HexFormat.of().formatHex(bound.bytes());
            assertThat(KEYS.stream().filter(KeyRange.of(bound)::contains)).containsExactly(bound);
            assertThat(KEYS.stream().filter(KeyRange.withPrefix(bound.bytes())::contains))
                    .isEqualTo(KEYS.stream()
                            .filter(key -> HexFormat.of().formatHex(key.bytes()).startsWith(hex))
                            .toList());
        }
    }

    @Test
    void theEmptyPrefixContainsEveryKey() {
        assertThat(KEYS).allMatch(KeyRange.ALL::contains);
    }

    @Test
    void bytesAroundAKeyInABufferAreIgnored() {
        byte[] buffer = Key.of("xabc").bytes();

        assertThat(KeyRange.of(Key.of("ab")).contains(buffer, 1, 2)).isTrue();
        assertThat(KeyRange.withPrefix(Key.of("abc").bytes()).contains(buffer, 1, 2))
                .isFalse();
    }
}
