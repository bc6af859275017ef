package io.kvcluster.node.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.command.Entries;
import io.kvcluster.node.command.ValueType;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class EntriesJsonTest {
    @ParameterizedTest
    @EnumSource(names = {"HASH", "SET"})
    void theTextKeepsEveryByte(ValueType type) {
        RandomGenerator random = new SplittableRandom(1);
        for (int i = 0; i < 500; i++) {
            NavigableMap<byte[], Optional<byte[]>> entries = Entries.newChanges();
            for (int count = 1 + random.nextInt(5); count > 0; count--) {
                byte[] name = new byte[random.nextInt(3)];
                byte[] value = new byte[random.nextInt(4) * 100];
                random.nextBytes(name);
                entries.put(name, Optional.of(value));
            }
            byte[] stored = Entries.empty(type).with(entries).bytes();
            assertThat(EntriesJson.decode("value", type, EntriesJson.encode(type, stored)))
                    .isEqualTo(stored);
        }
    }

    @Test
    void entriesAreSorted() {
        byte[] stored = EntriesJson.decode(
                "value", ValueType.HASH, "[[\"b\",{\"base64\":\"/w==\"}], [\"a\",\"é\"]]".getBytes(UTF_8));
        assertThat(new String(EntriesJson.encode(ValueType.HASH, stored), UTF_8))
                .isEqualTo("[[\"a\",\"é\"],[\"b\",{\"base64\":\"/w==\"}]]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{}",
                "[1]",
                "[\"a\"",
                "[\"a\"] x",
                "[[\"a\",\"b\"]]",
                "[\"a\",\"a\"]",
                "[{\"base64\":\"!\"}]",
                "[\"\\ud800\"]"
            })
    void malformedTextIsRefused(String text) {
        assertThatThrownBy(() -> EntriesJson.decode("body.value", ValueType.SET, text.getBytes(UTF_8)))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("body.value");
    }

    @Test
    void theLimitAppliesToTheStoredForm() {
        assertThat(EntriesJson.decode(
                        "value", ValueType.SET, ("[\"" + "\\u0001".repeat(1_000_000) + "\"]").getBytes(UTF_8)))
                .hasSize(1_000_003);
        assertThatThrownBy(() -> EntriesJson.decode(
                        "value", ValueType.SET, ("[\"" + "x".repeat(1 << 20) + "\"]").getBytes(UTF_8)))
                .hasMessageContaining("more than the limit of 1048576");
    }
}
