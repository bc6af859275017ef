package io.kvcluster.e2e.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.client.plot.Series;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ResourceTest {
    private static Series series(IntToDoubleFunction value) {
        return new Series(
                "demo-0",
                IntStream.range(0, 90).asDoubleStream().boxed().toList(),
                IntStream.range(0, 90).mapToDouble(value).boxed().toList());
    }

    @ParameterizedTest
    @EnumSource
    void aSteadyRiseIsReportedButAWarmUpAndASawtoothAreNot(Resource resource) {
        assertThat(resource.growth(series(i -> i + i % 10))).get().asString().contains("of demo-0 grew");
        assertThat(resource.growth(series(i -> Math.min(i, 30) + i % 10 * 20))).isEmpty();
    }
}
