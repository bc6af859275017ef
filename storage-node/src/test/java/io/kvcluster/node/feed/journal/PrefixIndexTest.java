package io.kvcluster.node.feed.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PrefixIndexTest {
    private static final byte[] ALPHABET = {0, 1, (byte) 0xFF};

    private final Random random = new Random(1);

    @Test
    void matchesEqualThoseOfALinearSearch() {
        PrefixIndex<Integer> index = new PrefixIndex<>();
        Map<Integer, byte[]> model = new HashMap<>();

        for (int step = 0; step < 3_000; step++) {
            int value = random.nextInt(40);
            byte[] removed = model.remove(value);
            if (removed == null) {
                byte[] prefix = randomBytes();
                model.put(value, prefix);
                index.add(prefix, value);
            } else {
                index.remove(removed.clone(), value);
            }
            byte[] key = randomBytes();
            List<Integer> expected = model.entrySet().stream()
                    .filter(each -> startsWith(key, each.getValue()))
                    .map(Map.Entry::getKey)
                    .sorted()
                    .toList();
            assertThat(index.matching(key).stream().sorted().toList()).isEqualTo(expected);
        }

        model.forEach((value, prefix) -> index.remove(prefix, value));
        assertThat(index.isEmpty()).isTrue();
    }

    private byte[] randomBytes() {
        byte[] bytes = new byte[random.nextInt(5)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return bytes;
    }

    private static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(Arrays.copyOf(key, prefix.length), prefix);
    }
}
