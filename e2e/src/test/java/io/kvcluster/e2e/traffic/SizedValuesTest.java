package io.kvcluster.e2e.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SizedValuesTest {
    @Test
    void theValuesOfAKeyAreUniqueAndSpanAllSizes() {
        SizedValues values = new SizedValues();
        Random random = new Random(1);
        List<String> labels = IntStream.range(0, 60)
                .mapToObj(i -> values.next("key", "c0", i, random))
                .toList();

        assertThat(labels).doesNotHaveDuplicates().doesNotContain("");
        assertThat(labels).map(SizedValues::value).map(SizedValues::label).isEqualTo(labels);
        assertThat(labels)
                .map(label -> SizedValues.value(label).size())
                .contains(0, 1 << 20)
                .allMatch(size -> size <= 1 << 20);
    }

    @Test
    void aTruncatedOrMixedValueIsDamaged() {
        ByteString value = SizedValues.value("c0-1~100");
        ByteString mixed =
                value.substring(0, 50).concat(SizedValues.value("c0-2~100").substring(50));

        assertThat(List.of(value.substring(0, 8), value.substring(0, 99), mixed))
                .map(SizedValues::label)
                .allMatch(label -> label.startsWith("damaged"));
    }
}
